package heartbeat4j.config.hacf;

import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.DatabaseResource;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.HealthConfig;
import heartbeat4j.config.model.MediumConfig;
import heartbeat4j.config.model.Probe;
import heartbeat4j.config.model.ReplicatedDatabase;
import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.policy.ResourceTimeout;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.Verb;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** Combines the {@code replication} lines with the databases of haresources. */
public final class ReplicationParser {
  private static final String DIRECTIVE = "replication";
  private static final Duration TIMEOUT_MIN = Duration.ofSeconds(1);
  private static final Duration TIMEOUT_MAX = Duration.ofHours(1);

  /** A start may replay much of the log, and a stop writes a checkpoint. */
  private static final Duration START_LIMIT = Duration.ofMinutes(30);

  private static final Duration STOP_LIMIT = Duration.ofMinutes(10);

  private record Options(
      boolean alone,
      Optional<Duration> timeout,
      boolean rewind,
      Optional<String> interfaceName,
      List<String> readOnly) {
    static final Options DEFAULT =
        new Options(true, Optional.empty(), true, Optional.empty(), List.of());
  }

  private record Line(Place place, String name, Options options) {}

  /** A valid database resource, and its line in haresources. */
  private record Listed(Place place, Group group, Resource resource, DatabaseResource database) {}

  private final ConfigDraft draft;
  private final List<Line> lines = new ArrayList<>();
  private final List<Listed> listed = new ArrayList<>();

  ReplicationParser(ConfigDraft draft) {
    this.draft = draft;
  }

  void parseLine(Place place, String rest) {
    DirectiveOptions options =
        DirectiveOptions.parse(
            place, DIRECTIVE, rest, List.of("alone", "timeout", "rewind", "interface", "readonly"));
    Options values =
        new Options(
            !options.has("alone") || options.parseFlag("alone"),
            options.parseDuration("timeout", TIMEOUT_MIN, TIMEOUT_MAX),
            !options.has("rewind") || options.parseFlag("rewind"),
            Optional.of(options.valueOrDefault("interface", "")).filter(it -> !it.isEmpty()),
            options.nodeNames("readonly"));
    if (!options.isValid()) {
      return;
    }
    if (options.operands().size() == 1) {
      lines.add(new Line(place, options.operands().getFirst(), values));
    } else {
      options.error("expected one database; write for example \"replication primary alone=no\"");
    }
  }

  /** Adds a valid database resource of haresources. */
  public void addDatabase(Place place, Group group, Resource resource) {
    listed.add(new Listed(place, group, resource, DatabaseResource.of(resource).orElseThrow()));
  }

  /** The members that may run the group, in ha.cf order. */
  public List<NodeName> dataNodesOf(Group group) {
    return draft.nodes.stream()
        .filter(node -> !draft.witnesses.contains(node))
        .filter(node -> group.order().size() == 1 || group.order().contains(node))
        .toList();
  }

  /** Returns the databases in the order of haresources. */
  public List<ReplicatedDatabase> resolve(HealthTargets targets, List<Monitor> monitors) {
    Map<Listed, Line> found = new LinkedHashMap<>();
    for (Line line : lines) {
      targets.resolveOrReport(line.place(), line.name()).ifPresent(it -> assign(line, it, found));
    }
    List<ReplicatedDatabase> databases = new ArrayList<>();
    for (Listed it : listed) {
      databases.add(createDatabase(it, Optional.ofNullable(found.get(it))));
      if (Monitor.ruleFor(it.group().name(), it.resource(), monitors).isEmpty()) {
        it.place()
            .warn(
                "%s has no monitor, so a crashed server is not restarted; add \"monitor %s\" to"
                    + " ha.cf",
                ConfigText.quoted(it.resource().text()),
                listed.size() == 1 ? DatabaseResource.SCRIPT : it.resource().text());
      }
    }
    return databases;
  }

  private void assign(Line line, HealthTargets.Target target, Map<Listed, Line> found) {
    List<Listed> named =
        listed.stream()
            .filter(it -> it.group().equals(target.group()))
            .filter(it -> target.resource().map(it.resource()::equals).orElse(true))
            .toList();
    String subject = DIRECTIVE + " " + ConfigText.printable(line.name());
    if (named.isEmpty()) {
      line.place()
          .error(
              "%s: this is not a replicated database; name a resource such as"
                  + " primary::postgresql::15/main, or remove this line",
              subject);
    }
    for (Listed database : named) {
      Line earlier = found.putIfAbsent(database, line);
      if (earlier != null) {
        line.place()
            .error("%s: occurs twice; put all options in line %d", subject, earlier.place().line());
      }
    }
  }

