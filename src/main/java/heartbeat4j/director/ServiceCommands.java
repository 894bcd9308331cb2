package heartbeat4j.director;

import heartbeat4j.director.health.ServiceEvent;
import heartbeat4j.director.model.ServiceAddress;
import heartbeat4j.director.model.VirtualService;
import heartbeat4j.director.model.VirtualService.QuorumCommands;
import heartbeat4j.director.runtime.DirectorLog;
import heartbeat4j.director.runtime.ProgramRunner;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs the configured fallback, quorum and callback commands of virtual services. */
final class ServiceCommands implements AutoCloseable {
    /** A command that runs longer is killed. */
    private static final Duration COMMAND_MAX = Duration.ofMinutes(1);

    /** How long shutdown waits for each running command. */
    private static final Duration LEFT_MAX = Duration.ofSeconds(5);

    /** How long a fallback command waits for the previous one, which may stay in the foreground. */
    private static final Duration ORDER_MAX = Duration.ofSeconds(2);

    private final ProgramRunner programs;
    private final DirectorLog log;

    /** Services whose last fallback notification was "start". */
    private final Map<ServiceAddress, VirtualService> told = new HashMap<>();

    /** The last fallback command of each service: "stop" must not overtake "start". */
    private final Map<ServiceAddress, Thread> latest = new HashMap<>();

    private final List<Thread> running = new ArrayList<>();

    ServiceCommands(ProgramRunner programs, DirectorLog log) {
        this.programs = programs;
        this.log = log;
    }

    /** Runs the fallback and quorum commands of a service that went down or came up. */
    void tell(ServiceEvent news) {
        VirtualService service = news.service();
        if (news.worse()) {
            told.put(service.virtual(), service);
        } else {
            told.remove(service.virtual());
        }
        service.fallbackCommand().ifPresent(command -> tell(command, service, news.worse()));
        QuorumCommands commands = service.quorumCommands();
        (news.worse() ? commands.down() : commands.up()).ifPresent(c -> run(c, List.of()));
    }

    /**
     * Starts the fallback command of services that were never up, or got the command by a reload.
     * Their quorum was not lost, so {@code quorum_down} does not run.
     */
    void startFallbacks(List<VirtualService> down) {
        for (VirtualService service : down) {
            VirtualService before = told.get(service.virtual());
            if (service.fallbackCommand().isPresent()
                    && (before == null || before.fallbackCommand().isEmpty())) {
                told.put(service.virtual(), service);
                tell(service.fallbackCommand().get(), service, true);
            }
        }
    }

    private void tell(String command, VirtualService service, boolean start) {
        String virtual =
                switch (service.virtual()) {
                    case ServiceAddress.Address a -> a.endpoint().toString();
                    case ServiceAddress.Mark m -> "" + m.number();
                };
        String protocol =
                service.virtual() instanceof ServiceAddress.Address a ? a.protocol().word() : "fwm";
        List<String> arguments = List.of(start ? "start" : "stop", virtual, protocol);
        latest.values().removeIf(thread -> !thread.isAlive());
        Optional<Thread> previous = Optional.ofNullable(latest.get(service.virtual()));
        latest.put(service.virtual(), runAfter(previous, command, arguments));
    }

    /** Runs a command in the background. */
    void run(String command, List<String> arguments) {
        runAfter(Optional.empty(), command, arguments);
    }

    private Thread runAfter(Optional<Thread> previous, String command, List<String> arguments) {
        running.removeIf(thread -> !thread.isAlive());
        running.add(Thread.ofPlatform().daemon().start(() -> runNow(previous, command, arguments)));
        return running.getLast();
    }

    private void runNow(Optional<Thread> previous, String command, List<String> arguments) {
        try {
            if (previous.isPresent()) {
                var _ = previous.get().join(ORDER_MAX);
            }
            ProgramRunner.Ended ended = programs.run(command, arguments, COMMAND_MAX);
            if (!ended.succeeded()) {
                log.say(true, "command " + command + " failed: " + ended.words());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Runs the commands for daemon shutdown: fallback "stop" and, where set, {@code quorum_down}.
     *
     * @param up the services that have quorum
     */
    void end(List<VirtualService> up) {
        for (VirtualService service : told.values()) {
            service.fallbackCommand().ifPresent(command -> tell(command, service, false));
        }
        up.stream()
                .map(VirtualService::quorumCommands)
                .filter(QuorumCommands::atEnd)
                .flatMap(its -> its.down().stream())
                .forEach(command -> run(command, List.of()));
    }

    /** Waits for running commands, which would otherwise end with the daemon. */
    @Override
    public void close() {
        try {
            for (Thread command : running) {
                command.join(LEFT_MAX);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
