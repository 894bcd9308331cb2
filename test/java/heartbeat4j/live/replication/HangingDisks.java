package heartbeat4j.live.replication;

import static heartbeat4j.live.replication.DatabaseLab.sh;

import heartbeat4j.live.lab.LabHost;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Gives each data node a {@link HangingDisk} for its data, one for its log, and one that stands for
 * its mount of the shared archive. Close this before the lab, whose hosts cannot end while they
 * wait.
 */
final class HangingDisks implements AutoCloseable {
  private static final String HOME = "/var/lib/postgresql";

  /** The commands of the manual, after a write that hangs like a mount whose server has gone. */
  private static final String ARCHIVE_SETTINGS =
      """
      archive_mode = on
      archive_timeout = 30s
      archive_command = 'touch HOME/mount/used; f=HOME/archive/%f; \
      test -e $f || { cp %p $f.$$ && mv $f.$$ $f; }; cmp %p $f'
      restore_command = 'touch HOME/mount/used; cp HOME/archive/%f %p'
      """
          .replace("HOME", HOME);

  /** What a disk holds. */
  enum Use {
    DATA(HOME + "/" + DatabaseLab.VERSION),
    LOG(HOME + "/wal"),
    ARCHIVE(HOME + "/mount");

    private final String directory;

    Use(String directory) {
      this.directory = directory;
    }
  }

  private final Map<String, Map<Use, HangingDisk>> disks = new HashMap<>();
  private final List<HangingDisk> all = new ArrayList<>();

  /** Moves the data of the new PostgreSQL clusters, before any daemon runs. */
  void install(DatabaseLab cluster) {
    Path lab = cluster.lab.directory();
    sh(cluster.alice, "install -d -o postgres -g postgres " + lab.resolve("archive"));
    for (LabHost host : cluster.dataNodes()) {
      for (Use use : Use.values()) {
        all.add(new HangingDisk(lab.resolve(host.name() + "-" + use)));
        disks.computeIfAbsent(host.name(), _ -> new EnumMap<>(Use.class)).put(use, all.getLast());
      }
      sh(
          host,
          "systemctl stop %s; mv %s %s/new"
              .formatted(DatabaseLab.UNIT, DatabaseLab.DATA_DIRECTORY, HOME));
    }
    cluster.runAtEachBoot(host -> {
      disks.get(host.name()).forEach((use, disk) -> disk.mount(host, use.directory));
      sh(host, "mkdir -p %s/archive; mount --bind %s/archive %1$s/archive".formatted(HOME, lab));
    });
    for (LabHost host : cluster.dataNodes()) {
      sh(
          host,
          """
          mv %1$s/new/pg_wal %2$s/main
          runuser -u postgres -- ln -s %2$s/main %1$s/new/pg_wal
          mv %1$s/new %3$s
          systemctl start %4$s
          """
              .formatted(HOME, Use.LOG.directory, DatabaseLab.DATA_DIRECTORY, DatabaseLab.UNIT));
    }
    // The first copy takes these settings to the other nodes.
    String file = DatabaseLab.CONFIG_DIRECTORY + "/conf.d/archive.conf";
    cluster.alice.run("sh", "-c", "printf %s \"$1\" >$0", file, ARCHIVE_SETTINGS).mustSucceed();
  }

  /** False if the host has no such disk, or if that hangs already. */
  boolean freeze(LabHost host, Use use) {
    HangingDisk disk = disksOf(host.name()).get(use);
    if (disk == null || disk.isFrozen()) {
      return false;
    }
    disk.setFrozen(true);
    return true;
  }

  void thaw(LabHost host, Use use) {
    disksOf(host.name()).get(use).setFrozen(false);
  }

  void thawAll(LabHost host) {
    disksOf(host.name()).values().forEach(it -> it.setFrozen(false));
  }

  boolean isAnyFrozen(LabHost host) {
    return disksOf(host.name()).values().stream().anyMatch(HangingDisk::isFrozen);
  }

  /** Whether the node's server cannot write; that does not depend on the archive. */
  boolean blocksServer(String node) {
    return disksOf(node).entrySet().stream()
        .anyMatch(it -> it.getKey() != Use.ARCHIVE && it.getValue().isFrozen());
  }

  private Map<Use, HangingDisk> disksOf(String node) {
    return disks.getOrDefault(node, Map.of());
  }

  @Override
  public void close() {
    all.forEach(HangingDisk::close);
  }
}
