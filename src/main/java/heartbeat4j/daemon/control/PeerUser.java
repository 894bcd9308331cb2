package heartbeat4j.daemon.control;

import java.io.IOException;
import java.nio.channels.SocketChannel;

/** Reads the uid of the process at the other end of a Unix socket. */
@FunctionalInterface
public interface PeerUser {
  int uidOf(SocketChannel client) throws IOException;
}
