package heartbeat4j.live.bench;

import static java.util.stream.Collectors.joining;

import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.replication.DatabaseLab;
import java.util.List;
import java.util.function.Consumer;

/** Runs the database with Patroni in Debian's layout, and etcd on all three hosts. */
public final class PatroniDatabase implements ManagedDatabase {
  private static final String CONFIG_FILE = "/etc/patroni/config.yml";

  /** The parameters are those of {@code ha replica init}. The watchdog would be the machine's. */
  private static final String CONFIG =
      """
      scope: bench
      name: %1$s
      etcd3:
        hosts: %3$s
      restapi:
        listen: %2$s:8008
        connect_address: %2$s:8008
      watchdog:
        mode: "off"
      bootstrap:
        dcs:
          ttl: %4$d
          loop_wait: %5$d
          retry_timeout: %6$d
          synchronous_mode: true
          postgresql:
            use_pg_rewind: true
            parameters:
              wal_keep_size: 1GB
              wal_log_hints: "on"
              wal_retrieve_retry_interval: 200ms
              wal_sender_timeout: 6s
              wal_receiver_timeout: 6s
      postgresql:
        listen: "*:5432"
        connect_address: %2$s:5432
        use_unix_socket: true
        bin_dir: /usr/lib/postgresql/%7$s/bin
        config_dir: %8$s
        data_dir: %9$s
        basebackup:
          checkpoint: fast
        authentication:
          superuser:
            username: postgres
          replication:
            username: postgres
      """;

  private static final String ETCD =
      """
      exec etcd --name %1$s --data-dir /var/lib/postgresql/etcd --initial-cluster %3$s \\
          --listen-peer-urls http://%2$s:2380 --initial-advertise-peer-urls http://%2$s:2380 \\
          --listen-client-urls http://%2$s:2379 --advertise-client-urls http://%2$s:2379 \\
          >>/var/log/etcd.log 2>&1
      """;

  private static final String PATRONI =
      "cd /; exec runuser -u postgres -- patroni " + CONFIG_FILE + " >>/var/log/patroni.log 2>&1";

  /** Patroni's timing, in seconds. */
  record Timing(int ttl, int loopWait, int retryTimeout) {
    static final Timing DEFAULTS = new Timing(30, 10, 10);
    static final Timing FASTEST = new Timing(20, 1, 3);
  }

  private final DatabaseLab hosts;
  private final Consumer<LabHost> launcher;

  /** Starts the cluster; it is ready once bob has copied the data. */
  PatroniDatabase(DatabaseLab hosts, Timing timing) {
    this(hosts, timing, PatroniDatabase::startPatroni);
  }

  /** With the fastest timing, and with another way to start Patroni on a host. */
  public PatroniDatabase(DatabaseLab hosts, Consumer<LabHost> launcher) {
    this(hosts, Timing.FASTEST, launcher);
  }

  private PatroniDatabase(DatabaseLab hosts, Timing timing, Consumer<LabHost> launcher) {
    this.hosts = hosts;
    this.launcher = launcher;
    hosts.lab.hosts().forEach(this::startEtcd);
    for (LabHost host : hosts.dataNodes()) {
      host.write(CONFIG_FILE.substring(1), "rw-r--r--", config(host, timing));
      DatabaseLab.sh(
          host,
          "echo 'host replication,postgres postgres samenet trust' >>%s/pg_hba.conf"
              .formatted(DatabaseLab.CONFIG_DIRECTORY));
    }
    hosts.bob.run("rm", "-r", DatabaseLab.DATA_DIRECTORY).mustSucceed();
    launcher.accept(hosts.alice);
    hosts.await("alice is Patroni's leader", () -> hasRole(hosts.alice, "primary"));
    launcher.accept(hosts.bob);
  }

  private String config(LabHost host, Timing timing) {
    return CONFIG.formatted(
        host.name(),
        host.address(),
        hosts.lab.hosts().stream().map(it -> it.address() + ":2379").collect(joining(",")),
        timing.ttl(),
        timing.loopWait(),
        timing.retryTimeout(),
        DatabaseLab.VERSION,
        DatabaseLab.CONFIG_DIRECTORY,
        DatabaseLab.DATA_DIRECTORY);
  }

  private void startEtcd(LabHost host) {
    String members =
        hosts.lab.hosts().stream()
            .map(it -> "%s=http://%s:2380".formatted(it.name(), it.address()))
            .collect(joining(","));
    host.runInBackground(
        "console", "sh", "-c", ETCD.formatted(host.name(), host.address(), members));
  }

  private static void startPatroni(LabHost host) {
    host.runInBackground("console", "sh", "-c", PATRONI);
  }

  private boolean hasRole(LabHost host, String role) {
    String url = "http://%s:8008/%s".formatted(host.address(), role);
    return hosts.lab.client().run("curl", "--fail", "--max-time", "2", url).exit() == 0;
  }

  @Override
  public DatabaseLab hosts() {
    return hosts;
  }

  @Override
  public List<String> addresses() {
    return hosts.dataNodes().stream().map(LabHost::address).toList();
  }

  @Override
  public boolean isReady() {
    return hosts.dataNodes().stream().anyMatch(it -> hasRole(it, "synchronous"))
        && hosts.dataNodes().stream().anyMatch(it -> hasRole(it, "primary"));
  }

  @Override
  public void switchOver(LabHost from, LabHost to) {
    DatabaseLab.sh(
        from,
        "patronictl -c %s switchover --master %s --candidate %s --force"
            .formatted(CONFIG_FILE, from.name(), to.name()));
  }

  @Override
  public void powerOn(LabHost host) {
    hosts.powerOnWithoutHeartbeat(host);
    startEtcd(host);
    launcher.accept(host);
  }
}
