package heartbeat4j.daemon;

import heartbeat4j.linux.PeerCredentials;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import jdk.net.ExtendedSocketOptions;

/** Identifies the user at the other end of the control socket, for the history. */
final class SocketUser {
  private static final String SUDO_USER = "SUDO_USER=";

  /** A variable further down in the environment is not found. */
  private static final int ENVIRONMENT_BYTES_MAX = 256 * 1024;

  private SocketUser() {}

  /** Such as "root", or "alice (sudo)". Only root's environment is trusted. */
  static String displayName(SocketChannel client) {
    try {
      PeerCredentials peer = PeerCredentials.of(client);
      Optional<String> sudo = peer.uid() == 0 ? sudoUser(peer.pid()) : Optional.empty();
      return sudo.isPresent() ? sudo.get() + " (sudo)" : peerUserName(client);
    } catch (IOException _) {
      return "an unknown user";
    }
  }

  /** Whether the client is root or the daemon's user, who can read the history files. */
  static boolean isPrivileged(SocketChannel client) {
    try {
      return PeerCredentials.of(client).uid() == 0
          || peerUserName(client).equals(System.getProperty("user.name"));
    } catch (IOException _) {
      return false;
    }
  }

  private static String peerUserName(SocketChannel client) throws IOException {
    return client.getOption(ExtendedSocketOptions.SO_PEERCRED).user().getName();
  }

  private static Optional<String> sudoUser(int pid) {
    try (InputStream in = Files.newInputStream(Path.of("/proc/" + pid + "/environ"))) {
      String all = new String(in.readNBytes(ENVIRONMENT_BYTES_MAX), StandardCharsets.UTF_8);
      return Stream.of(all.split("\0", -1))
          .filter(it -> it.startsWith(SUDO_USER) && !it.equals(SUDO_USER))
          .map(it -> it.substring(SUDO_USER.length()))
          .findFirst();
    } catch (IOException _) {
      // The process has ended, or is in another PID namespace.
      return Optional.empty();
    }
  }
}
