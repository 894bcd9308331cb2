package heartbeat4j.config.haresources;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.FakeHostFacts;
import heartbeat4j.config.TestConfig;
import heartbeat4j.config.model.AgentAdapter;
import heartbeat4j.config.model.AgentInterface;
import heartbeat4j.config.model.AgentInterface.Parameter;
import heartbeat4j.config.model.HostFacts.FileKind;
import heartbeat4j.protocol.model.resource.Resource;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code ha check} says about OCF agents and systemd units. */
class ResourceTypesTest {
  private static final String AGENTS = "/usr/lib/ocf/resource.d/heartbeat/";
  private static final String UNITS = "/lib/systemd/system/";
  private static final String PARAMETERS = "/etc/ha.d/conf/OCF/pgsql/main";

  private final FakeHostFacts host = new FakeHostFacts();

  @BeforeEach
  void install() {
    host.scripts.add("OCF");
    host.files.put(AGENTS + "portblock", FileKind.EXECUTABLE);
    host.files.put(AGENTS + "pgsql", FileKind.EXECUTABLE);
    host.files.put("/run/systemd/system", FileKind.DIRECTORY);
    host.files.put(UNITS + "nfs-server.service", FileKind.PLAIN);
    host.files.put(UNITS + "postgresql@.service", FileKind.PLAIN);
    host.entries.put(
        UNITS + "nfs-kernel-server.service", FakeHostFacts.link("root", "nfs-server.service"));
    host.entries.put("/etc/systemd/system/old.service", FakeHostFacts.link("root", "/dev/null"));
    host.metadata.put(
        AGENTS + "pgsql",
        new AgentInterface(
            List.of(new Parameter("pgdata", true), new Parameter("pgport", false)), List.of()));
  }

  private List<String> warnings(String resource) {
    return TestConfig.warnings(
        TestConfig.validate(TestConfig.HA_CF, host, "primary " + resource + "\n"));
  }

  private void assertWarning(String resource, String expected) {
    List<String> warnings = warnings(resource);

    assertEquals(1, warnings.size(), warnings.toString());
    assertTrue(warnings.getFirst().contains(expected), warnings.toString());
  }

