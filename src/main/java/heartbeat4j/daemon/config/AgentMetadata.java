package heartbeat4j.daemon.config;

import heartbeat4j.config.model.AgentInterface;
import heartbeat4j.config.model.AgentInterface.Parameter;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/** Reads the metadata of an OCF resource agent or a fence agent. */
final class AgentMetadata {
    /** An agent that takes longer is killed, and its parameters are not checked. */
    private static final Duration LIMIT = Duration.ofSeconds(10);

    private AgentMetadata() {}

    /** Runs the agent with these arguments; empty if it does not print valid metadata. */
    static Optional<AgentInterface> read(String agent, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(agent));
        command.addAll(arguments);
        try {
            Path output = Files.createTempFile("heartbeat-metadata", ".xml");
            try (InputStream xml = Files.newInputStream(output)) {
                return run(command, output) ? Optional.of(parse(xml)) : Optional.empty();
            } finally {
                Files.delete(output);
            }
        } catch (IOException | XMLStreamException _) {
            return Optional.empty();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    private static boolean run(List<String> command, Path output)
            throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .redirectInput(Path.of("/dev/null").toFile())
                        .redirectOutput(output.toFile())
                        .redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().put("OCF_ROOT", "/usr/lib/ocf");
        Process process = builder.start();
        try {
            return process.waitFor(LIMIT) && process.exitValue() == 0;
        } finally {
            process.destroyForcibly();
        }
    }

    private static AgentInterface parse(InputStream xml) throws XMLStreamException {
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        XMLStreamReader reader = factory.createXMLStreamReader(xml);
        List<Parameter> parameters = new ArrayList<>();
        List<String> actions = new ArrayList<>();
        while (reader.hasNext()) {
            if (reader.next() != XMLStreamReader.START_ELEMENT) {
                continue;
            }
            String element = reader.getLocalName();
            if (element.equals("parameter")) {
                boolean required = attribute(reader, "required").equals("1");
                parameters.add(new Parameter(attribute(reader, "name"), required));
            } else if (element.equals("action")) {
                actions.add(attribute(reader, "name"));
            } else if (!parameters.isEmpty() && waivesRequirement(reader)) {
                parameters.add(new Parameter(parameters.removeLast().name(), false));
            }
        }
        return new AgentInterface(parameters, actions);
    }

    private static boolean waivesRequirement(XMLStreamReader reader) {
        return reader.getLocalName().equals("deprecated")
                || (reader.getLocalName().equals("content")
                        && !attribute(reader, "default").isEmpty());
    }

    private static String attribute(XMLStreamReader reader, String name) {
        String value = reader.getAttributeValue(null, name);
        return value == null ? "" : value;
    }
}
