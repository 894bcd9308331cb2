package heartbeat4j.config.model;

import static heartbeat4j.protocol.model.Invariants.check;

import java.net.InetAddress;

/**
 * The address and TCP port of the {@code metrics} directive.
 *
 * @param text as written in ha.cf
 */
public record ListenAddress(String text, InetAddress address, int port) {
  public static final int PORT_MAX = 65_535;

  public ListenAddress {
    check(1 <= port && port <= PORT_MAX, "port %d", port);
  }

  @Override
  public String toString() {
    return text;
  }
}
