package heartbeat4j.tools.agent;

import heartbeat4j.config.host.BootServices;
import heartbeat4j.config.host.Prerequisites;
import heartbeat4j.config.host.SystemdUnits;
import heartbeat4j.config.model.AgentAdapter;
import heartbeat4j.config.model.DatabaseResource;
import heartbeat4j.config.model.HostFacts;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.linux.database.setup.PostgresqlSetup;
import heartbeat4j.linux.process.ScriptEnvironment;
import heartbeat4j.protocol.model.ShellWords;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceStatus;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.tools.agent.Systemctl.Unit;
import heartbeat4j.tools.remote.NodeException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds out whether a resource runs or starts at boot without the cluster, and how to end that. */
record ServiceInspector(RuntimePaths paths, HostFacts host, Systemctl systemctl) {
  /** A script may also inherit the action from a library, or pass it to another program. */
  private static final Pattern STATUS_ACTION =
      Pattern.compile("\\bstatus\\b|init-d-script|\\$\\{?[@*]|^(?!#!)");

  HostInspection.Service inspect(Resource resource) {
    Prerequisites prerequisites = new Prerequisites(host);
    if (prerequisites.isBuiltInLoadBalancer(resource)) {
      return new HostInspection.Service(
          true, false, false, "", Optional.of("it is part of the daemon"));
    }
    if (DatabaseResource.of(resource).isPresent()) {
      return inspectDatabase(DatabaseResource.of(resource).get().instance());
    }
    Optional<String> path = prerequisites.scriptPath(resource);
    List<String> script = scriptCommand(resource, path);
    Optional<Unit> unit = unitOf(resource, path);
    boolean hasStatus =
        isRedirected(resource, unit)
            || host.readResourceScript(resource.script())
                .map(it -> STATUS_ACTION.matcher(it).find())
                .orElse(true);
    List<Unit> starters = unit.map(it -> withRelated(it, "TriggeredBy")).orElse(List.of());
    List<String> enabled = names(starters.stream(), Unit::isEnabled);
    List<String> active =
        names(
            Stream.concat(
                starters.stream(),
                unit.stream().flatMap(it -> withRelated(it, "Triggers", "ConsistsOf").stream())),
            Unit::isActive);
    boolean scriptRuns =
        active.isEmpty() && !script.isEmpty() && hasStatus && reportsRunning(resource, script);
    List<String> commands = systemctlCommands(enabled, active);
    if (scriptRuns) {
      commands.add(ShellWords.join(script) + " stop");
    }
    Optional<String> bootWarning =
        enabled.isEmpty() && (path.isPresent() || unit.isPresent())
            ? new BootServices(host).bootStartWarning(resource.script())
            : Optional.empty();
    Optional<String> disable = bootWarning.flatMap(_ -> disableInitScript(resource, path, unit));
    disable.ifPresent(commands::addFirst);
    List<String> explanations = new ArrayList<>();
    bootWarning.filter(_ -> disable.isEmpty()).ifPresent(explanations::add);
    if (scriptRuns) {
      explanations.add("its status action must exit with 3 once it is stopped");
    }
    return new HostInspection.Service(
        !script.isEmpty() || new SystemdUnits(host).unitOf(resource).isPresent(),
        scriptRuns || !active.isEmpty(),
        !enabled.isEmpty() || bootWarning.isPresent(),
        formatRemedy(explanations, commands),
        unmonitorableReason(hasStatus, unit));
  }

  /** Only a primary is a running copy of the resource; a replica may run on every node. */
  private static HostInspection.Service inspectDatabase(String instance) {
    boolean runsAsPrimary;
    try {
      PostgresqlSetup.Facts facts = PostgresqlSetup.of(instance).facts();
      runsAsPrimary = facts.running() && facts.data() == DatabaseState.Data.PRIMARY;
    } catch (IOException e) {
      throw new NodeException(String.valueOf(e.getMessage()));
    }
    String remedy = "run there: " + LocalNodePostgresql.resolve(instance).command("stop");
    return new HostInspection.Service(true, runsAsPrimary, false, remedy, Optional.empty());
  }

