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

    /** A command in quotation marks with its arguments, or a path alone. */
    static Optional<String> of(Statement line, Remarks notes) {
        return line.value(0).flatMap(word -> checked(line, word.text(), notes));
    }

    /** A command for a shell script, where a number sign does no harm. */
    static Optional<String> inScript(Statement line, Remarks notes) {
        Optional<ShellText> text = line.value(0).flatMap(word -> ShellText.of(word.text()));
        if (text.isEmpty()) {
            notes.leftOut(line.place(), "%s: a quotation mark in it is not closed", line.title());
        }
        return text.map(ShellText::line);
    }

    /** All words: what follows a command without quotation marks was meant as its arguments. */
    static Optional<String> whole(Statement line, Remarks notes) {
        List<Word> words = line.values();
        if (words.size() > 1 && !words.getFirst().quoted()) {
            notes.different(
                    line.place(),
                    "%s: keepalived runs %s without its arguments, because they are not in"
                            + " quotation marks; here they are taken over",
                    line.title(),
                    words.getFirst().text());
        }
        String text = words.stream().map(Word::text).collect(Collectors.joining(" "));
        return checked(line, text, notes);
    }

    private static Optional<String> checked(Statement line, String text, Remarks notes) {
        String command = text.strip().replaceAll("[\r\n]+", " ");
        if (command.contains("#")) {
            notes.leftOut(
                    line.place(),
                    "%s: \"#\" begins a comment in ha.cf; put the command into a script and name"
                            + " that in ha.cf",
                    line.title());
            return Optional.empty();
        }
        Optional<ShellText> shell = ShellText.of(command);
        if (shell.isEmpty()) {
            notes.leftOut(line.place(), "%s: a quotation mark in it is not closed", line.title());
            return Optional.empty();
        }
        if (command.matches("(?s)[^/<\\s]+/.*")) {
            notes.leftOut(line.place(), "%s: write the full path of the program", line.title());
            return Optional.empty();
        }
        if (shell.get().signs()) {
            notes.different(
                    line.place(),
                    "%s: keepalived starts no shell for it, so that signs like | and > are"
                            + " arguments; here one is started",
                    line.title());
        }
        return command.isEmpty() ? Optional.empty() : Optional.of(shell.get().line());
    }
}
