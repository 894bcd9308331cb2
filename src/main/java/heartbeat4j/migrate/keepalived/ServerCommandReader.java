package heartbeat4j.migrate.keepalived;

import heartbeat4j.migrate.syntax.Remarks;
import heartbeat4j.migrate.syntax.Statement;
import heartbeat4j.migrate.syntax.Word;

import java.util.List;
import java.util.Optional;

/** Converts the commands of a virtual_server to shell commands that run as keepalived's user. */
final class ServerCommandReader {
    private static final String ACCOUNT_NAME = "\\w[\\w.@-]*";

    /** The script_user, if there is one. */
    private final List<String> defaultAccount;

    private final Remarks remarks;

    ServerCommandReader(GlobalDefs globals, Remarks remarks) {
        this.defaultAccount = globals.user.stream().toList();
        this.remarks = remarks;
    }

    /** Reads {@code notify_up COMMAND [USER [GROUP]]}, or notify_down. */
    Optional<String> readNotify(Statement line) {
        return readForScript(line).flatMap(command -> asUser(command, line, 1));
    }

    /** Reads the command of a MISC_CHECK block. */
    Optional<String> readCheck(Statement block) {
        Optional<Statement> user = find(block, "user");
        return find(block, "misc_path")
                .flatMap(this::readForScript)
                .flatMap(command -> asUser(command, user.orElse(block), 0));
    }

    /** Reads quorum_up or quorum_down, whose command goes into ldirectord.cf itself. */
    Optional<String> readQuorum(Statement line) {
        reportUseOfKeepalived(line);
        return line.value(0).filter(Word::isQuoted).isPresent()
                ? CommandConverter.convertFirstValue(line, remarks)
                        .flatMap(command -> asUser(command, line, 1))
                : CommandConverter.convertAllValues(line, remarks)
                        .flatMap(command -> asUser(command, line, line.valueCount()));
    }

    private static Optional<Statement> find(Statement block, String keyword) {
        return block.children().stream().filter(it -> it.keyword().equals(keyword)).findFirst();
    }

    private Optional<String> readForScript(Statement line) {
        Optional<String> text = line.value(0).map(Word::text).filter(it -> !it.isBlank());
        if (text.isEmpty()) {
            remarks.reportOmitted(line, "%s: the command is missing", line.keyword());
            return Optional.empty();
        }
        reportUseOfKeepalived(line);
        if (text.flatMap(ShellText::of).filter(ShellText::shellSyntax).isPresent()) {
            remarks.reportDifferent(
                    line.place(),
                    "%s: a shell now interprets characters like | and >, which keepalived passes"
                            + " as arguments; check the command",
                    line.textWithoutBlock());
        }
        return CommandConverter.convertForScript(line, remarks);
    }

    private void reportUseOfKeepalived(Statement line) {
        if (ServerPool.controlsKeepalived(line.textWithoutBlock())) {
            remarks.reportDifferent(
                    line.place(),
                    "%s: keepalived no longer runs; change or remove the command",
                    line.textWithoutBlock());
        }
    }

    /** Prefixes the switch to the user and group that the line names from this value on. */
    private Optional<String> asUser(String command, Statement line, int firstValue) {
        List<String> named = line.values().stream().skip(firstValue).map(Word::text).toList();
        List<String> account = named.isEmpty() ? defaultAccount : named;
        if (account.size() > 2 || !account.stream().allMatch(it -> it.matches(ACCOUNT_NAME))) {
            remarks.reportOmitted(
                    line,
                    "%s: the command is not imported, because \"%s\" is not a user and a group;"
                            + " put a command with arguments in quotation marks",
                    line.textWithoutBlock(),
                    String.join(" ", account));
            return Optional.empty();
        }
        if (account.stream().allMatch("root"::equals)) {
            return Optional.of(command);
        }
        String user = account.getFirst();
        String group = account.size() == 2 ? account.getLast() : "$(id -g " + user + ")";
        return Optional.of(
                "setpriv --reuid=%s --regid=%s --init-groups %s".formatted(user, group, command));
    }
}
