package heartbeat4j.tools.migrate.keepalived;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.tools.migrate.keepalived.CommandReader.Command;
import heartbeat4j.tools.migrate.syntax.Remarks;
import heartbeat4j.tools.migrate.syntax.Statement;
import heartbeat4j.tools.migrate.syntax.StatementValues;
import java.util.List;
import java.util.Optional;

/** Converts the commands of a virtual_server to shell commands that run as keepalived's user. */
final class ServerCommandReader {
  private final CommandReader commands;
  private final Remarks remarks;

  ServerCommandReader(GlobalDefs globals, StatementValues values, Remarks remarks) {
    this.commands = new CommandReader(globals, values, remarks);
    this.remarks = remarks;
  }

  /** Reads {@code notify_up COMMAND [USER [GROUP]]}, or notify_down. */
  Optional<String> readNotify(Statement line) {
    return commands
        .readNotification(line)
        .flatMap(it -> asUser(line, it, ShellText.of(it.words())));
  }

  /** Reads the command of a MISC_CHECK block. */
  Optional<String> readCheck(Statement block) {
    Optional<Statement> userLine = findLast(block, "user");
    List<String> account = userLine.map(CommandReader::accountOf).orElse(List.of());
    Optional<Statement> line = findLast(block, "misc_path");
    return line.flatMap(commands::readCheck)
        .filter(_ -> commands.hasAccount(block, userLine))
        .map(it -> new Command(it.words(), account))
        .flatMap(it -> asUser(line.get(), it, ShellText.of(it.words())));
  }

  /** Reads quorum_up or quorum_down, whose command goes into ldirectord.cf itself. */
  Optional<String> readQuorum(Statement line) {
    Optional<Command> command = commands.readNotification(line);
    return command
        .flatMap(it -> commands.formatForDirective(line, it))
        .flatMap(text -> asUser(line, command.get(), text));
  }

  private static Optional<Statement> findLast(Statement block, String keyword) {
    return block.children().reversed().stream()
        .filter(it -> it.keyword().equals(keyword))
        .findFirst();
  }

  /** Prefixes the switch to the named user and group, or to the default user. */
  private Optional<String> asUser(Statement line, Command command, String text) {
    if (ServerPool.controlsKeepalived(line.textWithoutBlock())) {
      remarks.reportDifferent(
          line.place(),
          "%s: keepalived no longer runs; change or remove the command",
          line.printable());
    }
    List<String> account =
        command.account().isEmpty() ? commands.defaultUser().stream().toList() : command.account();
    if (!commands.isFoundAs(account.stream().findFirst(), line, command)) {
      return Optional.empty();
    }
    if (!account.stream().allMatch(CommandReader::isAccountName)) {
      remarks.reportIgnored(
          line, ConfigText.quoted(String.join(" ", account)) + " is not a user and a group");
      return Optional.empty();
    }
    if (account.stream().allMatch("root"::equals)) {
      return Optional.of(text);
    }
    String user = account.getFirst();
    String group = account.size() == 2 ? account.getLast() : "$(id -g " + user + ")";
    return Optional.of(
        "setpriv --reuid=%s --regid=%s --init-groups %s".formatted(user, group, text));
  }
}
