package heartbeat4j.daemon.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.resource.GroupName;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DataPlaneCheckTest {
  /** One character a sample: x is a failure, o a success, and "." no report. */
  @ParameterizedTest
  @CsvSource({"ooo, ...", "xxoxxo, ......", "xxxxoo, ..xxo.", "xxxoxxx, ..xo..x"})
  void failureIsReportedFromTheThirdBadSampleAndRecoveryOnce(String samples, String expected) {
    DataPlaneCheck check = new DataPlaneCheck();
    StringBuilder reports = new StringBuilder();

    for (int i = 0; i < samples.length(); i++) {
      Optional<String> error = samples.charAt(i) == 'x' ? Optional.of("refused") : Optional.empty();
      reports.append(
          check
              .recordSample(error, List.of(new GroupName("web")))
              .map(result -> result.good() ? 'o' : 'x')
              .orElse('.'));
    }

    assertEquals(expected, reports.toString());
  }
}
