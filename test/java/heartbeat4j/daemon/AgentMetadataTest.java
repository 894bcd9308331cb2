package heartbeat4j.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import heartbeat4j.config.AgentAdapter;
import heartbeat4j.config.AgentParameter;

import org.junit.jupiter.api.Test;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

class AgentMetadataTest {
    private static final Path AGENTS = Path.of("/usr/lib/ocf/resource.d/heartbeat");

    private static List<AgentParameter> printed(String xml) {
        return AgentMetadata.read("/bin/sh", List.of("-c", "printf %s \"$0\"", xml));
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
                </parameters></resource-agent>
                """;

        assertEquals(
                List.of(
                        new AgentParameter("a", true),
                        new AgentParameter("b", false),
                        new AgentParameter("c", false),
                        new AgentParameter("d", false)),
                printed(xml));
    }

    @Test
    void brokenMetadataDeclaresNothing() {
        assertEquals(List.of(), printed("<parameters><parameter name=\"a\">"));
        assertEquals(List.of(), AgentMetadata.read("/nonexistent", List.of()));
    }

    @Test
    void theInstalledAgentsDeclareEveryParameterOfTheAdapter() {
        boolean gate = "true".equals(System.getenv("CI"));
        assumeTrue(gate || Files.isDirectory(AGENTS), "resource-agents is not installed");

        for (AgentAdapter adapter : AgentAdapter.all()) {
            List<String> declared =
                    AgentMetadata.read(AGENTS + "/" + adapter.type(), List.of("meta-data")).stream()
                            .map(AgentParameter::name)
                            .toList();

            assertTrue(declared.containsAll(adapter.parameters()), adapter + ": " + declared);
        }
    }
}
