package heartbeat4j.live.bench;

import com.google.gson.JsonParser;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.replication.DatabaseLab;
import java.time.Duration;
import java.util.List;

/** Runs the database with heartbeat4j, a witness and a virtual IP, as its commands set that up. */
final class Heartbeat4jDatabase implements ManagedDatabase {
  private static final String FAST_TIMING =
      """
      sed -i 's/^keepalive .*/keepalive 60ms/; s/^deadtime .*/deadtime 500ms/' /etc/ha.d/ha.cf
      ha apply --yes
      """;

  private static final String SLOW_ARCHIVE =
      """
      pg_conftool %1$s main set archive_mode on
      pg_conftool %1$s main set archive_command 'sleep 0.5'
      """
          .formatted(DatabaseLab.VERSION);

  /** With the sample, that makes 100 databases and 10 GB. */
  private static final String MORE_DATABASES =
      """
      runuser -u postgres -- sh -ec '
          createdb more1
          pgbench --initialize --quiet --scale=6 more1
          for n in $(seq 2 99); do createdb --strategy=file_copy --template=more1 more$n; done'
      """;

  /** How the cluster differs from the one of the manual's recipe. */
  enum Variant {
    NONE,
    FAST,
    ARCHIVE,
    LARGE
  }

  private final DatabaseLab hosts;

  Heartbeat4jDatabase(DatabaseLab hosts, Variant variant) {
    this.hosts = hosts;
    if (variant == Variant.ARCHIVE) {
      hosts.dataNodes().forEach(it -> DatabaseLab.sh(it, SLOW_ARCHIVE));
    }
    DatabaseLab.sh(hosts.alice, "systemctl start " + DatabaseLab.UNIT);
    if (variant == Variant.LARGE) {
      DatabaseLab.sh(hosts.alice, MORE_DATABASES);
    }
    startWithoutDatabase(hosts);
    addDatabase(hosts);
    if (variant == Variant.FAST || variant == Variant.LARGE) {
      DatabaseLab.sh(hosts.alice, FAST_TIMING);
    }
  }

  /** Starts a cluster that has only the virtual IP. */
  static void startWithoutDatabase(DatabaseLab hosts) {
    DatabaseLab.sh(hosts.alice, "ha init alice bob --witness carol --yes --vip " + DatabaseLab.VIP);
  }

  static void addDatabase(DatabaseLab hosts) {
    DatabaseLab.sh(hosts.alice, "ha replica init --yes " + DatabaseLab.DATABASE);
  }

  /** The time that {@code ha check} predicts between the owner's last heartbeat and a takeover. */
  Duration takeoverTime() {
    String json = DatabaseLab.sh(hosts.alice, "ha check --json");
    return Duration.ofMillis(
        JsonParser.parseString(json).getAsJsonObject().get("takeover_ms").getAsLong());
  }

  /** Stops all daemons without a failover, and starts the primary's server by hand. */
  void removeManager(LabHost primary, LabHost replica) {
    for (LabHost host : List.of(replica, primary, hosts.carol)) {
      DatabaseLab.sh(host, "systemctl stop heartbeat");
    }
    DatabaseLab.sh(primary, "systemctl start " + DatabaseLab.UNIT);
  }

  void restoreManager(LabHost primary) {
    DatabaseLab.sh(primary, "systemctl stop " + DatabaseLab.UNIT);
    hosts.lab.hosts().forEach(it -> DatabaseLab.sh(it, "systemctl start --no-block heartbeat"));
  }

  @Override
  public DatabaseLab hosts() {
    return hosts;
  }

  @Override
  public List<String> addresses() {
    return List.of(DatabaseLab.VIP);
  }

  @Override
  public boolean isReady() {
    return hosts.lab.hosts().stream().allMatch(it -> it.command("ha", "status").exit() == 0);
  }

  @Override
  public void switchOver(LabHost from, LabHost to) {
    from.command("ha", "move", "--wait", DatabaseLab.VIP, to.name()).mustSucceed();
  }

  @Override
  public void powerOn(LabHost host) {
    hosts.powerOn(host);
  }
}
