package heartbeat4j.config.hacf;

import static heartbeat4j.config.TestConfig.assertAccepted;
import static heartbeat4j.config.TestConfig.haCfWith;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.FakeHostFacts;
import heartbeat4j.config.TestConfig;
import heartbeat4j.config.model.ApplicationCheck;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.HealthConfig;
import heartbeat4j.config.model.Probe;
import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.step.Role;
import java.net.URI;
import java.time.Duration;
import java.time.LocalTime;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** Tests valid health directives, on a host with the group "198.51.100.50 httpd". */
class HealthDirectiveParserTest {
  private static final GroupName WEB = new GroupName("198.51.100.50");

  private static HealthConfig healthConfig(String lines) {
    return assertAccepted(haCfWith(lines)).health();
  }

  private static Duration seconds(int seconds) {
    return Duration.ofSeconds(seconds);
  }

  @Test
  void nothingIsMonitoredByDefault() {
    assertEquals(HealthConfig.NONE, healthConfig(""));
  }

  @Test
  void linesForOtherNodesAreSkippedAlthoughTheirProgramsAreMissing() {
    HealthConfig config =
        healthConfig(
            """
            track_process nginx nodes=secondary quorum=3
            track_process nginx nodes=secondary, PRIMARY quorum=2
            track_script db nodes=secondary user=absent /opt/absent
            track_interface absent0 nodes=secondary
            track_file /run/bad nodes=secondary
            notify_backup nodes=secondary /opt/absent
            """);

    assertEquals(healthConfig("track_process nginx quorum=2\n").watches(), config.watches());
    assertEquals(List.of(new CheckName("nginx")), config.nodeSpecificChecks());
    assertEquals(List.of(), config.notifies());
  }

  @Test
  void monitorDirectiveAcceptsAGroupOrAResource() {
    Monitor group = new Monitor(WEB, Optional.empty(), seconds(5), seconds(3), 2, 1, 1);
    Monitor resource =
        new Monitor(
            WEB,
            Optional.of(Resource.parse("httpd")),
            seconds(10),
            Duration.ofMillis(500),
            3,
            2,
            0);

    assertEquals(
        List.of(group, resource),
        healthConfig(
                "monitor 198.51.100.50\nmonitor httpd interval=10 timeout=500ms"
                    + " fall=3 rise=2 restart=0\n")
            .monitors());
  }

  @Test
  void monitorWithAUrlReplacesALineWithoutOptionsAndHasAGracePeriod() {
    String url = "https://bob:secret@localhost:8443/health?a=1&b=2";

    HealthConfig config = healthConfig("monitor httpd\nmonitor httpd url=" + url + "\n");

    assertEquals(List.of(seconds(15)), config.monitors().stream().map(Monitor::grace).toList());
    ApplicationCheck check = config.applicationCheckOf(WEB, Resource.parse("httpd")).orElseThrow();
    assertEquals(new ApplicationCheck.Url(URI.create(url)), check);
    assertEquals("url=https://localhost:8443/health?...", check.abbreviated());
  }

  @Test
  void monitorCommandMayHoldQuotationMarksAndWordsThatLookLikeOptions() {
    HealthConfig config =
        healthConfig("monitor httpd command=\"logger \\\"a b\\\" user=x\" user=nobody\n");

    assertEquals(
        Optional.of(
            new ApplicationCheck.Command(
                "/usr/bin/logger \"a b\" user=x",
                "/usr/bin/logger",
                List.of("a b", "user=x"),
                "nobody")),
        config.applicationCheckOf(WEB, Resource.parse("httpd")));
  }

  @Test
  void witnessNeedsNoProgramOfAMonitor() {
    String haCf =
        """
        bcast eth0
        node secondary third
        witness primary
        monitor httpd command=/opt/absent
        """;

    Configuration witness =
        assertAccepted(
            TestConfig.validate(haCf, new FakeHostFacts(), "secondary 198.51.100.50 httpd\n"));

    assertEquals(Monitor.Method.COMMAND, witness.health().monitors().getFirst().method());
  }

  @Test
  void trackScriptAcceptsAnyCommand() {
    HealthConfig.Watch watch =
        healthConfig("track_script chk_web interval=1 weight=-20 groups=httpd /bin/true a b\n")
            .watches()
            .getFirst();

    assertEquals(new Probe.Script("/bin/true a b", "root", seconds(1), seconds(1)), watch.probe());
    assertEquals(
        new Check(new CheckName("chk_web"), 2, 1, OptionalInt.of(20), List.of(WEB)), watch.check());
  }

  @Test
  void trackInterfaceProcessAndFileDirectivesAreParsed() {
    String lines =
        """
        track_interface eth0, eth1 weight=-10
        track_process nginx quorum=2
        track_file /run/unfit interval=500ms
        """;

    assertEquals(
        List.of(
            new Probe.Interface("eth0"),
            new Probe.Interface("eth1"),
            new Probe.Program("nginx", 2, seconds(1)),
            new Probe.File("/run/unfit", Duration.ofMillis(500))),
        healthConfig(lines).watches().stream().map(HealthConfig.Watch::probe).toList());
  }

  @Test
  void addressInterfacesAreTrackedUnlessDisabled() {
    assertTrue(healthConfig("track_interface eth0\n").trackAddressInterfaces());

    HealthConfig off = healthConfig("track_interface eth0\ntrack_interface off\n");

    assertFalse(off.trackAddressInterfaces());
    assertEquals(1, off.watches().size());
  }

  @Test
  void notifyDirectivesAreParsed() {
    String lines =
        """
        notify /bin/true
        notify_master group=httpd user=nobody timeout=5s /bin/true web
        """;

    assertEquals(
        List.of(
            new HealthConfig.Notify(
                Optional.empty(), Optional.empty(), "/bin/true", "root", seconds(60)),
            new HealthConfig.Notify(
                Optional.of(Role.MASTER), Optional.of(WEB), "/bin/true web", "nobody", seconds(5))),
        healthConfig(lines).notifies());
  }

  @Test
  void failbackDelayAndWindowAreParsed() {
    HealthConfig.Window night = new HealthConfig.Window(LocalTime.of(22, 30), LocalTime.of(4, 0));

    HealthConfig both = healthConfig("auto_failback after 60s window 22:30-04:00\n");

    assertEquals(seconds(60), both.preemptDelay());
    assertEquals(Optional.of(night), both.failbackWindow());
    assertEquals(seconds(300), healthConfig("preempt_delay 5m\n").preemptDelay());
    assertEquals(
        "on",
        assertAccepted(haCfWith("auto_failback after 60s\n")).parameters().get("auto_failback"));
  }
}
