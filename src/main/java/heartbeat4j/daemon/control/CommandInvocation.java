package heartbeat4j.daemon.control;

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
 * @param timestamped standard error is not a terminal, so its lines get a timestamp
 */
public record CommandInvocation(
    String name,
    String program,
    String date,
    boolean coloured,
    boolean timestamped,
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
    List<String> fields = List.of(line.split(TAB, -1));
    return fields.size() < ARGUMENTS_AT || !fields.getFirst().equals(KEYWORD)
        ? Optional.empty()
        : Optional.of(
            new CommandInvocation(
                fields.get(1),
                fields.get(2),
                fields.get(3),
                fields.get(4).equals("coloured"),
                fields.get(5).equals("dated"),
                fields.subList(ARGUMENTS_AT, fields.size())));
  }
}