  private void parameters(String text) {
    host.files.put(PARAMETERS, FileKind.PLAIN);
    host.fileContents.put(PARAMETERS, text);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "portblock::tcp::3260::block",
        "nfs-server",
        "nfs-kernel-server",
        "postgresql@15-main",
        "postgresql@15-main.service"
      })
  void anInstalledAgentOrUnitNeedsNoScript(String resource) {
    assertEquals(List.of(), warnings(resource));
  }

  @ParameterizedTest
  @CsvSource({
    "apache, install the package resource-agents",
    "portblock::tcp, write portblock::protocol::portno::action",
    "OCF::pgsql, write OCF::[PROVIDER::]TYPE::INSTANCE",
    "OCF::psql::main, there is no such agent",
    "OCF::linbit::pgsql::main, there is no such agent",
    "OCF::pgsql::main, create /etc/ha.d/conf/OCF/pgsql/main",
    "nginx.service, there is no systemd unit",
    "nginx, there is no executable script",
    "nfs-server::v4, there is no executable script",
    "old, systemctl unmask old.service"
  })
  void aResourceThatCannotStartCausesAWarning(String resource, String expected) {
    assertWarning(resource, expected);
  }

  @Test
  void unitResourceWithoutSystemdCausesAWarning() {
    host.files.remove("/run/systemd/system");

    assertWarning("nfs-server", "this host does not run systemd");
  }

  @Test
  void unitEnabledUnderAnAliasCausesAStartAtBootWarning() {
    host.fileContents.put("/etc/systemd/system/multi-user.target.wants/nfs-server.service", "");
    assertWarning("nfs-kernel-server", "is also started at boot");

    host.scripts.add("nfs-kernel-server");
    assertWarning("nfs-kernel-server", "is also started at boot");
  }

  @Test
  void generatedDependencyCausesAWarningOnlyIfItsParentUnitIsEnabled() {
    String unit = "postgresql@15-main.service";
    host.fileContents.put("/run/systemd/generator/postgresql.service.wants/" + unit, "");
    assertEquals(List.of(), warnings(unit));

    host.fileContents.put("/etc/systemd/system/multi-user.target.wants/postgresql.service", "");
    assertWarning(unit, "systemctl disable postgresql.service");
  }

  @Test
  void enabledSocketUnitOfAServiceCausesAWarning() {
    host.fileContents.put("/etc/systemd/system/sockets.target.wants/nfs-server.socket", "");

    assertWarning("nfs-server", "systemctl disable nfs-server.socket");
  }

  @ParameterizedTest
  @ValueSource(strings = {"srv-a\\x2db.mount", "Filesystem::/dev/sdb1::/srv/a-b/"})
  void fileSystemMountedAtBootByFstabCausesAWarning(String resource) {
    host.files.put("/run/systemd/generator/srv-a\\x2db.mount", FileKind.PLAIN);
    host.fileContents.put("/run/systemd/generator/local-fs.target.requires/srv-a\\x2db.mount", "");

    String warnings = warnings(resource).toString();

    assertTrue(warnings.contains("set noauto"), warnings);
  }

  @Test
  void mountUnitWithoutFencingCausesAStorageWarning() {
    host.files.put("/run/systemd/generator/srv.mount", FileKind.PLAIN);

    assertWarning("srv.mount", "self_fence");
  }

  @Test
  void portblockIsReportedOnlyWithTheIptablesThatBreaksIt() {
    String status = "Package: iptables\nStatus: install ok installed\nVersion: ";
    host.fileContents.put(AGENTS + "portblock", "^DROP${w}${1}${w}");
    host.fileContents.put("/var/lib/dpkg/status", status + "1.8.9-2\n");
    assertWarning("portblock::tcp::80::block", "cannot find its own rule");

    host.fileContents.put("/var/lib/dpkg/status", status + "1.8.11-2\n\nVersion: 1.8.9\n");
    assertEquals(List.of(), warnings("portblock::tcp::80::block"));
  }

  @Test
  void nfsExportAfterTheLastAddressCausesAWarning() {
    host.files.put(AGENTS + "exportfs", FileKind.EXECUTABLE);
    host.files.put("/etc/ha.d/conf/OCF/exportfs/a", FileKind.PLAIN);
    host.files.put("/etc/ha.d/conf/OCF/exportfs/b", FileKind.PLAIN);

    assertWarning("192.0.2.9 OCF::exportfs::a", "put the address after the export");
    assertWarning("OCF::exportfs::a 192.0.2.9 OCF::heartbeat::exportfs::b", "exportfs::b\" starts");
    assertEquals(List.of(), warnings("OCF::exportfs::a OCF::exportfs::b 192.0.2.9"));
    assertEquals(List.of(), warnings("192.0.2.8 OCF::exportfs::a 192.0.2.9"));
    assertEquals(List.of(), warnings("OCF::exportfs::a"));
  }

  @Test
  void aMountBelowThatOfAnotherGroupCausesAWarning() {
    host.files.put(AGENTS + "Filesystem", FileKind.EXECUTABLE);
    String outer = "Filesystem::/dev/sdb::/srv/data/";
    String inner = " Filesystem::/dev/sdc::/srv/data/books";

    assertEquals(1, countNestedMounts(outer + "\nprimary" + inner));
    assertEquals(0, countNestedMounts(outer + inner));
    assertEquals(0, countNestedMounts(outer + "\nprimary Filesystem::/dev/sdc::/srv/data2"));
  }

  private long countNestedMounts(String lines) {
    return warnings(lines).stream().filter(it -> it.contains("also unmounts")).count();
  }

  @Test
  void aSecondFloatingIpIsReportedOnlyOnDigitalOcean() {
    host.scripts.add("floatip");
    host.files.put("/etc/ha.d/floatip.conf", FileKind.PLAIN);
    host.files.put("/etc/mail.conf", FileKind.PLAIN);
    host.fileContents.put("/etc/ha.d/floatip.conf", "ip_address=203.0.113.10\n");
    host.fileContents.put("/etc/mail.conf", "#provider=hetzner\nip_address = '203.0.113.11'\n");
    assertWarning("floatip floatip::/etc/mail.conf", "only one reserved IP");

    host.fileContents.put("/etc/mail.conf", "provider=hetzner\nip_address=203.0.113.11\n");
    assertEquals(List.of(), warnings("floatip floatip::/etc/mail.conf"));
  }

  @Test
  void unknownOrMissingOcfParameterCausesAWarning() {
    parameters("export OCF_RESKEY_pgdata=/srv\n# x=1\nLANG=C\nCRM_meta_timeout=1\n");
    assertEquals(List.of(), warnings("OCF::pgsql::main"));

    parameters("pgdata=/srv\n  pgprot=5433\n");
    assertWarning("OCF::pgsql::main", "no parameter \"pgprot\"");

    parameters("pgport=5433\n");
    assertWarning("OCF::heartbeat::pgsql::main", "requires the parameter \"pgdata\"");
  }

  @ParameterizedTest
  @CsvSource({
    "Filesystem::/dev/sdb1::/srv, Filesystem_/dev/sdb1|device=/dev/sdb1|directory=/srv",
    "portblock::tcp::80::block, portblock_tcp_80_block|protocol=tcp|portno=80|action=block",
    "AudibleAlarm::alice::bob, AudibleAlarm|nodelist=alice bob",
    "WAS::9080, WAS|port=9080",
    "WAS::/etc/was.xml, WAS|config=/etc/was.xml",
    "apache, apache_"
  })
  void positionalArgumentsBecomeNamedParameters(String text, String expected) {
    Resource resource = Resource.parse(text);

    List<String> arguments =
        AgentAdapter.named(resource.script())
            .flatMap(it -> it.toOcfArguments(resource.arguments()))
            .orElseThrow();

    assertEquals("--parameters|" + resource.script() + "|" + expected, String.join("|", arguments));
  }
}
