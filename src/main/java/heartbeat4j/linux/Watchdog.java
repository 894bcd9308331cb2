package heartbeat4j.linux;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import heartbeat4j.protocol.model.Durations;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * The kernel's watchdog device: once it is open, the host reboots unless it is fed in time. Used by
 * one thread, which any call may block: some drivers ignore O_NONBLOCK.
 *
 * <p>In tests a named pipe can replace the device. Its reader receives the same bytes, and each new
 * timeout as a line such as {@code T10}.
 */
public final class Watchdog {
  private static final int O_WRONLY = 1;
  private static final int O_NONBLOCK = 0x800;
  private static final int O_CLOEXEC = 0x80000;
  private static final long WDIOC_SETTIMEOUT = 0xC0045706L;
  private static final long WDIOC_GETTIMEOUT = 0x80045707L;
  private static final long WDIOC_GETSUPPORT = 0x80285700L;
  private static final int WDIOF_MAGICCLOSE = 0x100;
  private static final int WDIOF_ALARMONLY = 0x400;

  /** The size of struct watchdog_info, which begins with the WDIOF flags. */
  private static final int INFO_INTS = 10;

  private static final int IDENTITY_OFFSET = 2 * Integer.BYTES;

  /** The identity of ipmi_watchdog, which implements magic close but reports no flags. */
  private static final String IPMI = "IPMI";

  /** The device number of /dev/watchdog, which is a second name for watchdog0. */
  private static final String LEGACY_DEVICE = "10:130";

  private static final int S_IFMT = 0xF000;
  private static final int S_IFIFO = 0x1000;
  private static final int S_IFCHR = 0x2000;
  private static final byte KEEPALIVE = '\0';

  /** The "magic close" character: written before closing, it disarms the device. */
  private static final byte DISARM = 'V';

  /** The minimum difference between the watchdog timeout and deadtime. */
  private static final Duration MARGIN = Duration.ofMillis(10);

