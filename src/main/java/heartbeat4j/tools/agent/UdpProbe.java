package heartbeat4j.tools.agent;

import java.util.List;

/** Sends and receives test packets on the heartbeat ports, before a node's daemon starts. */
public interface UdpProbe {
  /** Receives on this port until {@link #close}; false if it cannot be opened. */
  boolean listen(int port);

  void send(String address, int port, String text);

  /** The texts that have arrived since the last call. */
  List<String> receive();

  void close();
}
