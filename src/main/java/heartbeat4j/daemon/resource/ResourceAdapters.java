package heartbeat4j.daemon.resource;

import heartbeat4j.config.host.SystemdUnits;
import heartbeat4j.config.model.AgentAdapter;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.linux.ByteText;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceKey;
import heartbeat4j.protocol.model.resource.ResourceStatus;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.StatusText;
import heartbeat4j.protocol.model.resource.Verb;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Builds the commands for resources that are OCF agents or systemd units. */
final class ResourceAdapters {
  private static final String OCF = "etc/ha.d/resource.d/OCF";
  private static final String SYSTEMD = "share/heartbeat/systemd-resource";

  /** A script and its arguments, without the action. */
  record Command(Path script, List<String> arguments) {
    List<String> argumentsWithVerb(Verb verb) {
      List<String> all = new ArrayList<>(arguments);
      all.add(verb.word());
      return all;
    }
  }

  private final Optional<Path> home;
  private final SystemdUnits units;

  /** The unit that each name has meant, because its file is missing during a reinstallation. */
  private final Map<String, String> knownUnits = new HashMap<>();

  /**
   * The resources that a script may be running without systemd. While that script is missing, an
   * inactive unit of the same name proves nothing.
   */
  private final Set<ResourceKey> runByScript = ConcurrentHashMap.newKeySet();

  /** Uses the scripts of one installation. */
  ResourceAdapters(Optional<Path> home, SystemdUnits units) {
    this.home = home;
    this.units = units;
  }

  /** For a resource that has no script in resource.d or init.d. */
  Optional<Command> agentOrUnitCommand(Resource resource, Verb verb) {
    Optional<AgentAdapter> agent = AgentAdapter.named(resource.script());
    if (agent.isPresent()) {
      return agent
          .get()
          .toOcfArguments(resource.arguments())
          .flatMap(it -> bundledCommand(OCF, it));
    }
    units.unitOf(resource).ifPresent(unit -> knownUnits.put(resource.text(), unit));
    Optional<String> unit =
        verb == Verb.START
            ? units.unitOf(resource)
            : Optional.ofNullable(knownUnits.get(resource.text()));
    return unit.map(
            it -> runByScript.contains(resource.key()) ? List.of("--if-active", it) : List.of(it))
        .flatMap(arguments -> bundledCommand(SYSTEMD, arguments));
  }

  /**
   * Learns from the result of a call whether a script runs the resource. On any thread.
   *
   * @param command before {@link #wrapInitScript}
   */
  void recordResult(Resource resource, Command command, Verb verb, ScriptResult result) {
    boolean byUnit = command.script().endsWith(SYSTEMD);
    ResourceStatus status =
        verb == Verb.STATUS ? ResourceStatus.of(resource, result) : ResourceStatus.UNKNOWN;
    if (status == ResourceStatus.STOPPED
        || (verb == Verb.STOP && result.succeeded())
        || result.output().contains(StatusText.CONFIRMED_BY_SYSTEMD)) {
      runByScript.remove(resource.key());
    } else if (!byUnit && (verb == Verb.START || status == ResourceStatus.RUNNING)) {
      runByScript.add(resource.key());
    }
  }

  /** An init script may redirect to its unit, whose order and results then need the adapter. */
  Command wrapInitScript(Command command) {
    if (!command.script().startsWith(DaemonContext.INIT_D) || !units.isSystemdRunning()) {
      return command;
    }
    List<String> arguments = new ArrayList<>(List.of("--init", ByteText.of(command.script())));
    arguments.addAll(command.arguments());
    return bundledCommand(SYSTEMD, arguments).orElse(command);
  }

  private Optional<Command> bundledCommand(String script, List<String> arguments) {
    return home.map(it -> new Command(it.resolve(script), arguments));
  }
}
