package heartbeat4j.cli;

import heartbeat4j.cli.admin.ProgressReporter;
import heartbeat4j.cli.admin.WaitGoals;
import heartbeat4j.cli.common.ExitCode;
import heartbeat4j.cli.common.Getopt;
import heartbeat4j.cli.common.RequestSender;
import heartbeat4j.control.ControlClient;
import heartbeat4j.control.ControlRequest;
import heartbeat4j.control.DaemonEndpoint;
import heartbeat4j.control.ResourceScope;
import heartbeat4j.control.RuntimePaths;
import heartbeat4j.control.status.StatusDocument;

import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The implementation that {@code hb_standby} and {@code hb_takeover} share. Texts are Heartbeat's;
 * but where its scripts only send, these wait for the daemon's yes or no and say the reason.
 *
 * @param program as it was called, for the usage text
 */
record HandOverCommand(String program, DaemonEndpoint daemon, PrintStream out, PrintStream err) {
    static final String SCOPES = "[all|foreign|local|failback]";
    static final String WAIT = "--wait";

    /** As this process was called, for the daemon of this machine. */
    static HandOverCommand called(String usually) {
        return new HandOverCommand(
                System.getProperty("heartbeat.command", usually),
                ControlClient.at(RuntimePaths.of(System.getenv()).controlSocket()),
                System.out,
                System.err);
    }

    /** Whether only help is wanted, which is then given. */
    boolean helped(List<String> arguments) {
        boolean asked = Getopt.asksForHelp(arguments);
        if (asked) {
            out.print(CommandSpecs.help(CommandSpecs.handOver(program.replaceAll(".*/", ""))));
        }
        return asked;
    }

    /** The scope the arguments name; empty when they are wrong, which is then said. */
    Optional<ResourceScope> scope(List<String> given) {
        List<String> arguments = given.stream().filter(it -> !it.equals(WAIT)).toList();
        if (arguments.size() > 1) {
            out.println(program + ": too many arguments");
            usage();
            return Optional.empty();
        }
        String word = arguments.isEmpty() ? "all" : arguments.getFirst();
        Optional<ResourceScope> scope = ResourceScope.parse(word);
        if (scope.isEmpty()) {
            out.println(program + ": wrong resources(" + word + ").");
            usage();
        }
        return scope;
    }

    private void usage() {
        out.println("usage:");
        err.println(program + " " + SCOPES);
    }

    ExitCode ask(ControlRequest request) {
        return RequestSender.give(daemon, request, this::complain);
    }

    private void complain(String why) {
        err.println(program + ": " + why);
    }

    /** Runs the command; with {@code --wait} until the groups have come here, or have left. */
    ExitCode run(
            List<String> arguments,
            ResourceScope scope,
            boolean takes,
            Supplier<ExitCode> command) {
        return arguments.contains(WAIT)
                ? new ProgressReporter(daemon, out::println, this::complain)
                        .run(command, it -> goal(it, scope, takes), ProgressReporter.TIMEOUT)
                : command.get();
    }

    private static WaitGoals.Goal goal(StatusDocument before, ResourceScope scope, boolean takes) {
        String self = before.self();
        Predicate<StatusDocument.GroupView> inScope =
                group ->
                        switch (scope) {
                            case ALL -> true;
                            case LOCAL -> group.preferred().equals(self);
                            case FOREIGN -> !group.preferred().equals(self);
                            case FAILBACK -> group.preferred().equals(self) == takes;
                        };
        return WaitGoals.runOn(
                WaitGoals.where(
                        before, inScope.and(it -> takes || before.owners(it).contains(self))),
                owner -> owner.equals(self) == takes);
    }
}
