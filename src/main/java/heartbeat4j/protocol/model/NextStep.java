package heartbeat4j.protocol.model;

/**
 * What an operator should do about a problem: one sentence in three parts.
 *
 * @param advice the words before the command, or all of them if there is none
 * @param command what the operator types; may be empty
 * @param rest the words after the command, with their leading space or comma; may be empty
 */
public record NextStep(String advice, String command, String rest) {
  public NextStep(String advice, String command) {
    this(advice, command, "");
  }

  public NextStep(String advice) {
    this(advice, "");
  }

  public NextStep precededBy(String words) {
    return new NextStep(words + advice, command, rest);
  }

  /** This step with a name in the place of each %s. */
  public NextStep withName(String name) {
    return new NextStep(
        advice.replace("%s", name), command.replace("%s", name), rest.replace("%s", name));
  }

  public String text() {
    return command.isEmpty() ? advice : advice + " " + command + rest;
  }
}
