package heartbeat4j.daemon.resource;

import heartbeat4j.config.host.SystemdUnits;
import heartbeat4j.config.model.AgentAdapter;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.linux.ByteText;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.Verb;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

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

  /** Uses the scripts of one installation. */
  ResourceAdapters(Optional<Path> home, SystemdUnits units) {
    this.home = home;
    this.units = units;
  }

  /** For a resource that has no script in resource.d or init.d. */
  Optional<Command> agentOrUnitCommand(Resource resource) {
    Optional<AgentAdapter> agent = AgentAdapter.named(resource.script());
    if (agent.isPresent()) {
      return agent
          .get()
          .toOcfArguments(resource.arguments())
          .flatMap(it -> bundledCommand(OCF, it));
    }
    return units.unitOf(resource).flatMap(unit -> bundledCommand(SYSTEMD, List.of(unit)));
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
