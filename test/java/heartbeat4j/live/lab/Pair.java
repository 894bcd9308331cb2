package heartbeat4j.live.lab;

import java.nio.file.Path;

/**
 * The implementations on the two hosts, primary first: C is Heartbeat 3.0.6, J is heartbeat4j. CC
 * runs no code of this project; it is the control which shows that a test describes Heartbeat 3.
 */
public enum Pair {
  CC(Program.C, Program.C),
  CJ(Program.C, Program.JAVA),
  JC(Program.JAVA, Program.C),
  JJ(Program.JAVA, Program.JAVA);

  private final Program first;
  private final Program other;

  Pair(Program first, Program other) {
    this.first = first;
    this.other = other;
  }

  public static Pair underTest() {
    return switch (Program.underTest()) {
      case JAVA -> JJ;
      case C -> CC;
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
    return isMixed() ? Program.C.etc() : first.etc();
  }

  Path commands() {
    return isMixed() ? Program.C.commands() : first.commands();
  }
}
