package heartbeat4j.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.config.model.HostFacts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the warnings about services that also start at boot and files that others can write. */
class HostSetupWarningsTest {
  private static final String WANTS = "/etc/systemd/system/multi-user.target.wants";
  private static final String STARTED_AT_BOOT =
      "haresources:1: warning: \"httpd\" is also started at boot (%s); on every node, run"
          + " \"systemctl disable httpd\"";

  private final FakeHostFacts host = new FakeHostFacts();

  private List<String> warnings(String extraDirectives) {
    return TestConfig.warnings(
        TestConfig.validate(
            TestConfig.HA_CF + extraDirectives, host, "primary httpd\nsecondary Delay::1\n"));
  }

  @Test
  void serviceEnabledInSystemdIsReported() {
    host.fileContents.put(WANTS + "/httpd.service", "");
    host.fileContents.put(WANTS + "/ssh.service", "");

    assertEquals(List.of(STARTED_AT_BOOT.formatted(WANTS)), warnings(""));
  }

  @Test
  void sysvServiceIsReportedUnlessASystemdUnitOverridesIt() {
    host.fileContents.put("/etc/rc2.d/S01httpd", "");
    host.fileContents.put("/etc/rc2.d/K01Delay", "");
    assertEquals(List.of(STARTED_AT_BOOT.formatted("/etc/rc2.d")), warnings(""));

    host.files.put("/run/systemd/system", HostFacts.FileKind.DIRECTORY);
    assertEquals(List.of(STARTED_AT_BOOT.formatted("/etc/rc2.d")), warnings(""));

    host.files.put("/lib/systemd/system/httpd.service", HostFacts.FileKind.PLAIN);
    assertEquals(List.of(), warnings(""));
  }

  @Test
  void maskedServiceCausesNoStartAtBootWarning() {
    host.fileContents.put(WANTS + "/httpd.service", "");
    host.entries.put("/etc/systemd/system/httpd.service", FakeHostFacts.link("root", "/dev/null"));

    assertEquals(List.of(), warnings(""));
  }

  @Test
  void dropInThatClosesAnOrderingCycleWithTheDaemonIsReported() throws IOException {
    String unit = "/lib/systemd/system/heartbeat.service";
    host.files.put(unit, HostFacts.FileKind.PLAIN);
    host.fileContents.put(unit, Files.readString(Path.of("src/main/deb/heartbeat.service")));
    String docker = "/etc/systemd/system/docker.service.d/order.conf";
    String daemon = "/etc/systemd/system/heartbeat.service.d/order.conf";
    host.fileContents.put(docker, "[Unit]\n#After=heartbeat.service\nBefore=heartbeat.service\n");
    host.fileContents.put(docker + ".old", "[Unit]\nAfter=heartbeat.service\n");
    host.fileContents.put(daemon, "[Unit]\nBefore=cron.service\n");
    assertEquals(List.of(), warnings(""));

    host.fileContents.put(docker, "[Unit]\nAfter = cron.service \\\n  heartbeat.service\n");
    host.fileContents.put(daemon, "[Unit]\nBefore=cron.service libvirtd.service\n");

    String warning =
        "ha.cf: warning: %s and heartbeat.service are each ordered after the other, so systemd may"
            + " not start one of them at boot; remove %s from %s";
    assertEquals(
        List.of(
            warning.formatted("docker.service", "After=heartbeat.service", docker),
            warning.formatted("libvirtd.service", "Before=libvirtd.service", daemon)),
        warnings(""));
  }

  @Test
  void filesWritableByNonRootUsersCauseAWarning() {
    host.entries.put("/etc/ha.d/ha.cf", FakeHostFacts.entry(0100666, "root", "root"));
    host.entries.put("/etc/ha.d/haresources", FakeHostFacts.entry(0100664, "root", "staff"));
    host.entries.put("/etc/ha.d/resource.d/httpd", FakeHostFacts.entry(0100755, "joe", "root"));
    host.entries.put("/bin/sleep", FakeHostFacts.entry(0100757, "root", "root"));

    assertEquals(
        List.of(
            "ha.cf: warning: every user can write to /etc/ha.d/ha.cf and thereby run"
                + " commands as root; run \"chmod o-w /etc/ha.d/ha.cf\"",
            "ha.cf:7: warning: every user can write to /bin/sleep and thereby run"
                + " commands as root; run \"chmod o-w /bin/sleep\"",
            "haresources: warning: group staff can write to /etc/ha.d/haresources"
                + " and thereby run commands as root; run \"chmod g-w"
                + " /etc/ha.d/haresources\"",
            "haresources:1: warning: /etc/ha.d/resource.d/httpd is owned by user"
                + " joe, who could use it to run commands as root; run \"chown"
                + " root /etc/ha.d/resource.d/httpd\", or move the command to"
                + " /usr/local/sbin"),
        warnings("respawn root /bin/sleep 9\n"));
  }
}
