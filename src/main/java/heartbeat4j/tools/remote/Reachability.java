package heartbeat4j.tools.remote;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.UnknownHostException;

/** Whether a host is up, according to the network rather than to the messages of ssh. */
public enum Reachability {
  /** It has accepted or refused a TCP connection, or answered a ping. */
  ANSWERS,
  SILENT,
  /** There is no address to probe. */
  UNRESOLVED;

  public static final int SSH_PORT = 22;

  /** Longer than the 3 s of an ARP lookup; then the port counts as silent. */
  private static final int CONNECT_MILLIS_MAX = 4000;

  private static final int PING_MILLIS_MAX = 1000;

  /** Probes all addresses of a host name or an IP literal. */
  public static Reachability of(String host, int port) {
    try {
      for (InetAddress address : InetAddress.getAllByName(host)) {
        if (answersTcp(address, port) || answersPing(address)) {
          return ANSWERS;
        }
      }
      return SILENT;
    } catch (UnknownHostException _) {
      return UNRESOLVED;
    }
  }

  private static boolean answersTcp(InetAddress address, int port) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(address, port), CONNECT_MILLIS_MAX);
      return true;
    } catch (ConnectException _) {
      // A refusal. A timeout and a missing route have other exceptions.
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  private static boolean answersPing(InetAddress address) {
    try {
      return address.isReachable(PING_MILLIS_MAX);
    } catch (IOException _) {
      return false;
    }
  }
}
