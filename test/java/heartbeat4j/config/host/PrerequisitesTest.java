package heartbeat4j.config.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.ProductText;
import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.FakeHostFacts;
import heartbeat4j.config.TestConfig;
import heartbeat4j.config.model.Capability;
import heartbeat4j.config.model.HostFacts.FileKind;
import heartbeat4j.protocol.model.resource.GroupName;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the node "primary" lacks to take groups over. */
class PrerequisitesTest {
  private final FakeHostFacts host = new FakeHostFacts();
  private String haCf = TestConfig.HA_CF;

  private ConfigResult check(String haresources) {
    return TestConfig.validate(haCf, host, haresources + "\n");
  }

  private Map<String, Set<GroupName>> missing(String haresources) {
    return Prerequisites.findMissing(
        TestConfig.assertAccepted(check(haresources)).policy(), host, host::lacksCapability);
  }

  @Test
  void nothingIsReportedWhenAllPrerequisitesAreMet() {
    assertEquals(Map.of(), missing("secondary 198.51.100.50 httpd director::web.cf"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          nginx            | there is no executable script "nginx"
          apache           | apache needs the OCF agent
          OCF::mysql::main | there is no such agent
          OCF::pgsql::main | create /etc/ha.d/conf/OCF/pgsql/main
          OCF::store::main | run: chmod +x /usr/lib/ocf/resource.d/heartbeat/store
          Xinetd::ftp      | /usr/lib/ocf/resource.d/heartbeat/Xinetd is not executable
          redis.service    | there is no systemd unit "redis.service"
          """)
  void missingFileIsReportedWithTheTextOfHaCheck(String resource, String expected) {
    host.scripts.add("OCF");
    host.files.put("/usr/lib/ocf/resource.d/heartbeat/pgsql", FileKind.EXECUTABLE);
    host.files.put("/usr/lib/ocf/resource.d/heartbeat/store", FileKind.PLAIN);
    host.files.put("/usr/lib/ocf/resource.d/heartbeat/Xinetd", FileKind.PLAIN);
    String line = "secondary httpd " + resource;

    List<String> findings = List.copyOf(missing(line).keySet());

    assertEquals(1, findings.size(), findings::toString);
    assertTrue(findings.getFirst().contains(expected), findings::toString);
    assertEquals(
        List.of("haresources:1: warning: " + findings.getFirst()),
        TestConfig.warnings(check(line)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          /etc/ha.d/resource.d/Filesystem /dev/sdb1 /srv start | Filesystem
          "${HA_RESOURCEDIR}"/portblock tcp 80 block start     | portblock
          $(dirname "$0")/LVM data start                       | LVM
          . /usr/share/heartbeat/ha_config                     | ha_config
          hb_setweight primary 10                              | hb_setweight
          . /etc/ha.d/resource.d//hto-mapfuncs                 |
          /usr/lib/ocf/resource.d/heartbeat/Filesystem start   |
          /etc/ha.d/resource.d/apache2 start                   |
          /etc/ha.d/resource.d/Raid1 start                     |
          true # unlike /etc/ha.d/resource.d/LVM               |
          """)
  void scriptThatUsesAMissingFileOfHeartbeatIsNamed(String code, String missing) {
    String script = host.resourceScriptPath("httpd").orElseThrow();
    host.fileContents.put(script, "#!/bin/sh\n" + code + "\n");
    host.scripts.add("Raid1");

    List<String> warnings = TestConfig.warnings(check("secondary httpd"));

    assertEquals(missing == null ? 0 : 1, warnings.size(), warnings::toString);
    assertTrue(
        warnings.stream()
            .allMatch(it -> it.contains(script) && it.contains("Heartbeat's " + missing)),
        warnings::toString);
  }

  @ParameterizedTest
  @CsvSource({
    "NET_ADMIN,198.51.100.50",
    "NET_RAW,198.51.100.50",
    "NET_ADMIN,director::web.cf",
    "SYS_ADMIN,Filesystem::/dev/sdb1::/srv"
  })
  void aMissingCapabilityAffectsOnlyTheGroupsThatNeedIt(Capability capability, String resource) {
    host.scripts.add("Filesystem");
    host.missingCapabilities.add(capability);

    assertEquals(
        Map.of(capability.missingMessage(), Set.of(new GroupName(resource))),
        missing("secondary httpd\nsecondary " + resource));
  }

  @Test
  void haCheckWarnsOnceOfEachCapability() {
    host.missingCapabilities.addAll(List.of(Capability.NET_ADMIN, Capability.SYS_ADMIN));

    assertEquals(
        List.of(
            "haresources:2: warning: without the capability CAP_NET_ADMIN this"
                + " node cannot change addresses,"
                + " routes or firewall rules;"
                + " grant it to the container or service"),
        TestConfig.warnings(
            check("primary httpd\nprimary 198.51.100.50\nsecondary 198.51.100.51")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"quorum on|secondary,third", "witness primary|secondary"})
  void aNodeNeedsNothingForAGroupThatItCannotOwn(String lines, String nodeList) {
    haCf += "node third\n" + lines + "\n";
    host.missingCapabilities.add(Capability.NET_ADMIN);
    String line = nodeList + " 198.51.100.50 nginx";

    assertEquals(Map.of(), missing(line));
    assertEquals(
        List.of(),
        TestConfig.warnings(check(line)).stream()
            .filter(it -> it.contains(ProductText.CAPABILITY_MISSING.text()))
            .toList());
  }

  @Test
  void danglingScriptLinkIsAcceptedAfterAFilesystemResource() {
    host.scripts.add("Filesystem");
    host.entries.put("/etc/init.d/app", FakeHostFacts.link("root", "/srv/app/init"));

    assertEquals(Map.of(), missing("secondary Filesystem::/dev/sdb1::/srv app"));
    assertEquals(1, missing("secondary app Filesystem::/dev/sdb1::/srv").size());
  }
}
