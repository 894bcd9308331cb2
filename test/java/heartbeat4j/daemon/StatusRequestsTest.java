package heartbeat4j.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.daemon.control.ControlAnswer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StatusRequestsTest {
  private static final ControlAnswer OLDER = ControlAnswer.Ok.of("older");
  private static final ControlAnswer NEWER = ControlAnswer.Ok.of("newer");

  private final StatusRequests requests = new StatusRequests();
  private final List<ControlAnswer> answers = new ArrayList<>();

  @Test
  void waitingRequestsShareOneEventAndOneAnswer() {
    assertTrue(requests.add(answers::add));
    assertFalse(requests.add(answers::add));

    requests.answerAll(() -> OLDER);

    assertEquals(List.of(OLDER, OLDER), answers);
    assertTrue(requests.add(answers::add));
  }

  @Test
  void requestThatArrivesWhileTheStatusIsBuiltGetsANewerOne() {
    assertTrue(requests.add(answers::add));

    requests.answerAll(() -> {
      assertTrue(requests.add(answers::add));
      return OLDER;
    });
    requests.answerAll(() -> NEWER);

    assertEquals(List.of(OLDER, NEWER), answers);
  }
}
