package heartbeat4j.migrate.keepalived;

import heartbeat4j.migrate.syntax.Remarks;
import heartbeat4j.migrate.syntax.Statement;
import heartbeat4j.migrate.syntax.Word;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Converts commands for ha.cf, where a number sign begins a comment. */
final class CommandConverter {
    private CommandConverter() {}

    /** Converts the first value: a quoted command with its arguments, or a bare path. */
    static Optional<String> convertFirstValue(Statement line, Remarks remarks) {
        return line.value(0).flatMap(word -> convert(line, word.text(), remarks));
    }

    /** Converts a command for a shell script, where a number sign is harmless. */
    static Optional<String> convertForScript(Statement line, Remarks remarks) {
        Optional<ShellText> text = line.value(0).flatMap(word -> ShellText.of(word.text()));
        if (text.isEmpty()) {
            remarks.reportOmitted(
                    line.place(), "%s: unclosed quotation mark", line.textWithoutBlock());
        }
        return text.map(ShellText::line);
    }

    /** Converts all values, treating those after an unquoted command as its arguments. */
    static Optional<String> convertAllValues(Statement line, Remarks remarks) {
        List<Word> words = line.values();
        if (words.size() > 1 && !words.getFirst().isQuoted()) {
            remarks.reportDifferent(
                    line.place(),
                    "%s: keepalived runs %s without its arguments, because the command is not"
                            + " quoted; they are now passed",
                    line.textWithoutBlock(),
                    words.getFirst().text());
        }
        String text = words.stream().map(Word::text).collect(Collectors.joining(" "));
        return convert(line, text, remarks);
    }

    private static Optional<String> convert(Statement line, String text, Remarks remarks) {
        String command = text.strip().replaceAll("[\r\n]+", " ");
        if (command.contains("#")) {
            remarks.reportOmitted(
                    line.place(),
                    "%s: \"#\" begins a comment in ha.cf; put the command in a script and use"
                            + " that script in ha.cf",
                    line.textWithoutBlock());
            return Optional.empty();
        }
        Optional<ShellText> shell = ShellText.of(command);
        if (shell.isEmpty()) {
            remarks.reportOmitted(
                    line.place(), "%s: unclosed quotation mark", line.textWithoutBlock());
            return Optional.empty();
        }
        if (command.matches("(?s)[^/<\\s]+/.*")) {
            remarks.reportOmitted(
                    line.place(),
                    "%s: use the absolute path of the program",
                    line.textWithoutBlock());
            return Optional.empty();
        }
        if (shell.get().shellSyntax()) {
            remarks.reportDifferent(
                    line.place(),
                    "%s: keepalived runs it without a shell and passes characters like | and > as"
                            + " arguments; a shell now interprets them",
                    line.textWithoutBlock());
        }
        return command.isEmpty() ? Optional.empty() : Optional.of(shell.get().line());
    }
}
