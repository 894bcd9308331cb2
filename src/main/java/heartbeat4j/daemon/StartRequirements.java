package heartbeat4j.daemon;

import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.MediumConfig;
import heartbeat4j.daemon.config.ConfigReader;
import heartbeat4j.daemon.config.WriteProbe;
import heartbeat4j.daemon.control.RuntimePaths;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.Optional;

/** Finds out in advance whether this host lacks something that a daemon needs in order to start. */
public final class StartRequirements {
  private StartRequirements() {}

  /** As below, for the configuration on the disk; empty if that has errors. */
  public static Optional<String> unwritableReason(RuntimePaths paths) {
    return ConfigReader.read(paths.configuration(), Optional.empty())
            instanceof ConfigResult.Accepted accepted
        ? unwritableReason(paths, accepted.configuration())
        : Optional.empty();
  }

  /** Why a daemon with this configuration could not write its files. */
  static Optional<String> unwritableReason(RuntimePaths paths, Configuration configuration) {
    return WriteProbe.unwritableReason(paths, configuration);
  }

  /** Why a UDP port that only the next configuration uses could not be opened. */
  static Optional<String> portUnavailableReason(Configuration current, Configuration next) {
    List<Integer> open = udpPorts(current);
    for (int port : udpPorts(next)) {
      if (open.contains(port)) {
        continue;
      }
      try (DatagramChannel channel = DatagramChannel.open()) {
        channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
        channel.bind(new InetSocketAddress(port));
      } catch (IOException e) {
        return Optional.of(
            "cannot open UDP port %d: %s; free it, or choose another one in ha.cf"
                .formatted(port, e.getMessage()));
      }
    }
    return Optional.empty();
  }

  private static List<Integer> udpPorts(Configuration configuration) {
    return configuration.media().stream().flatMap(it -> udpPort(it).stream()).toList();
  }

  private static Optional<Integer> udpPort(MediumConfig medium) {
    return switch (medium) {
      case MediumConfig.Bcast it -> Optional.of(it.port());
      case MediumConfig.Ucast it -> Optional.of(it.port());
      case MediumConfig.Mcast it -> Optional.of(it.port());
      case MediumConfig.Ucast6 it -> Optional.of(it.port());
      case MediumConfig.Mcast6 it -> Optional.of(it.port());
      case MediumConfig.Serial _,
          MediumConfig.Ping _,
          MediumConfig.PingGroup _,
          MediumConfig.Ping6 _ ->
          Optional.empty();
    };
  }
}
