package heartbeat4j.live.replication;

import static heartbeat4j.live.replication.DatabaseLab.sh;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import heartbeat4j.live.lab.LabHost;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/**
 * A file system that outlives the boots of its host, and whose writes can be made to hang in the
 * kernel. A process outside the lab keeps it mounted, in a namespace of its own. That process thaws
 * it when its input ends, so nothing stays frozen even if the test's JVM is killed.
 */
final class HangingDisk implements AutoCloseable {
  private static final String KEEPER =
      """
      truncate -s 8G "$0.img"
      mkfs.ext4 -q -m 0 -O ^has_journal "$0.img"
      mkdir "$0"
      mount -o loop,nobarrier,noinit_itable "$0.img" "$0"
      trap 'fsfreeze --unfreeze "$0" 2>/dev/null' EXIT
      trap exit HUP INT TERM PIPE
      chown postgres: "$0"
      findmnt -no SOURCE "$0"
      while read -r option; do fsfreeze "$option" "$0"; echo done; done
      """;

  private final Process keeper;
  private final String device;
  private boolean frozen;

  /** Creates the directory, and an image next to it. */
  HangingDisk(Path directory) {
    try {
      keeper =
          new ProcessBuilder(
                  "setsid", "unshare", "--mount", "sh", "-ec", KEEPER, directory.toString())
              .redirectErrorStream(true)
              .start();
      device = keeper.inputReader(UTF_8).readLine();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    assertNotNull(device, "no loop device");
  }

  void mount(LabHost host, String directory) {
    sh(host, "mkdir -p %s; mount -o nobarrier '%s' %1$s".formatted(directory, device));
  }

  boolean isFrozen() {
    return frozen;
  }

  void setFrozen(boolean wanted) {
    if (wanted != frozen) {
      try {
        keeper.outputWriter(UTF_8).append(wanted ? "--freeze\n" : "--unfreeze\n").flush();
        assertEquals("done", keeper.inputReader(UTF_8).readLine());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      frozen = wanted;
    }
  }

  /** The kernel releases the device once the host has unmounted it too. */
  @Override
  public void close() {
    try {
      keeper.getOutputStream().close();
    } catch (IOException _) {
      // The keeper has ended, and has thawed the disk.
    }
    keeper.onExit().join();
  }
}
