package heartbeat4j.daemon;

import heartbeat4j.control.ControlRequest;
import heartbeat4j.control.ControlResult;
import heartbeat4j.control.DaemonEndpoint;
import heartbeat4j.control.clientapi.ClientConnection;
import heartbeat4j.control.clientapi.ClientCredentials;
import heartbeat4j.control.clientapi.InProcessCommands;

/** Gives a command that runs inside the daemon access to the daemon, on behalf of its caller. */
record CommandCaller(ClientCredentials caller, DaemonEndpoint asked, ClientApiAdapter clients)
        implements InProcessCommands.Daemon {
    @Override
    public ControlResult ask(ControlRequest request) {
        return asked.ask(request);
    }

    @Override
    public ClientConnection.SignOn signOn() {
        return clients.signOn(caller);
    }
}
