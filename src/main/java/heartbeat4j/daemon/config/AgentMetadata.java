package heartbeat4j.daemon.config;

import heartbeat4j.config.model.AgentInterface;
import heartbeat4j.config.model.AgentInterface.Parameter;
import heartbeat4j.linux.ByteText;
import heartbeat4j.linux.HelperProcess;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/** Reads the metadata of an OCF resource agent or a fence agent, and has options validated. */
public final class AgentMetadata {
  /** An agent that takes longer is killed, and its parameters are not checked. */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private AgentMetadata() {}

  /** Runs the agent with these arguments; empty if it does not print valid metadata. */
  static Optional<AgentInterface> queryAgent(String agent, List<String> arguments) {
    List<String> command = new ArrayList<>(List.of(agent));
    command.addAll(arguments);
    try {
      HelperProcess.Result result =
          HelperProcess.of(ByteText.toCommand(command))
              .withEnvironment(Map.of("OCF_ROOT", "/usr/lib/ocf"))
              .run(TIMEOUT);
      return result.succeeded()
          ? Optional.of(parse(new ByteArrayInputStream(ByteText.toBytes(result.output()))))
          : Optional.empty();
    } catch (IOException | XMLStreamException _) {
      return Optional.empty();
    }
  }

  /** Parses what an agent has printed; empty if that is not valid metadata. */
  public static Optional<AgentInterface> readFile(Path output) {
    try (InputStream xml = Files.newInputStream(output)) {
      return Optional.of(parse(xml));
    } catch (IOException | XMLStreamException _) {
      return Optional.empty();
    }
  }

  /** Runs a fence agent with this input, and returns its output if it fails. */
  static Optional<String> runForFailureOutput(String agent, String input) {
    try {
      HelperProcess.Result result =
          HelperProcess.of(ByteText.toCommand(List.of(agent)))
              .withInput(ByteText.toBytes(input))
              .withErrorsInOutput()
              .run(TIMEOUT);
      return result.succeeded() ? Optional.empty() : Optional.of(result.output());
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private static AgentInterface parse(InputStream xml) throws XMLStreamException {
    XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
    factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
    XMLStreamReader reader = factory.createXMLStreamReader(xml);
    List<Parameter> parameters = new ArrayList<>();
    List<String> actions = new ArrayList<>();
    Map<String, String> formerNames = new HashMap<>();
    Map<String, String> defaults = new HashMap<>();
    boolean unfencing = false;
    while (reader.hasNext()) {
      if (reader.next() != XMLStreamReader.START_ELEMENT) {
        continue;
      }
      String element = reader.getLocalName();
      if (element.equals("parameter")) {
        boolean required = attribute(reader, "required").equals("1");
        parameters.add(new Parameter(attribute(reader, "name"), required));
        if (!attribute(reader, "obsoletes").isEmpty()) {
          formerNames.put(attribute(reader, "name"), attribute(reader, "obsoletes"));
        }
      } else if (element.equals("action")) {
        actions.add(attribute(reader, "name"));
        unfencing |=
            actions.getLast().equals("on") && attribute(reader, "automatic").matches("1|true");
      } else if (!parameters.isEmpty() && makesParameterOptional(reader)) {
        parameters.add(new Parameter(parameters.removeLast().name(), false));
        if (element.equals("content")) {
          defaults.put(parameters.getLast().name(), attribute(reader, "default"));
        }
      }
    }
    return new AgentInterface(parameters, actions, formerNames, defaults, unfencing);
  }

  private static boolean makesParameterOptional(XMLStreamReader reader) {
    return reader.getLocalName().equals("deprecated")
        || (reader.getLocalName().equals("content") && !attribute(reader, "default").isEmpty());
  }

  private static String attribute(XMLStreamReader reader, String name) {
    String value = reader.getAttributeValue(null, name);
    return value == null ? "" : value;
  }
}
