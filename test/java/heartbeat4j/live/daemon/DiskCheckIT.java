package heartbeat4j.live.daemon;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.KeyRotationMarker;
import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Sandbox;
import heartbeat4j.protocol.model.status.StatusProblem;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** A daemon notices by itself that its next start would fail, and that the cause is repaired. */
@LabTest
class DiskCheckIT {
  private static final String READABLE = "rw-r--r--";
  private static final String ERROR_IN_HA_CF = "ha.cf has an error in line 1";

  @Test
  void brokenFilesAndAFullStateDirectoryAreReportedUntilTheyAreRepaired() {
    try (Sandbox sandbox = new Sandbox()) {
      Path disk = sandbox.mount("lib", "size=256k");
      // The daemon keeps waiting for its peer, and so never starts the load balancer.
      String haCf = sandbox.haCf() + "initdead 3600\n";
      sandbox.write("etc/ha.cf", READABLE, haCf);
      sandbox.write("etc/haresources", READABLE, "other director::lb.cf\n");
      sandbox.write("etc/lb.cf", READABLE, "nonsense\n");
      sandbox.start();
      awaitStatus(sandbox, "the load balancer refuses", true);

      sandbox.write("etc/lb.cf", READABLE, "checktimeout = 3\n");
      sandbox.write("etc/ha.cf", "rw-------", "wrapped-password\n" + haCf);
      sandbox.run("dd", "if=/dev/zero", "of=" + disk + "/filler", "bs=4k");

      sandbox.awaitLog("The configuration on disk is unusable: ha.cf:1: unknown directive");
      awaitStatus(sandbox, "state_unwritable", true);
      String status = status(sandbox);
      assertTrue(status.contains("configuration_invalid"), status);
      assertTrue(status.contains(ERROR_IN_HA_CF), status);
      assertFalse(status.contains("wrapped-password"), status);

      sandbox.write("etc/ha.cf", READABLE, haCf);
      sandbox.run("rm", disk + "/filler").mustSucceed();
      String check = sandbox.command("ha", "check").text();
      assertTrue(check.contains(": valid: 0 errors"), check);
      assertFalse(check.contains(ERROR_IN_HA_CF), check);

      sandbox.awaitLog("The state directory is writable again");
      awaitStatus(sandbox, "configuration_invalid", false);
      assertFalse(status(sandbox).contains(StatusProblem.Code.STATE_UNWRITABLE.id()));
      assertUnfinishedChangesAreReported(sandbox, haCf);
    }
  }

  /** Only the edits that all nodes must load together are a warning. */
  private static void assertUnfinishedChangesAreReported(Sandbox sandbox, String haCf) {
    String keys = sandbox.read("etc/authkeys");
    String twoKeys = keys + "9 sha1 0123456789abcdef0123\n";
    sandbox.write("etc/authkeys", "rw-------", twoKeys);
    sandbox.write("etc/ha.cf", READABLE, haCf + "witness third\n");
    awaitStatus(sandbox, "run ha node add third --witness", true);
    awaitStatus(sandbox, "keys_not_loaded", true);

    sandbox.write("etc/ha.cf", READABLE, haCf);
    sandbox.command("ha", "reload").mustSucceed();
    String status = status(sandbox);
    assertFalse(status.contains("_not_loaded") || status.contains("unfinished"), status);

    sandbox.write("etc/ha.cf", READABLE, haCf + "debug 1\n");
    sandbox.write("etc/authkeys", "rw-------", KeyRotationMarker.PREFIX + "9\n" + twoKeys);
    awaitStatus(sandbox, "key_rotation_unfinished", true);
    assertFalse(status(sandbox).contains("_not_loaded"));
  }

  private static void awaitStatus(Sandbox sandbox, String text, boolean present) {
    Await.until(
        "the status " + (present ? "has " : "lacks ") + text,
        () -> status(sandbox),
        () -> {
          String status = status(sandbox);
          return status.contains("\"problems\"") && status.contains(text) == present;
        });
  }

  private static String status(Sandbox sandbox) {
    return sandbox.command("ha", "status", "--json").text();
  }
}
