package heartbeat4j.cli;

/** Starts {@code hb_standby}. */
public final class HbStandby {
  private HbStandby() {}

  public static void main(String[] arguments) {
    heartbeat4j.tools.HbStandby.main(arguments);
  }
}
