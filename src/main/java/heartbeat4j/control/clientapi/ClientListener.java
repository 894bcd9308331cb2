package heartbeat4j.control.clientapi;

/** Receives the events of client connections; called on their threads. */
public interface ClientListener {
    /** Heartbeat's reason for a client that closed its connection. */
    String END = "EOF";

    void connected(ClientChannel line);

    /**
     * Receives a client's message. The next one is not delivered until this one is handled.
     *
     * @param heard must be called once, when the next message may be delivered
     */
    void said(ClientChannel line, ClientMessage message, Runnable heard);

    /** A client has disconnected ({@link #END}), or was disconnected for this reason. */
    void gone(ClientChannel line, String why);

    /** Logs a problem, such as a rejected client. */
    void complain(String text);
}
