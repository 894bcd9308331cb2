package heartbeat4j.linux;

import heartbeat4j.protocol.model.Moment;

/** Reads CLOCK_BOOTTIME, the clock on which all protocol decisions are based. */
public final class BootClock {
  private BootClock() {}

  public static Moment now() {
    return new Moment(Libc.bootTimeNanos());
  }
}
