package heartbeat4j.cli;

/** Starts {@code hb_takeover}. */
public final class HbTakeover {
  private HbTakeover() {}

  public static void main(String[] arguments) {
    heartbeat4j.tools.HbTakeover.main(arguments);
  }
}
