package heartbeat4j.tools.cluster;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Directive;
import heartbeat4j.protocol.model.Passwords;
import heartbeat4j.tools.agent.NodeFile;

/** Keeps other users from reading the configuration files that contain a password. */
record PasswordFiles(Coordinator coordinator) {
  /** Restricts the wanted files. A program keeps its mode, because another user may run it. */
  void protect(ClusterNode node) {
    node.wanted.replaceAll((name, file) -> {
      if (file.kind() != NodeFile.Kind.REGULAR
          || !file.mode().matches("..-...r..")
          || !containsPassword(file.text())) {
        return file;
      }
      NodeFile restricted =
          new NodeFile(
              file.kind(),
              file.text(),
              file.mode().substring(0, 6) + "---",
              file.owner(),
              file.group());
      if (!restricted.equals(node.present.get(name))) {
        coordinator.print(
            "%s: %s gets %s, because it contains a password"
                .formatted(node.name, ConfigText.printable(name), restricted));
      }
      return restricted;
    });
  }

  /** Each type of stonith device has its password in another position. */
  private static boolean containsPassword(String text) {
    return Passwords.occurInFile(text)
        || HaCfText.of(text).lines().stream().anyMatch(it -> it.is(Directive.STONITH_HOST));
  }
}
