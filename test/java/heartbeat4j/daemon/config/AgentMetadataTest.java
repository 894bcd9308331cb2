package heartbeat4j.daemon.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import heartbeat4j.config.model.AgentAdapter;
import heartbeat4j.config.model.AgentInterface;
import heartbeat4j.config.model.AgentInterface.Parameter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AgentMetadataTest {
  private static final Path AGENTS = Path.of("/usr/lib/ocf/resource.d/heartbeat");

  private static Optional<AgentInterface> readMetadata(String xml) {
    return AgentMetadata.queryAgent("/bin/sh", List.of("-c", "printf %s \"$0\"", xml));
  }

  @Test
  void aParameterIsRequiredUnlessItHasADefaultOrIsDeprecated() {
    String xml =
        """
        <?xml version="1.0"?>
        <!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd">
        <resource-agent name="thing"><parameters>
        <parameter name="a" required="1"><content type="string" default=""/></parameter>
        <parameter name="b" required="1"><content type="string" default="x"/></parameter>
        <parameter name="c" required="1"><deprecated/></parameter>
        <parameter name="d"/>
        </parameters><actions><action name="start"/></actions></resource-agent>
        """;

    assertEquals(
        List.of(
            new Parameter("a", true),
            new Parameter("b", false),
            new Parameter("c", false),
            new Parameter("d", false)),
        readMetadata(xml).orElseThrow().parameters());
    assertEquals(List.of("start"), readMetadata(xml).orElseThrow().actions());
    assertEquals(Map.of("b", "x"), readMetadata(xml).orElseThrow().defaults());
  }

  @Test
  void eachActionHasItsLongestTimeoutInAnyUnit() {
    String xml =
        """
        <actions>
        <action name="start" timeout="2min"/><action name="stop" timeout="90"/>
        <action name="monitor" timeout="30s"/><action name="monitor" timeout="1500ms"/>
        <action name="promote" timeout="999999999h"/><action name="demote" timeout="soon"/>
        <action name="notify" timeout="0"/>
        </actions>
        """;

    assertEquals(
        Map.of(
            "start", Duration.ofMinutes(2),
            "stop", Duration.ofSeconds(90),
            "monitor", Duration.ofSeconds(30),
            "promote", Duration.ofHours(24)),
        readMetadata(xml).orElseThrow().timeouts());
  }

  @Test
  void malformedOrMissingMetadataYieldsEmpty() {
    assertEquals(Optional.empty(), readMetadata("<parameters><parameter name=\"a\">"));
    assertEquals(Optional.empty(), AgentMetadata.queryAgent("/nonexistent", List.of()));
  }

  @Test
  void theInstalledAgentsDeclareEveryParameterOfTheAdapter() {
    assumeTrue(Files.isDirectory(AGENTS), "resource-agents is not installed");

    for (AgentAdapter adapter : AgentAdapter.all()) {
      List<String> declared =
          AgentMetadata.queryAgent(AGENTS + "/" + adapter.type(), List.of("meta-data"))
              .orElseThrow()
              .parameterNames();

      assertTrue(declared.containsAll(adapter.parameters()), adapter + ": " + declared);
    }
  }
}
