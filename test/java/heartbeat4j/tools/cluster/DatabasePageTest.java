package heartbeat4j.tools.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.config.FakeHostFacts;
import heartbeat4j.config.TestConfig;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.Guarantee;
import heartbeat4j.config.model.HostFacts;
import heartbeat4j.live.lab.ManualPage;
import heartbeat4j.tools.agent.NodeFile;
import heartbeat4j.tools.agent.NodeNetwork;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.ParseResult;

/** Validates the files that the DRBD guide creates; only the VM suite can run them. */
class DatabasePageTest {
  private ManualPage page;

  @BeforeEach
  void readPage() throws IOException {
    page = ManualPage.read(Path.of("src/site/markdown/postgresql-on-drbd.md"));
  }

  @Test
  void bothNodesCanFenceTheirPeer() {
    for (String node : List.of("alice", "bob")) {
      Configuration configuration = validate(node, "", addedLines());

      assertEquals(Guarantee.FENCING, configuration.guarantee());
    }
  }

  @Test
  void variantWithoutADeviceFencesItself() {
    String lines =
        addedLines().replaceAll("(?m)^(fence_agent|wait_for_all) .*\n", "")
            + page.blocks("text self-fencing")
            + "\n";

    for (String node : List.of("alice", "bob", "carol")) {
      Configuration configuration = validate(node, " --witness carol", lines);

      assertEquals(Guarantee.SELF_FENCING, configuration.guarantee());
    }
  }

  private String addedLines() {
    return find("<<'EOT'\n((?s:.*?))EOT");
  }

  private String find(String pattern) {
    String commands = page.section("Configure the cluster").blocks("sh alice");
    return Pattern.compile(pattern)
        .matcher(commands.replace("\\\n", ""))
        .results()
        .findFirst()
        .orElseThrow()
        .group(1);
  }

  private Configuration validate(String node, String moreOptions, String addedLines) {
    InitialFiles initial = parseInit(find("ha init (.*)") + moreOptions);
    List<NodeNetwork> networks = new ArrayList<>();
    for (String member : initial.members()) {
      String address = "198.51.100." + (5 + networks.size());
      networks.add(new NodeNetwork(member, List.of(new NodeNetwork.Address("eth0", address, 24))));
    }
    Map<String, NodeFile> files = initial.of(networks.getFirst(), networks, "");

    FakeHostFacts host = new FakeHostFacts();
    host.uname = node;
    if (initial.nodes().contains(node)) {
      host.scripts.addAll(List.of("drbddisk", "Filesystem"));
      host.files.put("/dev/watchdog", HostFacts.FileKind.DEVICE);
    }
    return TestConfig.assertAccepted(
        TestConfig.validate(
            files.get("ha.cf").text() + addedLines, host, files.get("haresources").text()));
  }

  private static InitialFiles parseInit(String arguments) {
    ParseResult parsed = new CommandLine(new InitCommand()).parseArgs(arguments.split(" +"));
    return new InitialFiles(
        parsed.matchedPositionalValue(0, List.of()),
        parsed.matchedOptionValue("--witness", List.of()),
        InitialFiles.Vip.parse(parsed.matchedOptionValue("--vip", "")).orElseThrow(),
        parsed.matchedOptionValue("--resource", List.of()));
  }
}
