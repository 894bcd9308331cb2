package heartbeat4j.tools.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.FakeHostFacts;
import heartbeat4j.config.TestConfig;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.HostFacts.FileKind;
import heartbeat4j.tools.agent.NodeFile;
import heartbeat4j.tools.agent.NodeNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The files of {@code ha init} have nothing that {@code ha check --strict} rejects. */
class InitialFilesTest {
  private static final String VIP = "198.51.100.100/24/eth0";
  private static final String DISK = "Filesystem::/dev/sdb1::/data::ext4";

  @ParameterizedTest
  @CsvSource({
    "primary, '', VIP",
    "primary, '', VIP DISK httpd",
    "primary bob, '', VIP httpd",
    "primary bob, carol, VIP httpd",
    "primary bob carol, '', VIP httpd Delay::1",
    "primary bob, '', VIP drbddisk::r0 DISK httpd",
    "primary bob, carol, VIP DISK Filesystem::files:/share::/share::nfs",
    "primary bob, '', DISK OCF::exportfs::a VIP",
    "primary bob, '', OCF::exportfs::a OCF::exportfs::b VIP httpd"
  })
  void filesHaveNoWarning(String nodes, String witnesses, String line) {
    String expected = line.replace("VIP", VIP).replace("DISK", DISK);
    InitialFiles initial =
        new InitialFiles(
            ConfigText.splitWords(nodes),
            ConfigText.splitWords(witnesses),
            InitialFiles.Vip.parse(VIP).orElseThrow(),
            ConfigText.splitWords(expected.replace(VIP, "")));
    List<NodeNetwork> networks = new ArrayList<>();
    for (String member : initial.members()) {
      String address = "198.51.100." + (5 + networks.size());
      networks.add(new NodeNetwork(member, List.of(new NodeNetwork.Address("eth0", address, 24))));
    }

    Map<String, NodeFile> files = initial.of(networks.getFirst(), networks, "");
    ConfigResult result =
        TestConfig.validate(files.get("ha.cf").text(), host(), files.get("haresources").text());

    assertEquals("primary " + expected, initial.group(networks));
    assertEquals(List.of(), TestConfig.errors(result));
    assertEquals(List.of(), TestConfig.warnings(result));
  }

  private static FakeHostFacts host() {
    FakeHostFacts host = new FakeHostFacts();
    host.scripts.addAll(List.of("drbddisk", "Filesystem", "OCF"));
    for (String agent : List.of("exportfs", "Filesystem")) {
      host.files.put("/usr/lib/ocf/resource.d/heartbeat/" + agent, FileKind.EXECUTABLE);
    }
    for (String export : List.of("a", "b")) {
      host.files.put("/etc/ha.d/conf/OCF/exportfs/" + export, FileKind.PLAIN);
    }
    return host;
  }
}
