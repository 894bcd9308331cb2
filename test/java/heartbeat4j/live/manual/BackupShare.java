package heartbeat4j.live.manual;

import static heartbeat4j.live.replication.DatabaseLab.localSql;

import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.replication.DatabaseLab;
import java.nio.file.Files;
import java.nio.file.Path;

/** Provides the manual's /mnt/backup, and prepares the lab's hosts for pgBackRest. */
final class BackupShare {
  /** A directory of the lab stands for the NFS share. The hosts share /tmp and /var/spool. */
  private static final String BOOT =
      """
      install -d -o postgres -g postgres "$0" /var/log/pgbackrest /run/pgbackrest
      mount -t tmpfs -o mode=755 tmpfs /mnt
      mkdir -p /mnt/backup /etc/pgbackrest/conf.d
      mount --bind "$0" /mnt/backup
      printf '[global]\\nlock-path=/run/pgbackrest\\nspool-path=/run/pgbackrest\\n' \\
        >/etc/pgbackrest/conf.d/lab.conf
      """;

  private BackupShare() {}

  static void mount(DatabaseLab hosts) {
    LabCondition.need(
        Files.isExecutable(Path.of("/usr/bin/pgbackrest")),
        "pgBackRest is missing; apt-get install pgbackrest");
    String share = hosts.lab.directory().resolve("backup").toString();
    hosts.runAtEachBoot(it -> it.run("sh", "-ec", BOOT, share).mustSucceed());
  }

  static void archiveAll(DatabaseLab hosts, LabHost primary) {
    String segment = localSql(primary, "select pg_walfile_name(pg_switch_wal())");
    String data = localSql(primary, "show data_directory");
    String ready = data + "/pg_wal/archive_status/" + segment + ".ready";
    hosts.await(segment + " is archived", () -> primary.run("test", "-e", ready).exit() != 0);
  }
}
