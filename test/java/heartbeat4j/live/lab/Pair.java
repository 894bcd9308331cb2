package heartbeat4j.live.lab;

import java.nio.file.Path;

/**
 * The implementations on the two hosts. {@link #BOTH_HEARTBEAT3} runs no code of this project; it
 * is the control which shows that a test describes Heartbeat 3.
 */
public enum Pair {
  BOTH_HEARTBEAT3(Program.HEARTBEAT3, Program.HEARTBEAT3),
  HEARTBEAT3_PRIMARY(Program.HEARTBEAT3, Program.HEARTBEAT4J),
  HEARTBEAT4J_PRIMARY(Program.HEARTBEAT4J, Program.HEARTBEAT3),
  BOTH_HEARTBEAT4J(Program.HEARTBEAT4J, Program.HEARTBEAT4J);

  private final Program first;
  private final Program other;

  Pair(Program first, Program other) {
    this.first = first;
    this.other = other;
  }

  public static Pair underTest() {
    return switch (Program.underTest()) {
      case HEARTBEAT4J -> BOTH_HEARTBEAT4J;
      case HEARTBEAT3 -> BOTH_HEARTBEAT3;
    };
  }

  /** The program of a host by its position in the lab, from 0. */
  Program of(int index) {
    return index == 0 ? first : other;
  }

  public boolean isMixed() {
    return first != other;
  }

  /** A mixed pair uses Heartbeat 3's /etc/ha.d, which must work unchanged for both. */
  Path etc() {
    return isMixed() ? Program.HEARTBEAT3.etc() : first.etc();
  }

  Path commands() {
    return isMixed() ? Program.HEARTBEAT3.commands() : first.commands();
  }
}
