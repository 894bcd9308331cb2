package heartbeat4j.cli.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** What the operator is told when ssh, sudo or the remote command fails. */
class ProcessTransportTest {
    private static Session open(String script) {
        return ProcessTransport.open("bob", List.of("sh", "-c", script));
    }

    @ParameterizedTest
    @CsvSource({
        "255, No route to host, No route to host",
        "2, Unmatched argument, older than 4.2.0",
        "127, ha is not installed, 4.2.0 or later",
        "1, sudo: a password is required, NOPASSWD"
    })
    void failedLoginNamesNodeAndCause(int exit, String error, String expected) {
        String message =
                assertThrows(
                                NodeException.class,
                                () -> open("echo " + error + " >&2; exit " + exit))
                        .getMessage();

        assertTrue(message.startsWith("bob: ") && message.contains(expected), message);
    }

    @ParameterizedTest
    @CsvSource({
        "No route to host, UNREACHABLE",
        "Connection timed out, UNREACHABLE",
        "Connection refused, REFUSED",
        "Permission denied, REFUSED",
        "Unable to negotiate, REFUSED"
    })
    void onlyAHostThatDoesNotAnswerIsUnreachable(String error, NodeException.Kind kind) {
        assertEquals(
                kind,
                assertThrows(NodeException.class, () -> open("echo " + error + " >&2; exit 255"))
                        .kind());
    }

    @Test
    void bannerIsSkippedAndATruncatedReplyIsALostConnection() {
        try (Session session =
                open(
                        "echo Welcome; echo '"
                                + ProcessTransport.GREETING
                                + "'; read call; printf '{\"res'")) {
            HaCommands commands = session.service(HaCommands.class);

            assertEquals(
                    NodeException.Kind.UNREACHABLE,
                    assertThrows(NodeException.class, () -> commands.run(List.of())).kind());
        }
    }

    @Test
    void silentPeerEndsTheWaitAlthoughTheConnectionStaysOpen() throws IOException {
        Process silent = new ProcessBuilder("cat").start();
        try (LineChannel channel =
                new LineChannel(silent.getInputStream(), silent.getOutputStream())) {
            assertEquals(Optional.empty(), channel.receiveWithin(Duration.ofMillis(1)));
        }
    }
}
