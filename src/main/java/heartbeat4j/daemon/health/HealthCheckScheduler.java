package heartbeat4j.daemon.health;

import heartbeat4j.config.model.HealthConfig;
import heartbeat4j.config.model.Probe;
import heartbeat4j.linux.process.OperatorCommands;
import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.status.HelperStatus;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/**
 * Runs the health checks of ha.cf, with one {@link HealthCheckLoop} for each probe however many
 * checks share it. Used on the event loop's thread.
 */
public final class HealthCheckScheduler {
  /**
   * An interface's state is reported when it changes and again at this interval, so that its
   * consecutive results accumulate over time as those of other checks do.
   */
  static final Duration INTERFACE_CHECK_INTERVAL = Duration.ofSeconds(1);

  private final OperatorCommands commands;
  private final Function<Probe.Interface, HealthProbe> interfaces;
  private final HealthCheckLoop.Listener listener;
  // Bounded by ha.cf.
  private final Map<Probe, HealthCheckLoop> loops = new LinkedHashMap<>();
  private final AtomicReference<Map<String, String>> environment = new AtomicReference<>(Map.of());

  /**
   * Creates a scheduler without checks.
   *
   * @param interfaces creates the probe for an interface
   * @param listener called on threads that may block
   */
  HealthCheckScheduler(
      OperatorCommands commands,
      Function<Probe.Interface, HealthProbe> interfaces,
      HealthCheckLoop.Listener listener) {
    this.commands = commands;
    this.interfaces = interfaces;
    this.listener = listener;
  }

  /**
   * Replaces the set of checks; unchanged ones continue undisturbed.
   *
   * @param newEnvironment environment of the next scripts
   */
  void configure(List<HealthConfig.Watch> watches, Map<String, String> newEnvironment) {
    environment.set(Map.copyOf(newEnvironment));
    Map<Probe, List<CheckName>> wanted = new LinkedHashMap<>();
    for (HealthConfig.Watch watch : watches) {
      if (!(watch.probe() instanceof Probe.Replica)) {
        wanted.computeIfAbsent(watch.probe(), _ -> new ArrayList<>()).add(watch.check().name());
      }
    }
    for (Probe probe : List.copyOf(loops.keySet())) {
      if (!wanted.containsKey(probe)) {
        loops.remove(probe).stop();
      }
    }
    wanted.forEach((probe, names) -> {
      HealthCheckLoop loop = loops.get(probe);
      if (loop == null) {
        loops.put(probe, startLoop(probe, names));
      } else {
        loop.setCheckNames(names);
      }
    });
  }

  private HealthCheckLoop startLoop(Probe probe, List<CheckName> names) {
    return switch (probe) {
      case Probe.Script script ->
          startLoop(
              HealthProbe.forScript(commands, script, environment::get), script.interval(), names);
      case Probe.Program program ->
          startLoop(HealthProbe.forProcessCount(program), program.interval(), names);
      case Probe.File file -> startLoop(HealthProbe.forTrackedFile(file), file.interval(), names);
      case Probe.Replica _ ->
          throw new IllegalArgumentException("the replication reports " + probe);
      case Probe.Interface nic -> startLoop(interfaces.apply(nic), INTERFACE_CHECK_INTERVAL, names);
    };
  }

  private HealthCheckLoop startLoop(
      HealthProbe healthProbe, Duration interval, List<CheckName> names) {
    return new HealthCheckLoop(healthProbe, interval, names, listener);
  }

  /** Checks an interface immediately, because its state has changed. */
  void onInterfaceChanged(String name) {
    HealthCheckLoop loop = loops.get(new Probe.Interface(name));
    if (loop != null) {
      loop.triggerNextRun();
    }
  }

  /** Reports the last results again. */
  void reportLastResults() {
    loops.values().forEach(HealthCheckLoop::reportLastResult);
  }

  /** The time until the check's next run; empty while it is running. */
  public OptionalLong millisUntilNextRun(CheckName name) {
    return loops.values().stream()
        .filter(loop -> loop.runsCheck(name))
        .findFirst()
        .map(HealthCheckLoop::millisUntilNextRun)
        .orElse(OptionalLong.empty());
  }

  /** One row for each check that could not run. */
  public List<StatusDocument.Helper> statusRows() {
    return loops.values().stream()
        .flatMap(loop -> loop.unknownResults().entrySet().stream())
        .map(it ->
            StatusDocument.Helper.failed(
                Code.CHECK_INCONCLUSIVE,
                "check " + it.getKey(),
                HelperStatus.INCONCLUSIVE,
                "it cannot run: " + it.getValue()))
        .toList();
  }

  /** Stops all checks and kills their scripts. */
  void stop() {
    configure(List.of(), Map.of());
  }
}
