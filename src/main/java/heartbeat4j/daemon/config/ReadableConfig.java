package heartbeat4j.daemon.config;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.config.diagnostics.Severity;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.linux.ByteText;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A configuration, validated as far as the calling user may read it. It is only for display,
 * because a placeholder replaces unreadable keys.
 *
 * @param result empty if ha.cf or haresources is unreadable; neither can be validated alone
 * @param unreadable the paths that were skipped
 */
public record ReadableConfig(
    Optional<ConfigResult> result, List<String> unreadable, boolean keysKnown) {
  private static final String PLACEHOLDER_KEYS = "auth 1\n1 sha1 placeholder-for-unreadable-keys\n";

  /** Validates like {@link ConfigReader#readWithAgentMetadata}. */
  public static ReadableConfig read(Path directory, Optional<String> node) {
    LocalHostFacts host = new LocalHostFacts(directory, node, true);
    Path haCf = directory.resolve(ConfigFiles.HA_CF);
    Path authkeys = directory.resolve(ConfigFiles.AUTHKEYS);
    Path haresources = directory.resolve(ConfigFiles.HARESOURCES);
    List<Path> hidden =
        Stream.of(haCf, authkeys, haresources)
            .filter(file -> host.isPathInaccessible(ByteText.of(file)))
            .toList();
    boolean keysKnown = !hidden.contains(authkeys);
    if (hidden.contains(haCf) || hidden.contains(haresources)) {
      return new ReadableConfig(Optional.empty(), host.unreadablePaths(), keysKnown);
    }
    Optional<String> keys =
        keysKnown ? ConfigReader.readText(authkeys) : Optional.of(PLACEHOLDER_KEYS);
    ConfigResult result =
        new ConfigFiles(ConfigReader.readText(haCf), keys, ConfigReader.readText(haresources))
            .check(host);
    return new ReadableConfig(Optional.of(result), host.unreadablePaths(), keysKnown);
  }

  /** One warning for each unreadable path. */
  public List<Problem> unreadableFileWarnings() {
    return unreadable.stream().map(ReadableConfig::unreadableFileWarning).toList();
  }

  static Problem unreadableFileWarning(String file) {
    return new Problem(
        Problem.Code.FILE_UNREADABLE,
        ConfigText.printable(file),
        0,
        Severity.WARNING,
        "this user cannot read the file, so it was not checked; run ha check as root");
  }
}
