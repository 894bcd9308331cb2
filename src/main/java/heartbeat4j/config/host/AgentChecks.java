package heartbeat4j.config.host;

import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.model.AgentAdapter;
import heartbeat4j.config.model.AgentInterface;
import heartbeat4j.config.model.AgentTimeouts;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.HostFacts;
import heartbeat4j.config.model.HostFacts.FileKind;
import heartbeat4j.config.model.OcfAgent;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Examines OCF agents: whether they are installed, their parameters and their timeouts. */
public final class AgentChecks {
  private static final String PROVIDERS = "/usr/lib/ocf/resource.d";
  private static final String DEFAULT_PROVIDER = PROVIDERS + "/heartbeat";
  private static final String PACKAGE =
      "the package resource-agents (on Ubuntu, resource-agents-base and -extra)";

  /** Matches parameter names in a parameter file as the script OCF does. */
  private static final Pattern ASSIGNMENT =
      Pattern.compile(
          "^[ \\t]*(?:export[ \\t]+)?(?:OCF_RESKEY_)?([A-Za-z_]\\w*)=", Pattern.MULTILINE);

  /** Environment variables, and the parameters that the OCF shell library reads. */
  private static final Pattern UNDECLARED =
      Pattern.compile("[A-Z0-9_]+|CRM_meta_.*|trace_(ra|file|dir)");

  /** In dpkg's status file. That version lists protocols by number. */
  private static final Pattern IPTABLES_1_8_9 =
      Pattern.compile("(?m)^Package: iptables\n(?:.+\n){0,10}Version: 1\\.8\\.9\\b");

  /** How portblock searches for its rule in the versions that accept only a protocol's name. */
  private static final String RULE_BY_PROTOCOL_NAME = "^DROP${w}${1}${w}";

  private final HostFacts host;

  public AgentChecks(HostFacts host) {
    this.host = host;
  }

  /** What is missing for a Heartbeat script name that maps to an OCF agent. */
  List<String> findMissingPrerequisites(Resource resource, AgentAdapter adapter) {
    List<String> findings = new ArrayList<>();
    if (adapter.toOcfArguments(resource.arguments()).isEmpty()) {
      findings.add(
          "%s has a wrong number of arguments; write %s"
              .formatted(ConfigText.quoted(resource.text()), adapter.usage()));
    }
    String agent = DEFAULT_PROVIDER + "/" + adapter.type();
    if (host.fileKind(agent) != FileKind.EXECUTABLE) {
      findings.add(
          describeIfNotExecutable(resource, List.of(agent))
              .orElse(
                  "%s needs the OCF agent %s; install %s"
                      .formatted(adapter.type(), agent, PACKAGE)));
    }
    return findings;
  }

  /** What is missing for {@code OCF::[provider::]type::instance}. */
  Optional<String> findMissingPrerequisites(Resource resource) {
    String quotedResource = ConfigText.quoted(resource.text());
    Optional<String> file = parameterFile(resource);
    if (file.isEmpty()) {
      return Optional.of(quotedResource + ": write OCF::[PROVIDER::]TYPE::INSTANCE");
    }
    if (findAgent(OcfAgent.of(resource).orElseThrow()).isEmpty()) {
      return Optional.of(
          describeIfNotExecutable(resource, candidates(OcfAgent.of(resource).orElseThrow()))
              .orElse(
                  "%s: there is no such agent below %s; install %s, or correct the name"
                      .formatted(quotedResource, PROVIDERS, PACKAGE)));
    }
    return file.filter(path -> host.fileKind(path) == FileKind.MISSING)
        .map(path ->
            "%s: create %s with lines NAME=value"
                .formatted(quotedResource, ConfigText.printable(path)));
  }

  private Optional<String> describeIfNotExecutable(Resource resource, List<String> candidates) {
    return candidates.stream()
        .filter(agent -> host.fileKind(agent) == FileKind.PLAIN)
        .findFirst()
        .map(ConfigText::printable)
        .map(agent ->
            "%s: the agent %s is not executable; run: chmod +x %s"
                .formatted(ConfigText.quoted(resource.text()), agent, agent));
  }

