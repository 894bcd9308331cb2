package heartbeat4j.daemon.control.clientapi;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import jdk.net.ExtendedSocketOptions;
import jdk.net.UnixDomainPrincipal;

/** The peer credentials of a client program; the group is its primary group. */
public record ClientCredentials(long pid, int uid, int gid, String user, String group) {
  /** Reads the credentials of a connection from the kernel. */
  public interface Reader {
    ClientCredentials of(SocketChannel client) throws IOException;
  }

  /** Adds the user and group names, which Java provides, to the kernel's numeric ids. */
  public static ClientCredentials withNames(SocketChannel client, long pid, int uid, int gid)
      throws IOException {
    UnixDomainPrincipal peer = client.getOption(ExtendedSocketOptions.SO_PEERCRED);
    return new ClientCredentials(pid, uid, gid, peer.user().getName(), peer.group().getName());
  }
}
