package heartbeat4j.live.fencing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the devices, commands and script of the manual's fencing pages against a mock ipmitool that
 * records its arguments.
 */
class FencingPageIT {
  private static final Path GUIDE = Path.of("src/site/markdown/fencing.md");
  private static final Path SPECIFICATION = Path.of("src/site/markdown/specification/fencing.md");
  private static final String PARAMETERS = "/etc/ha.d/ipmi";
  private static final Pattern DEVICE =
      Pattern.compile("^stonith_host +\\S+ +(\\S+) +(.+)$", Pattern.MULTILINE);

  @TempDir private Path directory;
  private String page;

  @BeforeEach
  void installDevice() throws IOException {
    page = Files.readString(GUIDE) + Files.readString(SPECIFICATION);
    Path tool = directory.resolve("ipmitool");
    String text = "#!/bin/sh\necho \"$*\" >>%s\necho Chassis Power is on\n";
    Files.writeString(tool, text.formatted(directory.resolve("asked")));
    Files.setPosixFilePermissions(tool, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  /** The text of the first code block with this info string. */
  private String block(String kind) {
    int begin = page.indexOf("```" + kind + "\n") + kind.length() + 4;
    assertTrue(begin > kind.length() + 4, kind + " is not in " + GUIDE + " or " + SPECIFICATION);
    return page.substring(begin, page.indexOf("```", begin));
  }

  private void run(String... command) {
    Map<String, String> path = Map.of("PATH", directory + ":/usr/sbin:/usr/bin:/sbin:/bin");
    Shell.run(path, List.of(command)).mustSucceed();
  }

  private List<String> recordedCalls() throws IOException {
    return Files.readAllLines(directory.resolve("asked"));
  }

  @Test
  void linesOfHaCfNameAllParametersOfTheirDevice() throws IOException {
    LabCondition.need("stonith", "cluster-glue");
    Matcher device = DEVICE.matcher(page);

    while (device.find()) {
      Path parameters = directory.resolve("parameters");
      Files.writeString(parameters, device.group(2) + "\n");
      // By env, which searches the given PATH: an ordinary user's own lacks /usr/sbin.
      run("env", "stonith", "-t", device.group(1), "-F", parameters.toString(), "-S");
    }

    assertEquals(
        List.of(
            "-I lanplus -H 192.0.2.61 -U admin -P SECRET power status",
            "-I lanplus -H 192.0.2.60 -U admin -P SECRET power status"),
        recordedCalls());
  }

  @Test
  void commandsThatTryTheDeviceResetTheOtherNode() throws IOException {
    LabCondition.need("stonith", "cluster-glue");
    Path parameters = directory.resolve("parameters");
    Files.writeString(parameters, block("text " + PARAMETERS));

    run("sh", "-ec", block("sh alice").replace(PARAMETERS, parameters.toString()));

    assertEquals(
        "-I lanplus -H 192.0.2.61 -U admin -P SECRET power reset", recordedCalls().getLast());
  }

  @Test
  void scriptWaitsUntilTheNodeIsOffAlthoughTheBmcRefusesToPowerItOff() throws IOException {
    Path script = directory.resolve("fence");
    Files.writeString(script, block("text /usr/local/sbin/fence"));
    String bmc =
        """
        #!/bin/sh
        cd %s && echo "$*" >>asked
        case $* in *status) ;; *) exit 1 ;; esac
        [ "$(grep -c status asked)" = 2 ] && echo Chassis Power is off || echo is on
        """;
    Files.writeString(directory.resolve("ipmitool"), bmc.formatted(directory));

    run("sh", script.toString(), "bob", "silent for 30 s");

    String call = "-I lanplus -H bob-bmc -U admin -f /etc/ha.d/bmc-password chassis power ";
    assertEquals(
        List.of(call + "off", call + "status", call + "status", call + "on"), recordedCalls());
  }
}
