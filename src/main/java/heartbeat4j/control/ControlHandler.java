package heartbeat4j.control;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Where requests go: the daemon hands them to its event loop, which answers from its thread. */
public interface ControlHandler {
    /**
     * Takes a request that this client may make. Called on the client's thread.
     *
     * @param reply to be called once, now or later, from any thread; a later call than {@link
     *     ControlLimits#answer} finds that the client was told of an error
     */
    void handle(ControlRequest request, Consumer<ControlAnswer> reply);

    /**
     * Runs a command for a client; called on the client's thread. Empty when it has to run it
     * itself.
     *
     * @param asked answers with the rights of that client
     */
    default Optional<List<String>> run(
            CommandInvocation call, SocketChannel client, DaemonEndpoint asked) throws IOException {
        return Optional.empty();
    }
}
