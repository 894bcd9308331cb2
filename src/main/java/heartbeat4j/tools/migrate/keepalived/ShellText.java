package heartbeat4j.tools.migrate.keepalived;

import heartbeat4j.protocol.model.ShellWords;
import java.util.ArrayList;
import java.util.List;

/** Writes commands for a shell, so that they get the same arguments as without one. */
public final class ShellText {
  private ShellText() {}

  /** Replaces the characters of a name that would need quoting. */
  public static String sanitizeName(String name) {
    return name.replaceAll("[^\\w.:+-]", "-");
  }

  /** Returns one program with its arguments, for {@code exec}. */
  static String of(List<String> command) {
    String program = command.getFirst();
    List<String> words = new ArrayList<>(command.stream().map(ShellWords::quoteArgument).toList());
    if (isRedirection(program)) {
      words.set(0, program);
      String shell = program.matches("</dev/(tcp|udp)/.*") ? "bash" : "sh";
      return shell + " -c " + ShellWords.quoteArgument(String.join(" ", words));
    }
    // ha.cf would strip quotation marks that enclose the whole command.
    if (program.startsWith("/")) {
      words.set(0, "/" + ShellWords.quoteArgument(program.substring(1)));
    }
    return String.join(" ", words);
  }

  /** Whether it is {@code </FILE}, the only command for which keepalived uses a shell. */
  static boolean isRedirection(String program) {
    return program.matches("(?s)<[ \t]*/.*");
  }
}
