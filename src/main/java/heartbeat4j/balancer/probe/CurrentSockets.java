package heartbeat4j.balancer.probe;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import javax.net.SocketFactory;

/**
 * Offers the current thread's {@link ProbeSockets} to libraries that accept a socket factory only
 * by class name.
 */
public final class CurrentSockets extends SocketFactory {
  static final ScopedValue<ProbeSockets> CURRENT = ScopedValue.newInstance();

  /** JNDI's LDAP provider calls this method by reflection. */
  public static SocketFactory getDefault() {
    return CURRENT.get();
  }

  @Override
  public Socket createSocket() throws IOException {
    return CURRENT.get().createSocket();
  }

  @Override
  public Socket createSocket(String host, int port) throws IOException {
    return CURRENT.get().createSocket(host, port);
  }

  @Override
  public Socket createSocket(InetAddress host, int port) throws IOException {
    return CURRENT.get().createSocket(host, port);
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress from, int fromPort)
      throws IOException {
    return CURRENT.get().createSocket(host, port);
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress from, int fromPort)
      throws IOException {
    return CURRENT.get().createSocket(host, port);
  }
}
