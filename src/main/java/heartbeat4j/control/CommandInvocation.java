package heartbeat4j.control;

import java.util.List;
import java.util.Optional;

/**
 * A command line that the launcher forwards over the control socket, so that the daemon can run it
 * without starting another JVM.
 *
 * @param name the command's file name, such as cl_status
 * @param program the name under which it was invoked, for messages
 * @param date the caller's local time in syslog format; its time zone may differ from the daemon's
 * @param coloured standard output is a terminal, and colours are enabled
 * @param dated standard error is not a terminal, so its lines get a timestamp
 */
public record CommandInvocation(
        String name,
        String program,
        String date,
        boolean coloured,
        boolean dated,
        List<String> arguments) {
    private static final String KEYWORD = "call";

    /** The field separator; fields may be empty or contain spaces. */
    private static final String TAB = "\t";

    private static final int ARGUMENTS_AT = 6;

    public CommandInvocation {
        arguments = List.copyOf(arguments);
    }

    /** Empty for other requests. */
    static Optional<CommandInvocation> parse(String line) {
        List<String> words = List.of(line.split(TAB, -1));
        return words.size() < ARGUMENTS_AT || !words.getFirst().equals(KEYWORD)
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
