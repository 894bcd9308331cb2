package heartbeat4j.daemon;

import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.daemon.control.DaemonEndpoint;
import heartbeat4j.daemon.control.clientapi.ClientConnection;
import heartbeat4j.daemon.control.clientapi.ClientCredentials;
import heartbeat4j.daemon.control.clientapi.InProcessCommands;

/** Gives a command that runs inside the daemon access to the daemon, on behalf of its caller. */
record CommandCaller(ClientCredentials caller, DaemonEndpoint endpoint, ClientApiAdapter clients)
    implements InProcessCommands.Daemon {
  @Override
  public ControlResult send(ControlRequest request) {
    return endpoint.send(request);
  }

  @Override
  public ClientConnection.SignOn signOn() {
    return clients.signOn(caller);
  }
}
