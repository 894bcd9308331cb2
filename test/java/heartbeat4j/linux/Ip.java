package heartbeat4j.linux;

import java.net.InetAddress;
import java.net.UnknownHostException;

/** Addresses in tests, written as an operator writes them. */
public final class Ip {
  private Ip() {}

  /** Parses an address literal. Do not pass a host name, which would be resolved. */
  public static InetAddress of(String text) {
    try {
      return InetAddress.getByName(text);
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException(text, e);
    }
  }
}