  /** Empty for any other form than {@code OCF::[provider::]type::instance}. */
  Optional<String> parameterFile(Resource resource) {
    List<String> arguments = resource.arguments();
    if (!resource.script().equals("OCF") || arguments.size() < 2 || arguments.size() > 3) {
      return Optional.empty();
    }
    String type = arguments.get(arguments.size() - 2);
    return Optional.of(
        "%s/conf/OCF/%s/%s".formatted(host.configDirectory(), type, arguments.getLast()));
  }

  /** Checks the parameter file of an OCF resource whose agent and file both exist. */
  public void checkParameters(Place place, Resource resource) {
    String file = parameterFile(resource).orElseThrow();
    findAgent(OcfAgent.of(resource).orElseThrow())
        .ifPresent(agent ->
            host.readText(file).ifPresent(text -> checkParameters(place, agent, file, text)));
  }

  /** Warns if the resource is a portblock that does not work with the installed iptables. */
  public void checkPortblock(Place place, Resource resource) {
    if (resource.text().matches("(OCF::(heartbeat::)?)?portblock::.*")
        && host.readText(DEFAULT_PROVIDER + "/portblock").orElse("").contains(RULE_BY_PROTOCOL_NAME)
        && IPTABLES_1_8_9.matcher(host.readText("/var/lib/dpkg/status").orElse("")).find()) {
      place.warn(
          "this portblock cannot find its own rule with iptables 1.8.9, so the port"
              + " stays blocked; update resource-agents or iptables");
    }
  }

  /** The timeouts of the agents that these groups run. */
  public AgentTimeouts queryTimeouts(List<Group> groups) {
    Map<OcfAgent, Map<String, Duration>> byAgent = new HashMap<>();
    groups.stream()
        .flatMap(group -> group.resources().stream())
        .filter(it -> it.script().equals("OCF") || host.resourceScriptPath(it.script()).isEmpty())
        .flatMap(it -> OcfAgent.of(it).stream())
        .forEach(agent -> queryTimeouts(agent).ifPresent(it -> byAgent.put(agent, it)));
    return new AgentTimeouts(byAgent);
  }

  /** Absent if the agent is not installed, and an empty map if it has no valid metadata. */
  public Optional<Map<String, Duration>> queryTimeouts(OcfAgent agent) {
    return findAgent(agent)
        .map(path ->
            host.queryAgentMetadata(path, List.of("meta-data"))
                .map(AgentInterface::timeouts)
                .orElse(Map.of()));
  }

  private Optional<String> findAgent(OcfAgent name) {
    return candidates(name).stream()
        .filter(agent -> host.fileKind(agent) == FileKind.EXECUTABLE)
        .findFirst();
  }

  private List<String> candidates(OcfAgent name) {
    return name.provider()
        .map(provider -> Stream.of(PROVIDERS + "/" + provider))
        .orElseGet(
            () -> Stream.concat(Stream.of(DEFAULT_PROVIDER), host.filesIn(PROVIDERS).stream()))
        .map(provider -> provider + "/" + name.type())
        .toList();
  }

  private void checkParameters(Place place, String agent, String file, String text) {
    Optional<AgentInterface> metadata = host.queryAgentMetadata(agent, List.of("meta-data"));
    if (metadata.isEmpty()) {
      return;
    }
    List<String> known = metadata.get().parameterNames();
    List<String> assigned = ASSIGNMENT.matcher(text).results().map(it -> it.group(1)).toList();
    for (String name : assigned) {
      if (!known.contains(name) && !UNDECLARED.matcher(name).matches()) {
        place.warn(
            "%s: the agent has no parameter %s%s",
            ConfigText.printable(file),
            ConfigText.quoted(name),
            ConfigText.didYouMean(name, known));
      }
    }
    for (AgentInterface.Parameter parameter : metadata.get().parameters()) {
      if (parameter.required() && !assigned.contains(parameter.name())) {
        place.warn(
            "%s: the agent requires the parameter %s; add a line %s=value",
            ConfigText.printable(file),
            ConfigText.quoted(parameter.name()),
            ConfigText.printable(parameter.name()));
      }
    }
  }
}