  private static final MethodHandle IOCTL =
      NativeCalls.bindWithErrno(
          "ioctl",
          FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS),
          Linker.Option.firstVariadicArg(2));
  private static final MethodHandle WRITE =
      NativeCalls.bindWithErrno(
          "write", NativeCalls.descriptorReturningLong(JAVA_INT, ADDRESS, JAVA_LONG));

  private final String device;
  private final int descriptor;
  private final IntFunction<Driver> driverOfDescriptor;
  private final Path sysfs;
  private final int fileType;
  private Driver driver;
  private Optional<String> defect;

  private Watchdog(
      String device, int descriptor, IntFunction<Driver> driverOfDescriptor, Path sysfs) {
    this.device = device;
    this.descriptor = descriptor;
    this.driverOfDescriptor = driverOfDescriptor;
    this.sysfs = sysfs;
    this.fileType = fileTypeOf(device);
    examineDriver();
  }

  /** The result of opening the device. */
  public sealed interface Opened {
    /** It must be fed from now on. */
    record Armed(Watchdog watchdog) implements Opened {}

    /**
     * The device could not be opened, so no watchdog protects this host.
     *
     * @param reason cause and fix
     */
    record Failed(String reason) implements Opened {}
  }

  /** The result of setting the timeout. */
  public sealed interface Limit {
    /** The machine is reset when it was not fed for this long. */
    record Set(int seconds) implements Limit {}

    /** The device has refused the request, and reports this timeout. */
    record Kept(int seconds) implements Limit {}

    /** The device neither accepts a timeout nor reports its own. */
    record Unchanged(String reason) implements Limit {}
  }

  /** What a driver reports about itself in struct watchdog_info. */
  public record Driver(int flags, String identity) {}

  public static Opened open(String device) {
    return open(device, Watchdog::queryDriver, Path.of("/sys"));
  }

  /** As above, with the sources of the driver's properties, which tests replace. */
  public static Opened open(String device, IntFunction<Driver> driverOfDescriptor, Path sysfs) {
    try {
      byte[] path = device.getBytes(StandardCharsets.UTF_8);
      int descriptor = Libc.open(path, O_WRONLY | O_NONBLOCK | O_CLOEXEC);
      return new Opened.Armed(new Watchdog(device, descriptor, driverOfDescriptor, sysfs));
    } catch (NativeCallException e) {
      return new Opened.Failed(describeOpenFailure(e));
    }
  }

  private void examineDriver() {
    driver = driverOfDescriptor.apply(descriptor);
    defect = findUnreliableReason(device, driver, sysfs);
  }

  /** This query does not restart the timer. */
  private static Driver queryDriver(int descriptor) {
    try (Arena arena = Arena.ofConfined()) {
      // The extra zeros terminate an identity that fills its field.
      MemorySegment info = arena.allocate(JAVA_INT, INFO_INTS + 1);
      NativeCalls.callChecked(
          errno -> (int) IOCTL.invokeExact(errno, descriptor, WDIOC_GETSUPPORT, info));
      return new Driver(info.get(JAVA_INT, 0), info.getString(IDENTITY_OFFSET));
    } catch (NativeCallException e) {
      // ENOTTY means a named pipe that stands in for the device, or another kind of file,
      // which setTimeout() reports.
      return new Driver(e.errno() == NativeCallException.ENOTTY ? WDIOF_MAGICCLOSE : 0, "");
    }
  }

  private static Optional<String> findUnreliableReason(String device, Driver driver, Path sysfs) {
    if (driver.identity().equals(IPMI)) {
      return readAttribute(sysfs.resolve("module/ipmi_watchdog/parameters/action")).equals("none")
          ? Optional.of(device + " never resets the host; load ipmi_watchdog with action=reset")
          : Optional.empty();
    }
    String fix = "; use another device, for example softdog";
    if ((driver.flags() & WDIOF_ALARMONLY) != 0) {
      return Optional.of(device + " only raises an alarm and never resets the host" + fix);
    }
    if ((driver.flags() & WDIOF_MAGICCLOSE) == 0 && !hasNowayout(device, driver, sysfs)) {
      return Optional.of(device + " lacks magic close, so a daemon crash disarms it" + fix);
    }
    return Optional.empty();
  }

  /** With nowayout, closing never stops the timer. */
  private static boolean hasNowayout(String device, Driver driver, Path sysfs) {
    try {
      long rdev = (long) Files.getAttribute(Path.of(device), "unix:rdev");
      // Watchdogs have minor numbers below 256.
      String number = (rdev >> 8) + ":" + (rdev & 0xff);
      Path entry =
          sysfs.resolve(
              number.equals(LEGACY_DEVICE) ? "class/watchdog/watchdog0" : "dev/char/" + number);
      // If a driver outside the watchdog core has /dev/watchdog, watchdog0 is another device.
      return readAttribute(entry.resolve("identity")).equals(driver.identity().strip())
          && readAttribute(entry.resolve("nowayout")).equals("1");
    } catch (IOException _) {
      return false;
    }
  }

  /** Empty if sysfs does not have it. */
  private static String readAttribute(Path file) {
    try {
      return Files.readString(file).strip();
    } catch (IOException _) {
      return "";
    }
  }

  /** Why the device may not reset the host when the daemon fails. It must still be fed. */
  public Optional<String> unreliableReason() {
    if (defect.isPresent()) {
      // A failed query of the driver also looks like a defect.
      examineDriver();
    }
    return defect;
  }

  private static String describeOpenFailure(NativeCallException cause) {
    String fix =
        switch (cause.errno()) {
          case NativeCallException.EBUSY ->
              "; another program is using it (systemd's RuntimeWatchdogSec, the"
                  + " watchdog package)";
          case NativeCallException.ENOENT -> "; load a driver, for example: modprobe softdog";
          default -> "";
        };
    return cause.getMessage() + fix;
  }

  /**
   * The timeout of a device that is fed with each heartbeat. It expires before the peers declare
   * this node dead, if possible even when they missed its last heartbeat. Where whole seconds would
   * leave a healthy daemon too little time, it expires just after deadtime.
   */
  public static int timeoutSecondsFor(Duration keepalive, Duration deadtime) {
    long minMillis = Math.max(keepalive.toMillis() * 3, deadtime.toMillis()) / 2;
    for (int missed = 1; missed >= 0; missed--) {
      long seconds =
          deadtime.minus(Durations.multiply(keepalive, missed)).minus(MARGIN).toSeconds();
      if (seconds * 1000 >= minMillis) {
        return Math.toIntExact(seconds);
      }
    }
    return timeoutSecondsAbove(deadtime);
  }

  /** The shortest timeout that is longer than that time. */
  public static int timeoutSecondsAbove(Duration time) {
    return Math.toIntExact(time.plus(MARGIN).plusSeconds(1).minusNanos(1).toSeconds());
  }

  /** Requests a timeout, which also feeds the device. It may choose or keep another one. */
  public Limit setTimeout(int seconds) {
    if (isPipe()) {
      byte[] line = ("T" + seconds + "\n").getBytes(StandardCharsets.US_ASCII);
      return write(line) instanceof Outcome.Failed(String reason)
          ? new Limit.Unchanged(reason)
          : new Limit.Set(seconds);
    }
    Limit set = timeoutIoctl(WDIOC_SETTIMEOUT, seconds);
    if (set instanceof Limit.Set) {
      return set;
    }
    Limit current = timeoutIoctl(WDIOC_GETTIMEOUT, 0);
    return current instanceof Limit.Set(int kept) ? new Limit.Kept(kept) : current;
  }

  /** Whether this is the timer of a BMC, which the kernel calls before it reboots. */
  public boolean isBmc() {
    return fileType == S_IFCHR && driver.identity().equals(IPMI);
  }

  public boolean isPipe() {
    return fileType == S_IFIFO;
  }

  /** Returns 0 if the type is unknown. */
  private static int fileTypeOf(String device) {
    try {
      return (int) Files.getAttribute(Path.of(device), "unix:mode") & S_IFMT;
    } catch (IOException _) {
      return 0;
    }
  }

  private Limit timeoutIoctl(long request, int value) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment seconds = arena.allocateFrom(JAVA_INT, value);
      NativeCalls.callChecked(
          errno -> (int) IOCTL.invokeExact(errno, descriptor, request, seconds));
      return new Limit.Set(seconds.get(JAVA_INT, 0));
    } catch (NativeCallException e) {
      return new Limit.Unchanged(
          e.errno() == NativeCallException.ENOTTY
              ? device + " is not a watchdog device"
              : "cannot read the timeout of " + device + ": " + e.getMessage());
    }
  }

  public Outcome feed() {
    return write(KEEPALIVE);
  }

  private Outcome write(byte... values) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment bytes = arena.allocateFrom(JAVA_BYTE, values);
      long written =
          NativeCalls.callChecked(
              errno -> (long) WRITE.invokeExact(errno, descriptor, bytes, bytes.byteSize()));
      return written == values.length
          ? new Outcome.Done()
          : failureOutcome("write to", "short write");
    } catch (NativeCallException e) {
      return failureOutcome("write to", e.getMessage());
    }
  }

  private Outcome failureOutcome(String operation, String cause) {
    return new Outcome.Failed(
        "cannot %s watchdog device %s: %s".formatted(operation, device, cause));
  }

  /** Makes a {@link #close} that follows disarm the device, unless the driver has nowayout. */
  public Outcome disarmOnClose() {
    return write(DISARM);
  }

  /** Closes the device. Unless disarmed, it resets the host if it is not reopened in time. */
  public Outcome close() {
    try {
      Libc.close(descriptor);
      return new Outcome.Done();
    } catch (NativeCallException e) {
      return failureOutcome("close", e.getMessage());
    }
  }
}
