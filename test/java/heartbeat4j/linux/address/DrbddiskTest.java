package heartbeat4j.linux.address;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.address.ScriptLocator.Located;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The bundled drbddisk, with a mock of drbdadm whose answers follow the source of drbd-utils 9.22
 * for DRBD 8.4 and 9.
 */
class DrbddiskTest {
  @TempDir Path directory;

  /** The column "kernel" is as for {@link #kernel}. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Primary                              | 0  | 9                    | 0 | running (Primary)
          Primary/Secondary                    | 0  | ro:Primary/Secondary | 0 | running (Primary)
          Secondary                            | 0  | 9                    | 3 | stopped (Secondary)
          Secondary/Primary\\nSecondary/Primary | 0 | ro:Secondary/Primary | 3 | stopped (Secondary)
          Unconfigured                         | 0  | down            | 3 | stopped (Unconfigured)
          r0: Unknown resource                 | 10 | down            | 3 | stopped (Unconfigured)
          Failed to modprobe drbd (Success)    | 20 | none            | 3 | stopped (Unconfigured)
          Unconfigured                         | 0  | ro:Primary/Unknown   | 0 | running (Primary)
          any error                            | 20 | ro:Primary/Secondary | 0 | running (Primary)
          any error                            | 20 | ro:Secondary/Primary | 3 | stopped (Secondary)
          any error                            | 20 | 9    | 4 | may be running (Unknown)
          r0: Unknown resource                 | 10 | 9    | 4 | may be running (Unknown)
          no resources defined!                | 1  | none | 4 | may be running (Unknown)
          """)
  void statusIsStoppedOnlyIfTheResourceIsKnownNotToBePrimary(
      String answer, int code, String kernel, int exitCode, String text) throws Exception {
    kernel(kernel);

    ScriptCall call = drbddisk("printf '%s\\n'; exit %d".formatted(answer, code), "r0", "status");

    assertEquals(exitCode, call.exitCode(), call.output());
    assertTrue(call.output().strip().endsWith(text), call.output());
  }

  @ParameterizedTest
  @CsvSource({
    "0, Secondary, 9, 0, 1",
    "10, r0: Unknown resource, down, 0, 1",
    "0, any error, 9, 0, 1",
    "11, Primary, 9, 1, 3",
    "0, Primary, 9, 1, 3",
    "20, any error, 9, 1, 3"
  })
  void stopSucceedsOnlyIfTheResourceIsNoLongerPrimary(
      int demotionCode, String role, String kernel, int exitCode, int attempts) throws Exception {
    kernel(kernel);
    String mock = "[ $1 = role ] || exit %d; echo '%s'".formatted(demotionCode, role);

    assertEquals(exitCode, drbddisk(mock, "r0", "stop").exitCode());
    assertEquals(attempts, calls("secondary r0"));
  }

  @ParameterizedTest
  @CsvSource({"1, 0, 1", "6, 0, 6", "7, 1, 6"})
  void promotionIsTriedSixTimes(int firstSuccess, int exitCode, int attempts) throws Exception {
    String mock = "[ $(wc -l <\"$DRBDDISK_ROOT/calls\") -ge %d ] || exit 11";

    assertEquals(exitCode, drbddisk(mock.formatted(firstSuccess), "r0", "start").exitCode());
    assertEquals(attempts, calls("primary r0"));
  }

  @Test
  void withoutAResourceAllArePromotedAndNoneHasAStatus() throws Exception {
    assertEquals(0, drbddisk("", "start").exitCode());
    assertEquals(1, calls("primary all"));
    assertEquals(10, drbddisk("", "status").exitCode());
    assertEquals(1, drbddisk("", "r0", "restart").exitCode());
  }

  @Test
  void bundledScriptIsUsedOnlyWhereDrbdUtilsHasNone() throws IOException {
    AddressScripts bundled = new AddressScripts(Optional.of(ScriptCall.RESOURCES));
    ScriptLocator locator = new ScriptLocator(List.of(directory), bundled);
    assertEquals(
        new Located.Found(ScriptCall.RESOURCES.resolve("drbddisk")), locator.locate("drbddisk"));
    assertInstanceOf(Located.Missing.class, locator.locate("Delay"));

    ScriptCall.writeExecutable(directory.resolve("drbddisk"), "");

    assertEquals(new Located.Found(directory.resolve("drbddisk")), locator.locate("drbddisk"));
  }

  /**
   * Writes the kernel's files. The state is "none" without the module, "down" without the device,
   * "9" for a device of DRBD 9, or the roles of a device of DRBD 8.4.
   */
  private void kernel(String state) throws IOException {
    Path devices = Files.createDirectories(directory.resolve("sys/block"));
    if (state.equals("none")) {
      return;
    }
    if (!state.equals("down")) {
      Files.createDirectory(devices.resolve("drbd1"));
    }
    String line = state.startsWith("ro:") ? " 1: cs:Connected " + state + " ds:UpToDate\n" : "";
    Files.writeString(
        Files.createDirectory(directory.resolve("proc")).resolve("drbd"), "version: 0\n" + line);
  }

  private ScriptCall drbddisk(String mock, String... arguments) throws Exception {
    String prologue =
        "echo \"$*\" >>\"$DRBDDISK_ROOT/calls\"; [ $1 != sh-minor ] || { echo 1; exit; }\n";
    ScriptCall.installStub(directory, "sleep", "");
    Map<String, String> environment =
        new HashMap<>(ScriptCall.installStub(directory, "drbdadm", prologue + mock));
    environment.put("DRBDDISK_ROOT", directory.toString());
    return ScriptCall.script(directory, environment, "drbddisk", arguments);
  }

  private long calls(String call) throws IOException {
    return Files.readAllLines(directory.resolve("calls")).stream().filter(call::equals).count();
  }
}