  private ReplicatedDatabase createDatabase(Listed it, Optional<Line> line) {
    Options options = line.map(Line::options).orElse(Options.DEFAULT);
    List<MediumConfig> links =
        draft.media.stream()
            .filter(medium -> medium.link().isPresent() && !(medium instanceof MediumConfig.Serial))
            .toList();
    String interfaceName =
        options
            .interfaceName()
            .or(() -> links.stream().findFirst().map(ReplicationParser::interfaceOf))
            .orElse("");
    if (interfaceName.isEmpty()) {
      it.place()
          .error(
              "%s: no link names a network interface; add \"replication %s interface=INTERFACE\""
                  + " to ha.cf",
              ConfigText.quoted(it.resource().text()), it.resource().text());
    } else if (options.interfaceName().isPresent()
        && draft.mayRunHere(it.group())
        && draft.hostFacts.networkInterface(interfaceName).isEmpty()) {
      line.orElseThrow()
          .place()
          .warn(
              "%s: there is no interface %s now; replicas cannot reach this node until it appears",
              DIRECTIVE, ConfigText.quoted(interfaceName));
    }
    Duration deadtime = draft.scalars.duration(Directive.DEADTIME).orElse(TIMEOUT_MIN);
    return new ReplicatedDatabase(
        it.database(),
        it.group().name(),
        dataNodesOf(it.group()),
        line.map(written -> readOnlyNodes(written, it.group())).orElse(List.of()),
        options.alone(),
        options.timeout().orElse(Durations.longer(deadtime, TIMEOUT_MIN)),
        options.rewind(),
        interfaceName,
        links.stream()
            .filter(link -> interfaceOf(link).equals(interfaceName))
            .limit(1)
            .anyMatch(link ->
                link instanceof MediumConfig.Ucast6 || link instanceof MediumConfig.Mcast6));
  }

  private List<NodeName> readOnlyNodes(Line line, Group group) {
    List<NodeName> dataNodes = dataNodesOf(group);
    List<String> names = line.options().readOnly();
    for (String name : names) {
      if (dataNodes.stream().noneMatch(it -> it.text().equals(name))) {
        line.place()
            .error(
                "%s: readonly names %s, which keeps no data; the data nodes are %s",
                DIRECTIVE,
                ConfigText.quoted(name),
                String.join(", ", dataNodes.stream().map(NodeName::text).toList()));
      }
    }
    List<NodeName> readOnly = dataNodes.stream().filter(it -> names.contains(it.text())).toList();
    if (!readOnly.isEmpty() && dataNodes.size() - readOnly.size() < 2) {
      line.place()
          .error(
              "%s: a failover needs two data nodes that are not read-only; name fewer in readonly",
              DIRECTIVE);
    }
    return readOnly;
  }

  private static String interfaceOf(MediumConfig medium) {
    return medium.link().orElseThrow().text();
  }

  /** Adds the required check of each database of which this node keeps data. */
  public HealthConfig withRequiredChecks(HealthConfig health) {
    HealthConfig extended = health;
    for (Listed it : listed) {
      CheckName name = it.database().checkName();
      draft.health.tracked.stream()
          .filter(line -> line.name().equals(name))
          .forEach(line ->
              line.place()
                  .error(
                      "%s is the check of a replicated database; choose another name",
                      ConfigText.quoted(name.text())));
      if (draft.mayRunHere(it.group())) {
        Check check =
            new Check(
                name, 1, 1, OptionalInt.empty(), List.of(it.group().name()), /* required= */ true);
        extended =
            extended.withNodeSpecificCheck(
                new HealthConfig.Watch(new Probe.Replica(it.database()), check));
      }
    }
    return extended;
  }

  /** Adds the longer default limits of the databases, where ha.cf sets none. */
  public List<ResourceTimeout> withDefaultLimits(List<ResourceTimeout> configured) {
    if (draft.isSet(Directive.SCRIPT_TIMEOUT)) {
      return configured;
    }
    List<ResourceTimeout> all = new ArrayList<>(configured);
    for (Listed database : listed) {
      Resource resource = database.resource();
      for (Verb verb : List.of(Verb.START, Verb.STOP)) {
        if (all.stream().noneMatch(it -> it.verb() == verb && it.resource().isSameAs(resource))) {
          all.add(
              new ResourceTimeout(resource, verb, verb == Verb.START ? START_LIMIT : STOP_LIMIT));
        }
      }
    }
    return all;
  }
}
