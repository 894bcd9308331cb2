package heartbeat4j.daemon.history;

import heartbeat4j.linux.BootClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;

/**
 * A node's two clocks at one instant.
 *
 * @param boot identifies the boot; uptimes are comparable only within one
 * @param uptimeMillis CLOCK_BOOTTIME, which is never stepped
 * @param wallMillis Unix time, which may be wrong
 */
public record ClockReading(long boot, long uptimeMillis, long wallMillis) {
  private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

  /** The clocks of this host. */
  public static Supplier<ClockReading> system() {
    long bootId = readBootId();
    return () ->
        new ClockReading(bootId, BootClock.now().nanos() / 1_000_000, System.currentTimeMillis());
  }

  /** Without a boot ID each process counts as a boot, which only costs precision. */
  private static long readBootId() {
    try {
      return Integer.toUnsignedLong(Files.readString(BOOT_ID).hashCode());
    } catch (IOException _) {
      return System.currentTimeMillis();
    }
  }

  /** The Unix time of the boot, according to this reading. */
  long bootMillis() {
    return wallMillis - uptimeMillis;
  }
}
