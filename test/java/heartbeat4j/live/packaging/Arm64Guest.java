package heartbeat4j.live.packaging;

import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.Shell;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The emulated guest of test/lab/debian13.sh, which takes the place of a lab's second host. */
final class Arm64Guest {
  static final String MAC_ADDRESS = "52:54:00:00:00:06";

  /** The guest's end of the serial cable. */
  static final String SERIAL_DEVICE = "/dev/hvc0";

  private static final String SCRIPT = Lab.DIRECTORY.resolve("debian13.sh").toString();
  private static final Pattern CABLE = Pattern.compile("redirected to (\\S+) \\(label cable\\)");

  /** For one command or state, under emulation on a busy machine; then the test fails. */
  private static final Duration WAIT_MAX = Duration.ofMinutes(30);

  private final Lab lab;
  private final LabHost host;

  private Arm64Guest(Lab lab) {
    this.lab = lab;
    this.host = lab.hosts().get(1);
  }

  static Arm64Guest boot(Lab lab) {
    Arm64Guest guest = new Arm64Guest(lab);
    guest.host.setDaemon(List.of(SCRIPT, "boot"));
    guest.host.startDaemon();
    guest.await(
        "the guest has booted",
        () -> {
          assertTrue(guest.host.daemonRuns(), () -> guest.host.log("console"));
          return guest.succeeds("systemctl is-system-running --wait");
        });
    return guest;
  }

  /** The other end of the serial cable, a terminal that every host of the lab can open. */
  String serialCable() {
    Matcher cable = CABLE.matcher(host.log("console"));
    assertTrue(cable.find(), () -> host.log("console"));
    return cable.group(1);
  }

  /** Runs a shell script that must succeed, and returns its output. */
  String run(String script) {
    return attempt(script).mustSucceed().line();
  }

  boolean succeeds(String script) {
    return attempt(script).exit() == 0;
  }

  Shell.Output attempt(String script) {
    return attempt(script, Path.of("/dev/null"));
  }

  /** Runs a shell script whose standard input is a file of this machine. */
  Shell.Output attempt(String script, Path input) {
    String ssh = "exec \"$0\" ssh \"set -e; $1\" <\"$2\"";
    String file = input.toAbsolutePath().toString();
    return lab.script(List.of("run", "switch", "sh", "-c", ssh, SCRIPT, script, file), WAIT_MAX);
  }

  void await(String fact, BooleanSupplier holds) {
    Await.until(fact, WAIT_MAX, this::diagnostics, holds);
    System.out.printf("%tT %s%n", LocalTime.now(ZoneOffset.UTC), fact);
  }

  String diagnostics() {
    return lab.diagnostics() + "===== the guest's journal\n" + attempt("journalctl -n 120").text();
  }

  void powerCut() {
    host.powerCut();
  }
}
