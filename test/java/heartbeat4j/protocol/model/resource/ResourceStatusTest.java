package heartbeat4j.protocol.model.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResourceStatusTest {
  @ParameterizedTest
  @CsvSource({
    "web, 0, '', RUNNING",
    "web, 0, 'Active: active (exited)', RUNNING",
    "web, 0, '3 workers, 0 dead', RUNNING",
    "web, 0, web is stopped, STOPPED",
    "web, 0, web is down, STOPPED",
    "web, 0, unknown, UNKNOWN",
    "web, 1, failed, STOPPED",
    "web, 2, '', STOPPED",
    "web, 3, 'old log line: running', STOPPED",
    "web, 4, '', UNKNOWN",
    "web, 4, cannot tell whether it is stopped, UNKNOWN",
    "web, 127, '', UNKNOWN",
    "web, 137, '', UNKNOWN",
    "web, 22, '', FAILED",
    "web, 255, stopped, STOPPED",
    "OCF::Filesystem::data, 1, failed, FAILED",
    "OCF::Filesystem::data, 1, '', FAILED",
    "OCF::Filesystem::data, 5, failed, FAILED",
    "OCF::Filesystem::data, 6, '', UNKNOWN",
    "OCF::Filesystem::data, 3, stopped, STOPPED",
    "Filesystem::/dev/sdb::/srv, 1, 'ERROR:  Generic error', FAILED",
    "Filesystem::/dev/sdb::/srv, 7, 'INFO:  Resource is stopped', STOPPED"
  })
  void statusIsDerivedFromExitCodeAndOutput(
      String resource, int code, String output, ResourceStatus status) {
    ScriptResult result = new ScriptResult(code, false, output + "\n", "");

    assertEquals(status, ResourceStatus.of(Resource.parse(resource), result));
  }

  @ParameterizedTest
  @CsvSource({"'', FAILED", "stopped, FAILED", "running, FAILED", "unknown, UNKNOWN"})
  void timedOutStatusCallNeverCountsAsStopped(String output, ResourceStatus status) {
    ScriptResult result = new ScriptResult(137, true, output, "");

    assertEquals(status, ResourceStatus.of(Resource.parse("web"), result));
  }
}
