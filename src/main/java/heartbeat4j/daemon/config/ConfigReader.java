package heartbeat4j.daemon.config;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.config.diagnostics.Severity;
import heartbeat4j.config.haresources.AddressReload;
import heartbeat4j.config.host.AgentChecks;
import heartbeat4j.config.model.Hazard;
import heartbeat4j.protocol.model.policy.Policy;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reads ha.cf, authkeys and haresources from one directory and validates them against this host.
 */
public final class ConfigReader {
  private ConfigReader() {}

  /**
   * Reads and validates the files.
   *
   * @param node the node name to validate as; empty for this host's name
   */
  public static ConfigResult read(Path directory, Optional<String> node) {
    return readAndValidate(directory, new LocalHostFacts(directory, node));
  }

  /** As {@link #read}, and runs agents for their metadata, which is too slow for a daemon. */
  public static ConfigResult readWithAgentMetadata(Path directory, Optional<String> node) {
    return readAndValidate(directory, new LocalHostFacts(directory, node, true));
  }

  /** Examines the OCF agents of this host by running them, which may take seconds. */
  public static AgentChecks agentChecks(Path directory) {
    return new AgentChecks(new LocalHostFacts(directory, Optional.empty(), true));
  }

  /** The first error for which a daemon that runs with this policy refuses to load the files. */
  public static Optional<Problem> findReloadError(
      Path directory, ConfigResult files, Policy running) {
    return switch (files) {
      case ConfigResult.Rejected(List<Problem> problems) ->
          problems.stream().filter(it -> it.severity() == Severity.ERROR).findFirst();
      case ConfigResult.Accepted accepted ->
          accepted.hazards().stream()
              .filter(it -> !it.isPresentIn().test(running))
              .map(Hazard::error)
              .findFirst()
              .or(() ->
                  AddressReload.refusal(
                      running,
                      accepted.configuration().policy(),
                      accepted.addressFaults(),
                      new LocalHostFacts(directory, Optional.empty())));
    };
  }

  private static ConfigResult readAndValidate(Path directory, LocalHostFacts host) {
    return readAndValidate(directory::resolve, host);
  }

  static ConfigResult readAndValidate(Function<String, Path> locate, LocalHostFacts host) {
    ConfigFiles files =
        new ConfigFiles(
            readText(locate.apply(ConfigFiles.HA_CF)),
            readText(locate.apply(ConfigFiles.AUTHKEYS)),
            readText(locate.apply(ConfigFiles.HARESOURCES)));
    return files.check(host);
  }

  /** Reads at most one byte beyond the limit, so that an oversized file is detected. */
  public static Optional<String> readText(Path path) {
    try (InputStream in = Files.newInputStream(path)) {
      return Optional.of(ConfigFiles.decode(in.readNBytes(ConfigFiles.BYTES_MAX + 1)));
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
