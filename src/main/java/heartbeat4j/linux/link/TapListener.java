package heartbeat4j.linux.link;

/** Receives captured packets and state changes on the taps' threads; methods must not block. */
public interface TapListener {
  void onPacket(Datagram packet);

  /** The tap works, for the first time or again. */
  void onOpened(String tap);

  /** The tap has failed; called once per change, while retries continue. */
  void onFailed(String tap, String reason);
}
