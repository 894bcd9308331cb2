package heartbeat4j.control;

import java.util.List;
import java.util.Optional;

/**
 * A command line that the launcher forwards over the control socket, so that the daemon can run it
 * without starting another JVM.
 *
 * @param name the file that was called, such as cl_status
 * @param program as it was called, for texts
 * @param date the caller's, as syslog writes it: the caller may live in another time zone
 * @param coloured a person looks at its standard output, and wants colours
 * @param dated nobody looks at its standard error, so lines there bear their date
 */
public record CommandInvocation(
        String name,
        String program,
        String date,
        boolean coloured,
        boolean dated,
        List<String> arguments) {
    private static final String WORD = "call";

    /** Stands between the words, which may have blanks in them, or nothing. */
    private static final String TAB = "\t";

    private static final int ARGUMENTS_AT = 6;

    public CommandInvocation {
        arguments = List.copyOf(arguments);
    }

    /** Empty for other requests. */
    static Optional<CommandInvocation> parse(String line) {
        List<String> words = List.of(line.split(TAB, -1));
        return words.size() < ARGUMENTS_AT || !words.getFirst().equals(WORD)
                ? Optional.empty()
                : Optional.of(
                        new CommandInvocation(
                                words.get(1),
                                words.get(2),
                                words.get(3),
                                words.get(4).equals("coloured"),
                                words.get(5).equals("dated"),
                                words.subList(ARGUMENTS_AT, words.size())));
    }
}
