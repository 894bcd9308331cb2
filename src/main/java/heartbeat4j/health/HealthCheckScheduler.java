package heartbeat4j.health;

import heartbeat4j.config.model.HealthConfig;
import heartbeat4j.config.model.Probe;
import heartbeat4j.core.CheckName;
import heartbeat4j.host.process.OperatorCommands;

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
    static final Duration REPEAT = Duration.ofSeconds(1);

    private final OperatorCommands commands;
    private final Function<Probe.Interface, HealthProbe> interfaces;
    private final HealthCheckLoop.Listener listener;
    // Bounded by ha.cf.
    private final Map<Probe, HealthCheckLoop> loops = new LinkedHashMap<>();
    private final AtomicReference<Map<String, String>> environment =
            new AtomicReference<>(Map.of());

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
     * @param changed environment of the next scripts
     */
    void configure(List<HealthConfig.Watch> watches, Map<String, String> changed) {
        environment.set(Map.copyOf(changed));
        Map<Probe, List<CheckName>> wanted = new LinkedHashMap<>();
        for (HealthConfig.Watch watch : watches) {
            wanted.computeIfAbsent(watch.probe(), _ -> new ArrayList<>()).add(watch.check().name());
        }
        for (Probe probe : List.copyOf(loops.keySet())) {
            if (!wanted.containsKey(probe)) {
                loops.remove(probe).end();
            }
        }
        wanted.forEach(
                (probe, names) -> {
                    HealthCheckLoop known = loops.get(probe);
                    if (known == null) {
                        loops.put(probe, begin(probe, names));
                    } else {
                        known.serve(names);
                    }
                });
    }

    private HealthCheckLoop begin(Probe probe, List<CheckName> names) {
        return switch (probe) {
            case Probe.Script script ->
                    begin(
                            HealthProbe.script(commands, script, environment::get),
                            script.interval(),
                            names);
            case Probe.Program program ->
                    begin(HealthProbe.program(program), program.interval(), names);
            case Probe.File file -> begin(HealthProbe.file(file), file.interval(), names);
            case Probe.Interface nic -> begin(interfaces.apply(nic), REPEAT, names);
        };
    }

    private HealthCheckLoop begin(
            HealthProbe healthProbe, Duration interval, List<CheckName> names) {
        return new HealthCheckLoop(healthProbe, interval, names, listener);
    }

    /** Checks an interface immediately, because its state has changed. */
    void changed(String name) {
        HealthCheckLoop loop = loops.get(new Probe.Interface(name));
        if (loop != null) {
            loop.trigger();
        }
    }

    /** Reports the last results again. */
    void repeat() {
        loops.values().forEach(HealthCheckLoop::repeat);
    }

    /** The time until the check's next run; empty while it is running. */
    public OptionalLong nextMillis(CheckName name) {
        return loops.values().stream()
                .filter(loop -> loop.serves(name))
                .findFirst()
                .map(HealthCheckLoop::nextMillis)
                .orElse(OptionalLong.empty());
    }

    /** Stops all checks and kills their scripts. */
    void end() {
        configure(List.of(), Map.of());
    }
}
