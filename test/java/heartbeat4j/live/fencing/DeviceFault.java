package heartbeat4j.live.fencing;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.MockWatchdog;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Makes a daemon's writes to its mock watchdog block or fail, as a BMC that restarts does. The
 * fault is injected by strace, and ends with {@link #close}.
 */
final class DeviceFault implements AutoCloseable {
  private static final Path STRACE = Path.of("/usr/bin/strace");
  private static final String PID_FILE = "/run/strace.pid";
  private static final String LOG = "strace";

  private final LabHost host;

  private DeviceFault(LabHost host) {
    this.host = host;
  }

  static void assumeAvailable() {
    assumeTrue(Files.isExecutable(STRACE), STRACE + " is not installed");
  }

  static DeviceFault blockWrites(Lab lab, LabHost host) {
    return inject(lab, host, "delay_enter=900s");
  }

  /** Only the next write fails. */
  static DeviceFault refuseWrite(Lab lab, LabHost host) {
    return inject(lab, host, "error=EINVAL:when=1");
  }

  /** Returns when a write has met the fault. */
  private static DeviceFault inject(Lab lab, LabHost host, String fault) {
    host.runInBackground(
        LOG,
        "sh",
        "-c",
        "echo $$ >%s; exec %s -f -qq -p %s -e signal=none -e trace=write -P %s -e inject=write:%s"
            .formatted(
                PID_FILE,
                STRACE,
                host.namespaces().daemon().orElseThrow(),
                MockWatchdog.DEVICE,
                fault));
    lab.await("a write meets the fault", () -> host.log(LOG).contains("write("));
    return new DeviceFault(host);
  }

  @Override
  public void close() {
    String script = "read -r pid <$0; kill $pid; timeout 60 tail -s 0.1 --pid=$pid -f /dev/null";
    host.run("sh", "-c", script + "; : >/var/log/" + LOG, PID_FILE);
  }
}
