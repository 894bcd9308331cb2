package heartbeat4j.live.manual;

import static heartbeat4j.live.replication.DatabaseLab.localSql;
import static heartbeat4j.live.replication.DatabaseLab.sh;

import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.ManualPage;
import heartbeat4j.live.replication.DatabaseLab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Adds the machine's PgBouncer to the group of a database, as the manual does. */
final class ConnectionPool {
  static final String ADDRESS = DatabaseLab.VIP + ":6432";

  private static final String WRITE_UNIT =
      "printf '%s' \"$0\" >/etc/systemd/system/pgbouncer.service";

  private ConnectionPool() {}

  /** alice must be the primary, and have the recipe's table "orders". */
  static void add(ManualPage page, DatabaseLab hosts) throws IOException {
    LabCondition.need("pgbouncer", "pgbouncer");
    String unit = Files.readString(Path.of("/lib/systemd/system/pgbouncer.service"));
    ManualPage section = page.section("Pool connections with PgBouncer");
    localSql(hosts.alice, "alter role shop password 'change-me'");
    // A lab host loses its units at each boot.
    hosts.runAtEachBoot(host -> {
      host.run("sh", "-c", WRITE_UNIT, unit).mustSucceed();
      sh(host, section.blocks("sh both"));
    });
    Guide.follow(section, hosts);
  }
}
