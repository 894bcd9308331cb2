package heartbeat4j.linux.link;

import java.net.InetAddress;

/**
 * Receives replies and state changes from ping links. Methods are called on the links' own threads,
 * in order for each ping node, and must not block.
 */
public interface PingListener {
  /** A pinged host has returned the payload unchanged. */
  void onReply(PingLink link, InetAddress from, byte[] packet);

  /** Pings can be sent, for the first time or again; called once per change. */
  void onOpened(PingLink link);

  /** Some or all pings cannot be sent; called once per change, while retries continue. */
  void onFailed(PingLink link, LinkFailure failure);
}
