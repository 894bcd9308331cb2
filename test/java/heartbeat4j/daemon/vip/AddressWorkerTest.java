package heartbeat4j.daemon.vip;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.linux.address.AddressActions;
import heartbeat4j.linux.address.AddressResource;
import heartbeat4j.linux.netlink.Netlink;
import heartbeat4j.linux.threads.ThreadShortage;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.Verb;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class AddressWorkerTest {
  /** A generous timeout; a reply normally takes microseconds. */
  private static final int SECONDS_MAX = 60;

  private static final AddressResource ADDRESS =
      AddressResource.of(Resource.parse("192.0.2.77")).orElseThrow();

  private final BlockingQueue<AddressActions.Answer> answers = new LinkedBlockingQueue<>();
  private final AtomicInteger opened = new AtomicInteger();
  private final AddressWorker worker = new AddressWorker(this::open, () -> {});

  /** Fails first with an I/O error, then with a runtime exception, and succeeds afterwards. */
  private Netlink open() throws IOException {
    switch (opened.incrementAndGet()) {
      case 1 -> throw new IOException("netlink is not permitted here");
      case 2 -> throw new IllegalStateException("a mistake of ours");
      default -> {}
    }
    return Netlink.open();
  }

  @AfterEach
  void tearDown() {
    worker.close();
  }

  private AddressActions.Answer requestStatus() throws InterruptedException {
    AddressActions.Task task = new AddressActions.Task(Verb.STATUS, ADDRESS, Optional::empty);
    worker.submit(new AddressWorker.Request(List.of(task), answers::addAll));
    return answers.poll(SECONDS_MAX, TimeUnit.SECONDS);
  }

  @Test
  void netlinkFailureFallsBackToTheScriptAndTheWorkerContinues() throws Exception {
    assertEquals(
        new AddressActions.Answer.ForScript("netlink is not permitted here"), requestStatus());
    assertEquals(new AddressActions.Answer.ForScript("a mistake of ours"), requestStatus());

    assertEquals(
        new AddressActions.Answer.Done(new ScriptResult(3, false, "stopped\n", "")),
        requestStatus());
  }

  @Test
  void startedWorkerNeedsNoFurtherThread() throws Exception {
    opened.set(2);
    worker.start();

    try (ThreadShortage _ = ThreadShortage.of("")) {
      assertEquals(
          new AddressActions.Answer.Done(new ScriptResult(3, false, "stopped\n", "")),
          requestStatus());
    }
    assertEquals(3, opened.get());
  }
}
