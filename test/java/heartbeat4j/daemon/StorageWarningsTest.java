package heartbeat4j.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.TestConfig;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.status.StatusDocument.Helper;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StorageWarningsTest {
  private static final String LINE = "primary httpd LVM::data\n";

  private static List<Helper> rows(String directive, String lines, String peerVersion) {
    return StorageWarnings.of(
        TestConfig.assertAccepted(
            TestConfig.validate(TestConfig.HA_CF + directive + "\n", TestConfig.AUTHKEYS, lines)),
        Map.of(NodeName.of("secondary"), peerVersion));
  }

  @Test
  void manualTakeoverIsShownUntilItIsAcceptedButIsNoProblem() {
    Helper row = rows("", LINE, "5.0.0").getFirst();

    assertEquals(Optional.empty(), row.code());
    assertTrue(row.reason().contains("ha fence-confirm"), row.reason());
    assertEquals(List.of(), rows("exclusive LVM yes", LINE, "5.0.0"));
  }

  @ParameterizedTest
  @CsvSource({
    "'', 4.5.0, STORAGE_PEER_UNSAFE",
    "secondary Delay LVM::data, 5.0.0, STORAGE_CONFLICT"
  })
  void whatCanStartTheStorageTwiceIsAProblem(String otherLine, String version, Code code) {
    List<Helper> rows = rows("", LINE + otherLine + "\n", version);

    assertEquals(List.of(code), rows.stream().flatMap(it -> it.code().stream()).toList());
  }
}
