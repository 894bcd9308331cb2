package heartbeat4j.live.replication;

import static heartbeat4j.live.replication.DatabaseLab.CONFIG_DIRECTORY;
import static heartbeat4j.live.replication.DatabaseLab.DATA_DIRECTORY;
import static heartbeat4j.live.replication.DatabaseLab.localSql;
import static heartbeat4j.live.replication.DatabaseLab.sh;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.bench.PatroniDatabase;
import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Adopts the servers of a Patroni that keeps their configuration in the data, as by default. */
@LabTest
@Tag("services")
@ResourceLock(SharedDatabaseLab.SECOND_LAB)
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class PatroniLayoutIT {
  private static final Path UNIT = Path.of("/lib/systemd/system/patroni.service");

  private static final String START =
      """
      if [ -d %2$s ]; then
        cp -p %1$s/*.conf %2$s
        sed -Ei '/^(data_directory|(hba|ident|external_pid)_file|include_dir)/d' %2$s/*ql.conf
        echo 'host shop shop samenet trust' >>%2$s/pg_hba.conf
      fi
      rm -r %1$s; sed -i /config_dir/d /etc/patroni/config.yml
      systemctl enable --now patroni
      """
          .formatted(CONFIG_DIRECTORY, DATA_DIRECTORY);

  private static final String INIT =
      "ha replica init %s --bindir /usr/lib/postgresql/%s/bin --data %s --yes"
          .formatted(DatabaseLab.DATABASE, DatabaseLab.VERSION, DATA_DIRECTORY);

  @Test
  void configurationMovesOnlyAfterPatroniHasStoppedAndNoDataIsCopied() throws IOException {
    LabCondition.need(
        Files.exists(UNIT) && Files.exists(Path.of("/usr/bin/etcd")),
        "Patroni is missing; apt-get install patroni python3-etcd etcd-server");
    try (DatabaseLab hosts = DatabaseLab.withPackages(DatabaseLab.Carol.WITNESS)) {
      localSql(hosts.alice, "create role shop login");
      localSql(hosts.alice, "create database shop owner shop");
      for (LabHost host : hosts.dataNodes()) {
        sh(host, "systemctl stop " + DatabaseLab.UNIT);
        host.write("etc/systemd/system/patroni.service", "rw-r--r--", Files.readString(UNIT));
      }
      hosts.await("bob is synchronous", new PatroniDatabase(hosts, it -> sh(it, START))::isReady);
      sh(hosts.alice, "patronictl -c /etc/patroni/config.yml pause --wait");
      hosts.createCluster();
      try (RowClient client = RowClient.start(hosts)) {
        String refusal = hosts.alice.run("sh", "-c", INIT).text();
        assertTrue(refusal.contains("Patroni still controls the server"), refusal);
        sh(hosts.alice, "test ! -e " + CONFIG_DIRECTORY);
        hosts.dataNodes().forEach(it -> sh(it, "systemctl disable --now patroni"));

        String output = sh(hosts.alice, INIT);

        System.out.println(output);
        assertTrue(output.contains("bob: adopted the replica"), output);
        assertFalse(output.contains("copied the data"), output);
        SharedDatabaseLab.moveTo(hosts.bob);
        client.awaitCommit();
        hosts.awaitOk();
        client.assertNoneMissing();
      }
    }
  }
}
