package heartbeat4j.cli.remote;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;

/** Carries a session over the standard input and output of ssh or sudo. */
final class ProcessTransport {
    /** The first line of {@code ha serve}, followed by its version. */
    static final String GREETING = "ha serve 1: ";

    /** Allows for a password prompt; then the login is abandoned. */
    private static final Duration LOGIN_MAX = Duration.ofMinutes(3);

    private static final Duration EXIT_MAX = Duration.ofSeconds(5);

    /** Only this much of the end of standard error is kept. */
    private static final int ERROR_CHARS_MAX = 2000;

    /** After any other error of ssh, even a refused connection, the host may be running. */
    private static final Pattern NO_ANSWER =
            Pattern.compile(
                    "(?i)no route to host|timed out|is unreachable|host is down"
                            + "|could not resolve|no response");

    private static final int USAGE_ERROR = 2;
    private static final int NOT_FOUND = 127;
    private static final int SSH_ERROR = 255;

    private final String node;
    private final Process process;
    private final LineChannel channel;
    private final AtomicReference<String> errors = new AtomicReference<>("");
    private final Thread errorReader;
    private boolean closed;

    private ProcessTransport(String node, Process process) {
        this.node = node;
        this.process = process;
        channel = new LineChannel(process.getInputStream(), process.getOutputStream());
        errorReader = Thread.ofPlatform().daemon().start(this::readErrors);
    }

    /** Runs the command, which must start {@code ha serve} on the node. */
    static Session open(String node, List<String> command) {
        ProcessTransport transport;
        try {
            transport = new ProcessTransport(node, new ProcessBuilder(command).start());
        } catch (IOException _) {
            throw new NodeException(
                    "%s: cannot run %s on this host; install it"
                            .formatted(node, command.getFirst()));
        }
        transport.awaitGreeting();
        return new Session(node, transport::exchange, transport::close);
    }

    /** Skips the output of login scripts. */
    private void awaitGreeting() {
        String line;
        do {
            line = channel.receiveWithin(LOGIN_MAX).orElseThrow(this::loginFailure);
        } while (!line.startsWith(GREETING));
        channel.startKeepalive();
    }

    private NodeException loginFailure() {
        int code = closeAndAwaitExit();
        String output = errorText();
        if (code == SSH_ERROR) {
            return new NodeException(
                    NO_ANSWER.matcher(output).find()
                            ? NodeException.Kind.UNREACHABLE
                            : NodeException.Kind.REFUSED,
                    "%s: cannot log in: %s; check that \"ssh %s\" works"
                            .formatted(node, output, node));
        }
        String cause =
                switch (code) {
                    case USAGE_ERROR ->
                            "its heartbeat4j is older than 4.2.0; update it, or work there by hand";
                    case NOT_FOUND ->
                            output
                                    + "; the node needs heartbeat4j 4.2.0 or later, and sudo"
                                    + " for a login other than root";
                    default ->
                            output.contains("sudo")
                                    ? output
                                            + "; allow this user to run \"ha serve\" with"
                                            + " sudo and NOPASSWD, or log in as root"
                                    : "ha did not start: " + output;
                };
        return new NodeException(node + ": " + cause);
    }

    private String exchange(String call) {
        if (closed) {
            throw connectionLost();
        }
        channel.send(call);
        return channel.receive().orElseThrow(this::connectionLost);
    }

    private NodeException connectionLost() {
        close();
        return new NodeException(
                NodeException.Kind.UNREACHABLE, node + ": connection lost: " + errorText());
    }

    private String errorText() {
        String text =
                errors.get().strip().replaceAll("[\\p{Cntrl} ]+", " ").replaceFirst("\\.$", "");
        return text.isEmpty() ? "no response" : text;
    }

    private void readErrors() {
        try (BufferedReader reader = process.errorReader(UTF_8)) {
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                String all = errors.get() + "\n" + line;
                errors.set(all.substring(Math.max(0, all.length() - ERROR_CHARS_MAX)));
            }
        } catch (IOException _) {
            // The process has been killed; its output so far is kept.
        }
    }

    private void close() {
        if (!closed) {
            closeAndAwaitExit();
        }
    }

    /** Waits, so that the node's lock is free when the command ends. Returns the exit code. */
    private int closeAndAwaitExit() {
        closed = true;
        channel.close();
        try {
            if (process.waitFor(EXIT_MAX)) {
                errorReader.join(EXIT_MAX);
                return process.exitValue();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        process.destroy();
        return SSH_ERROR;
    }
}
