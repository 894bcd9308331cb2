package heartbeat4j.daemon.config;

import heartbeat4j.config.model.AgentInterface;
import heartbeat4j.config.model.AgentInterface.Parameter;
import heartbeat4j.linux.ByteText;
import heartbeat4j.linux.HelperProcess;
import heartbeat4j.protocol.model.Durations;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/** Reads the metadata of an OCF resource agent or a fence agent, and has options validated. */
public final class AgentMetadata {
  /** An agent that takes longer is killed, and its parameters are not checked. */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** A number of seconds, or of the unit that follows it. */
  private static final Pattern TIME =
      Pattern.compile("(?i)\\s*(\\d{1,9})\\s*(|s|sec|ms|msec|m|min|h|hr)\\s*");

  /** A longer advertised timeout is reduced to this, the maximum of resource_timeout. */
  private static final Duration ADVERTISED_MAX = Duration.ofHours(24);

  /** Agents print their metadata from a here-document, which an old bash writes to TMPDIR. */
  private static final Map<String, String> ENVIRONMENT =
      Map.of("OCF_ROOT", "/usr/lib/ocf", "TMPDIR", "/run");

  private AgentMetadata() {}

  /** Runs the agent with these arguments; empty if it does not print valid metadata. */
  static Optional<AgentInterface> queryAgent(String agent, List<String> arguments) {
    List<String> command = new ArrayList<>(List.of(agent));
    command.addAll(arguments);
    try {
      HelperProcess.Result result =
          HelperProcess.of(ByteText.toCommand(command)).withEnvironment(ENVIRONMENT).run(TIMEOUT);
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
    Map<String, Duration> timeouts = new HashMap<>();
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
        parseTimeout(attribute(reader, "timeout"))
            .ifPresent(it -> timeouts.merge(actions.getLast(), it, Durations::longer));
        unfencing |=
            actions.getLast().equals("on") && attribute(reader, "automatic").matches("1|true");
      } else if (!parameters.isEmpty() && makesParameterOptional(reader)) {
        parameters.add(new Parameter(parameters.removeLast().name(), false));
        if (element.equals("content")) {
          defaults.put(parameters.getLast().name(), attribute(reader, "default"));
        }
      }
    }
    return new AgentInterface(parameters, actions, formerNames, defaults, unfencing, timeouts);
  }

  private static Optional<Duration> parseTimeout(String text) {
    Matcher parts = TIME.matcher(text);
    if (!parts.matches()) {
      return Optional.empty();
    }
    long number = Long.parseLong(parts.group(1));
    Duration time =
        switch (parts.group(2).toLowerCase(Locale.ROOT)) {
          case "ms", "msec" -> Duration.ofMillis(number);
          case "m", "min" -> Duration.ofMinutes(number);
          case "h", "hr" -> Duration.ofHours(number);
          default -> Duration.ofSeconds(number);
        };
    return Optional.of(Durations.shorter(time, ADVERTISED_MAX)).filter(Duration::isPositive);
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
