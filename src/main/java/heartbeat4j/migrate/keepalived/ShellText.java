package heartbeat4j.migrate.keepalived;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts a command that keepalived splits at spaces and runs without a shell into a shell
 * command.
 *
 * @param line one program with its arguments, for {@code exec}
 * @param shellSyntax whether the command has shell syntax that keepalived did not interpret
 */
public record ShellText(String line, boolean shellSyntax) {
    private static final String QUOTED = "'[^']*'|\"(?:\\\\.|[^\"\\\\])*\"";
    private static final Pattern PIECE =
            Pattern.compile("(?s)(?:" + QUOTED + "|\\\\.|\\$\\([^()]*\\)|`[^`]*`|[^\\s'\"\\\\])+");
    private static final Pattern QUOTED_OR_ESCAPED =
            Pattern.compile("(?s)" + QUOTED + "|\\\\.|\\$\\([^()]*\\)");

    /** {@code 2>&1}, {@code >FILE} or {@code &>FILE}; a space may precede the file name. */
    private static final Pattern REDIRECTION =
            Pattern.compile("(?s)(\\d?|&)(>>?|<)(&\\d|&-|[^<>|;&]*)");

    private static final Pattern SHELL_OPERATOR = Pattern.compile("[;|()]|&&|^&$|[<>]");

    /** Replaces the characters of a name that would need quoting. */
    public static String sanitizeName(String name) {
        return name.replaceAll("[^\\w.:+-]", "-");
    }

    /** Absent when a quotation mark is not closed. */
    static Optional<ShellText> of(String command) {
        List<String> pieces = new ArrayList<>();
        Matcher piece = PIECE.matcher(command);
        int end = 0;
        while (piece.find()) {
            if (!command.substring(end, piece.start()).isBlank()) {
                return Optional.empty();
            }
            pieces.add(piece.group());
            end = piece.end();
        }
        return command.substring(end).isBlank()
                ? Optional.of(of(pieces, command))
                : Optional.empty();
    }

    private static ShellText of(List<String> pieces, String command) {
        // Drop a trailing "&": a background command would always succeed.
        boolean background = pieces.size() > 1 && pieces.getLast().equals("&");
        List<String> kept = background ? pieces.subList(0, pieces.size() - 1) : pieces;
        List<String> words = new ArrayList<>();
        boolean compound = false;
        boolean shellSyntax = background;
        for (String text : kept) {
            String unquoted = QUOTED_OR_ESCAPED.matcher(text).replaceAll("");
            Matcher redirection = REDIRECTION.matcher(text);
            if (redirection.matches()) {
                shellSyntax = true;
                words.addAll(rewriteRedirection(redirection));
            } else if (text.contains("://") || !SHELL_OPERATOR.matcher(unquoted).find()) {
                words.add(quoteIfNeeded(text, unquoted));
            } else {
                shellSyntax = true;
                compound = true;
                words.add(text);
            }
        }
        String line = joinWithStdoutRedirectFirst(words);
        boolean bash = command.contains("/dev/tcp/") || command.contains("/dev/udp/");
        boolean wrapped = compound || line.startsWith("<") || (bash && shellSyntax);
        // keepalived itself uses a shell only for commands that begin with "<".
        shellSyntax &= !command.startsWith("<");
        return new ShellText(
                wrapped
                        ? (bash ? "bash" : "sh") + " -c '" + line.replace("'", "'\\''") + "'"
                        : line,
                shellSyntax);
    }

    /** Rewrites {@code &>}, which sh would parse as a background command and a redirection. */
    private static List<String> rewriteRedirection(Matcher redirection) {
        if (!redirection.group(1).equals("&")) {
            return List.of(redirection.group());
        }
        String to = redirection.group(2) + redirection.group(3);
        return redirection.group(3).isEmpty() ? List.of("2>&1", to) : List.of(to, "2>&1");
    }

    /** For {@code &> FILE}, stdout must be redirected before stderr is joined to it. */
    private static String joinWithStdoutRedirectFirst(List<String> words) {
        return String.join(" ", words).replaceAll("2>&1 (>>?) (\\S+)", "$1$2 2>&1");
    }

    /** Quotes an argument if it contains shell metacharacters. */
    private static String quoteIfNeeded(String text, String unquoted) {
        return unquoted.matches("(?s).*[&;|()<>*?#].*") && !text.contains("'")
                ? "'" + text + "'"
                : text;
    }
}
