package heartbeat4j.tools;

import heartbeat4j.daemon.control.CommandInvocation;
import heartbeat4j.daemon.control.ControlAnswer;
import heartbeat4j.daemon.control.ControlHandler;
import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.daemon.control.ControlServer;
import heartbeat4j.daemon.control.DaemonEndpoint;
import heartbeat4j.daemon.control.OpenResult;
import heartbeat4j.daemon.control.clientapi.ClientConnection;
import heartbeat4j.daemon.control.clientapi.ClientCredentials;
import heartbeat4j.daemon.control.clientapi.InProcessCommands;
import heartbeat4j.daemon.control.status.StatusJson;
import heartbeat4j.protocol.model.status.StatusDocument;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** A control server that returns canned answers and records the requests. */
public final class FakeDaemon implements AutoCloseable {
  final List<ControlRequest> requests = new CopyOnWriteArrayList<>();
  private final ControlServer server;

  private FakeDaemon(Path socket, ControlHandler handler) {
    ControlHandler recording =
        new ControlHandler() {
          private final DaemonCommands commands = new DaemonCommands();

          @Override
          public void handle(ControlRequest request, Consumer<ControlAnswer> reply) {
            requests.add(request);
            handler.handle(request, reply);
          }

          @Override
          public Optional<List<String>> runCommandInProcess(
              CommandInvocation call, SocketChannel client, DaemonEndpoint daemon) {
            return commands.run(call, new Caller(daemon));
          }
        };
    server = open(socket, recording);
  }

  /** Opens a server that runs commands in-process only if the handler supports that. */
  static ControlServer open(Path socket, ControlHandler handler) {
    return switch (ControlServer.open(socket, handler, _ -> 0)) {
      case OpenResult.Ready<ControlServer>(ControlServer ready) -> ready;
      case OpenResult.Failed<ControlServer>(String reason) -> throw new AssertionError(reason);
    };
  }

  /** A caller with root's credentials whose sign-on to the client API is refused. */
  private record Caller(DaemonEndpoint endpoint) implements InProcessCommands.Daemon {
    @Override
    public ControlResult send(ControlRequest request) {
      return endpoint.send(request);
    }

    @Override
    public ClientConnection.SignOn signOn() {
      return new ClientConnection.SignOn.Refused("no time");
    }

    @Override
    public ClientCredentials caller() {
      return new ClientCredentials(1, 0, 0, "root", "root");
    }
  }

  public static FakeDaemon answering(Path socket, ControlAnswer answer) {
    return new FakeDaemon(socket, (_, reply) -> reply.accept(answer));
  }

  public static FakeDaemon showing(Path socket, StatusDocument document) {
    return answering(socket, ControlAnswer.Ok.of(StatusJson.write(document)));
  }

  static FakeDaemon hung(Path socket) {
    return new FakeDaemon(socket, (_, _) -> {});
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
