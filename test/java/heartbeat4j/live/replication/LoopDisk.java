package heartbeat4j.live.replication;

import static heartbeat4j.live.replication.DatabaseLab.sh;

import heartbeat4j.live.lab.LabHost;

/**
 * Moves a directory of a lab host to a file system of its own, which can hang or fill up. The
 * host's daemon and database server are stopped while the files move.
 */
final class LoopDisk implements AutoCloseable {
  private final LabHost host;
  private final String directory;
  private final String image;
  private boolean frozen;

  LoopDisk(LabHost host, String directory, String size) {
    this.host = host;
    this.directory = directory;
    this.image = host.namespaces().disk().resolve("loop.img").toString();
    whileStopped(
        """
        truncate -s %3$s %2$s
        mkfs.ext4 -q -m 0 -O ^has_journal -d %1$s %2$s
        owner=$(stat -c %%u:%%g %1$s) mode=$(stat -c %%a %1$s)
        mount -o loop,nobarrier %2$s %1$s
        rmdir %1$s/lost+found
        chown $owner %1$s
        chmod $mode %1$s
        """
            .formatted(directory, image, size));
  }

  /** Every write waits until {@link #thaw}. */
  void freeze() {
    sh(host, "mountpoint -q %s; fsfreeze --freeze %1$s".formatted(directory));
    frozen = true;
  }

  void thaw() {
    sh(host, "fsfreeze --unfreeze " + directory);
    frozen = false;
  }

  /** A large write fails while there is still room for small files. */
  void fill() {
    sh(
        host,
        """
        mountpoint -q %1$s
        cat /dev/zero >%1$s/filler || sync -f %1$s
        n=0
        while head -c 512 /dev/zero >%1$s/filler$n; do n=$((n + 1)); done
        """
            .formatted(directory));
  }

  void free() {
    sh(host, "rm %s/filler*".formatted(directory));
  }

  @Override
  public void close() {
    if (frozen) {
      thaw();
    }
    whileStopped(
        """
        cp -a %1$s %2$s.files
        umount %1$s
        find %1$s -mindepth 1 -delete
        cp -a %2$s.files/. %1$s
        rm -r %2$s %2$s.files
        """
            .formatted(directory, image));
  }

  private void whileStopped(String script) {
    SharedDatabaseLab.stopHeartbeatAndServer(host);
    sh(host, script);
    SharedDatabaseLab.startHeartbeat(host);
  }
}
