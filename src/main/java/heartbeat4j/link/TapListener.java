package heartbeat4j.link;

/** Receives captured packets and state changes on the taps' threads; methods must not block. */
public interface TapListener {
    void packet(Datagram packet);

    /** The tap works, for the first time or again. */
    void opened(String tap);

    /** The tap has failed; called once per change, while retries continue. */
    void failed(String tap, String reason);
}
