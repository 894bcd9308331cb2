package heartbeat4j.daemon.observer;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.daemon.config.ConfigMapper;
import heartbeat4j.daemon.config.ConfigReader;
import heartbeat4j.linux.link.Medium;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the cluster's configuration for an observer; on a host outside the cluster it is validated
 * as if on the first node.
 *
 * @param nonMember this host is not a cluster node
 */
record ObserverConfiguration(ConfigResult checked, boolean nonMember) {
  private static final Pattern NODE =
      Pattern.compile("(?m)^[ \\t]*node[ \\t,]+([^\\s,#]+)", Pattern.UNICODE_CASE);

  static ObserverConfiguration read(Path directory) {
    ConfigResult own = ConfigReader.read(directory, Optional.empty());
    if (own instanceof ConfigResult.Rejected) {
      Optional<String> node = readFirstNodeName(directory);
      if (node.isPresent()
          && ConfigReader.read(directory, node) instanceof ConfigResult.Accepted accepted) {
        return new ObserverConfiguration(accepted, true);
      }
    }
    return new ObserverConfiguration(own, false);
  }

  private static Optional<String> readFirstNodeName(Path directory) {
    try {
      byte[] bytes = Files.readAllBytes(directory.resolve(ConfigFiles.HA_CF));
      Matcher line = NODE.matcher(ConfigFiles.decode(bytes));
      return line.find() ? Optional.of(line.group(1)) : Optional.empty();
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /** Whether all links are unicast, whose packets never reach a host outside the cluster. */
  static boolean hasOnlyUnicast(Configuration configuration) {
    return ConfigMapper.udpMedia(configuration).stream().allMatch(Medium.Ucast.class::isInstance);
  }
}
