package heartbeat4j.live.replication;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The command that a next step of the status tells the operator to run.
 *
 * @param node absent if the step names none, which means the node that has printed it
 */
record NamedCommand(Optional<String> node, String text) {
  private static final String NODE = "(?<node>alice|bob|carol)";
  private static final Pattern SHELL = Pattern.compile("\\bon " + NODE + ", run: (?<text>.+)$");
  private static final Pattern HA =
      Pattern.compile(
          "\\brun (?<text>ha .+?)(?: on " + NODE + "\\b|$|[;,]| (?:on|to|and|or|there|as)\\b)");

  /** These only print, or give up a node or its commits; in the lab, every node returns. */
  private static final Pattern NO_REPAIR =
      Pattern.compile("ha (status|explain|check|fence-confirm|accept-members|replica accept-loss)");

  private static final Pattern CONFIRMED = Pattern.compile("ha (replica \\w|apply|node)");

  /** Whether the step consists of a command, with nothing to correct by hand before it. */
  static boolean suffices(String nextStep) {
    return in(nextStep).isPresent() && !nextStep.contains(", then ");
  }

  /** Absent if the step names no command that repairs something now. */
  static Optional<NamedCommand> in(String nextStep) {
    String step = nextStep.replace('\n', ' ');
    Matcher shell = SHELL.matcher(step);
    if (shell.find()) {
      return Optional.of(new NamedCommand(Optional.of(shell.group("node")), shell.group("text")));
    }
    Matcher ha = HA.matcher(step);
    if (step.startsWith("when ") || !ha.find() || NO_REPAIR.matcher(ha.group("text")).lookingAt()) {
      return Optional.empty();
    }
    String text = ha.group("text");
    return Optional.of(
        new NamedCommand(
            Optional.ofNullable(ha.group("node")),
            CONFIRMED.matcher(text).lookingAt() ? text + " --yes" : text));
  }
}