  /** The script and its arguments, without the action; empty for a systemd unit. */
  private static List<String> scriptCommand(Resource resource, Optional<String> path) {
    String script = path.orElse(HostProgram.home().resolve("etc/ha.d/resource.d/OCF").toString());
    Optional<List<String>> arguments =
        path.isPresent()
            ? Optional.of(resource.arguments())
            : AgentAdapter.named(resource.script())
                .flatMap(it -> it.toOcfArguments(resource.arguments()));
    return arguments
        .map(it -> Stream.concat(Stream.of(script), it.stream()).toList())
        .orElse(List.of());
  }

  /** A script usually controls the same service as the unit of its name. */
  private Optional<Unit> unitOf(Resource resource, Optional<String> path) {
    Optional<String> name =
        path.isPresent() && resource.arguments().isEmpty()
            ? Optional.of(resource.script().replaceFirst("\\.sh$", "") + ".service")
            : new SystemdUnits(host).unitOf(resource);
    return name.map(systemctl::show).filter(Unit::isLoaded);
  }

  /** Under systemd, Debian's init functions pass every action to systemctl. */
  private boolean isRedirected(Resource resource, Optional<Unit> unit) {
    return unit.isPresent()
        && host.readResourceScript(resource.script())
            .filter(it -> it.contains("/lsb/init-functions"))
            .isPresent();
  }

  private List<Unit> withRelated(Unit unit, String... properties) {
    return Stream.concat(
            Stream.of(properties).flatMap(it -> unit.related(it).stream()).map(systemctl::show),
            Stream.of(unit))
        .toList();
  }

  private static List<String> names(Stream<Unit> units, Predicate<Unit> condition) {
    return units.filter(condition).map(Unit::name).distinct().toList();
  }

  private boolean reportsRunning(Resource resource, List<String> script) {
    ScriptEnvironment environment =
        ScriptEnvironment.outsideDaemon(host.nodeName(), paths.configuration(), paths.state());
    List<String> command = Stream.concat(script.stream(), Stream.of("status")).toList();
    return ResourceStatus.of(resource, HostProgram.query(environment.forResources(), command))
        == ResourceStatus.RUNNING;
  }

  private static List<String> systemctlCommands(List<String> enabled, List<String> active) {
    List<String> commands = new ArrayList<>();
    if (!enabled.isEmpty()) {
      commands.add("systemctl disable --now " + ShellWords.join(enabled));
    }
    List<String> remaining = active.stream().filter(it -> !enabled.contains(it)).toList();
    if (!remaining.isEmpty()) {
      commands.add("systemctl stop " + ShellWords.join(remaining));
    }
    return commands;
  }

  /** Empty if a unit starts the service at boot, rather than a runlevel link. */
  private static Optional<String> disableInitScript(
      Resource resource, Optional<String> path, Optional<Unit> unit) {
    String name = ShellWords.join(List.of(resource.script()));
    return path.filter(_ -> unit.map(Unit::isGenerated).orElse(true))
        .map(_ ->
            unit.isPresent() ? "systemctl disable " + name : "update-rc.d " + name + " disable");
  }

  private static String formatRemedy(List<String> explanations, List<String> commands) {
    Optional<String> run =
        commands.isEmpty()
            ? Optional.empty()
            : Optional.of("run there: " + String.join(" && ", commands));
    return Stream.concat(explanations.stream(), run.stream()).collect(Collectors.joining("; "));
  }

  private static Optional<String> unmonitorableReason(boolean hasStatus, Optional<Unit> unit) {
    return hasStatus
        ? unit.filter(Unit::runsOnce).map(_ -> "its unit runs once and is never active")
        : Optional.of("its script has no status action");
  }
}
