package heartbeat4j.daemon.control;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Handles control requests. The daemon's handler passes them to the event loop. */
public interface ControlHandler {
  /**
   * Handles an authorized request. Called on the client's thread.
   *
   * @param reply must be called once, from any thread; after {@link ControlLimits#responseTimeout}
   *     the client has already received a timeout error
   */
  void handle(ControlRequest request, Consumer<ControlAnswer> reply);

  /** As above, for a handler that needs to know who sent the request. */
  default void handle(ControlRequest request, SocketChannel client, Consumer<ControlAnswer> reply) {
    handle(request, reply);
  }

  /**
   * Runs a command on behalf of a client, on the client's thread. Empty if the client must run it
   * itself.
   *
   * @param endpoint handles requests with that client's permissions
   */
  default Optional<List<String>> runCommandInProcess(
      CommandInvocation invocation, SocketChannel client, DaemonEndpoint endpoint)
      throws IOException {
    return Optional.empty();
  }
}
