package heartbeat4j.daemon;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.daemon.config.ConfigReader;
import heartbeat4j.daemon.runtime.DaemonContext;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The configuration files as a running daemon finds them.
 *
 * @param error why they must not replace the configuration in effect
 * @param authkeys the text of that file, which is secret
 */
record ConfigOnDisk(ConfigResult files, Optional<Problem> error, String authkeys) {
  /** May block on the disk or on DNS. */
  static ConfigOnDisk read(DaemonContext context) {
    Path directory = context.options().paths().configuration();
    ConfigResult files = ConfigReader.read(directory, Optional.empty());
    return new ConfigOnDisk(
        files,
        ConfigReader.findReloadError(directory, files, context.configuration().policy()),
        ConfigReader.readText(directory.resolve(ConfigFiles.AUTHKEYS)).orElse(""));
  }

  /** Empty if there is an error. */
  Optional<Configuration> usableConfiguration() {
    return error.isEmpty() && files instanceof ConfigResult.Accepted accepted
        ? Optional.of(accepted.configuration())
        : Optional.empty();
  }

  @Override
  public String toString() {
    return "ConfigOnDisk[" + files + "]";
  }
}
