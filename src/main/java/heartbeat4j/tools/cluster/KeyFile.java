package heartbeat4j.tools.cluster;

import heartbeat4j.config.AuthKeysParser;
import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.diagnostics.Problems;
import heartbeat4j.config.model.AuthKeys;
import heartbeat4j.config.syntax.PlainText;
import heartbeat4j.protocol.model.status.StatusDocument;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import java.util.stream.Collectors;

/** Reads, compares and writes the text of authkeys. */
final class KeyFile {
  private static final int SECRET_BYTES = 32;

  private KeyFile() {}

  /** Empty if the text is invalid. */
  static Optional<AuthKeys> parse(String text) {
    return AuthKeysParser.parse(
        ConfigFiles.AUTHKEYS, PlainText.normalize(text), new Problems(Problems.Mask.NONE));
  }

  static AuthKeys.Key randomKey(int number, AuthKeys.Method method) {
    byte[] secret = new byte[SECRET_BYTES];
    new SecureRandom().nextBytes(secret);
    return new AuthKeys.Key(number, method, HexFormat.of().formatHex(secret));
  }

  static String format(AuthKeys keys) {
    return keys.keys().stream()
        .map(it -> (it.number() + " " + it.method().keyword() + " " + it.text()).strip())
        .collect(Collectors.joining("\n", "auth " + keys.signingKeyNumber() + "\n", "\n"));
  }

  static StatusDocument.Keys numbers(AuthKeys keys) {
    return new StatusDocument.Keys(
        keys.signingKeyNumber(), keys.keys().stream().map(AuthKeys.Key::number).sorted().toList());
  }

  /**
   * Refuses keys with which a node that has reloaded and this one would reject each other. A node
   * that has no contact anyway may get any key, which repairs a wrong one.
   */
  static void requireCompatible(AuthKeys keys, ClusterNode node) {
    if (node.daemon.isEmpty() || node.daemon.get().silentMillis().isEmpty()) {
      return;
    }
    boolean withFile =
        parse(node.presentText(ConfigFiles.AUTHKEYS)).map(keys::isCompatibleWith).orElse(true);
    boolean withDaemon =
        node.daemon
            .get()
            .keys()
            .map(it ->
                it.accepted().contains(keys.signingKeyNumber())
                    && numbers(keys).accepted().contains(it.signing()))
            .orElse(true);
    if (!withFile || !withDaemon) {
      throw node.failure(
          "its keys and the new authkeys do not accept each other, which would"
              + " split the cluster; restore the edited authkeys from another"
              + " node, then run ha key rotate");
    }
  }
}
