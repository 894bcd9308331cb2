package heartbeat4j.live.replication;

import com.google.gson.JsonParser;
import heartbeat4j.live.daemon.SystemdIT;
import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabSsh;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.protocol.model.resource.PostgresqlName;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A cluster of alice, bob and carol with systemd, ssh and this machine's PostgreSQL programs. Each
 * data node has a PostgreSQL cluster of its own, which survives a power cut.
 */
public final class DatabaseLab implements AutoCloseable {
  public static final String VIP = "198.51.100.100";
  public static final String VERSION = System.getProperty("postgresql.version", newestVersion());
  public static final String DATABASE = "postgresql::" + VERSION + "/main";
  public static final String RESOURCE = "primary::" + DATABASE;
  public static final String UNIT = "postgresql@" + VERSION + "-main";
  public static final String DATA_DIRECTORY = "/var/lib/postgresql/" + VERSION + "/main";
  public static final String CONFIG_DIRECTORY = "/etc/postgresql/" + VERSION + "/main";

  /** The clients send it if the server requests a password. */
  static final String PASSWORD = "change-me";

  /** A rewind flushes every file twice, which has taken a minute on an overloaded machine. */
  private static final Duration RECOVERY_TIME_MAX = Duration.ofMinutes(4);

  private static final Path PACKAGED_UNIT = Path.of("/lib/systemd/system/postgresql@.service");

  /** A lab host has no boot scripts. The mounts also hide the machine's own databases. */
  private static final String BOOT =
      """
      mkdir -p "$0/postgresql"
      mount --bind "$0/postgresql" /var/lib/postgresql
      mount -t tmpfs tmpfs /dev/shm
      mount -t tmpfs -o mode=755 tmpfs /usr/local/sbin
      install -d -o postgres -g postgres /var/lib/postgresql /run/postgresql /var/log/postgresql
      printf '%s' "$1" >/etc/systemd/system/postgresql@.service
      """;

  /** As the installation of the package does. */
  private static final String NEW_CLUSTER =
      """
      mountpoint -q /var/lib/postgresql
      test -z "$(pgrep -x postgres)"
      rm -rf /etc/postgresql/* /var/lib/postgresql/*
      pg_createcluster %s main -- --no-sync
      systemctl start %s
      """
          .formatted(VERSION, UNIT);

  private static final String APPLICATION =
      """
      pg_conftool %1$s main set listen_addresses '*'
      echo 'host shop shop %2$s/32 trust' >>%3$s/pg_hba.conf
      systemctl restart %4$s
      runuser -u postgres -- psql -c 'create role shop login' -c 'create database shop owner shop'
      """
          .formatted(VERSION, Lab.ROUTER, CONFIG_DIRECTORY, UNIT);

  /** The role of the third host. */
  public enum Carol {
    WITNESS,
    DATA_NODE
  }

  public final Lab lab;
  public final LabHost alice;
  public final LabHost bob;
  public final LabHost carol;
  private final Carol role;
  private final Consumer<LabHost> installHeartbeat;
  private Consumer<LabHost> dataNodeBoot = _ -> {};

  private DatabaseLab(Carol role) {
    this(role, names -> Lab.withSystemd(Pair.BOTH_HEARTBEAT4J, names), DatabaseLab::installBuild);
  }

  private DatabaseLab(
      Carol role, Function<String[], Lab> createHosts, Consumer<LabHost> installHeartbeat) {
    LabSsh.need();
    LabCondition.need(
        isInstalled(VERSION), "PostgreSQL is missing; apt-get install postgresql-" + VERSION);
    this.role = role;
    this.installHeartbeat = installHeartbeat;
    lab = createHosts.apply(new String[] {"alice", "bob", "carol"});
    alice = lab.host("alice");
    bob = lab.host("bob");
    carol = lab.host("carol");
  }

  /** The newest server that is installed, or the oldest supported one, for the remedy. */
  private static String newestVersion() {
    int version = 30;
    while (version > PostgresqlName.VERSION_MIN && !isInstalled(Integer.toString(version))) {
      version--;
    }
    return Integer.toString(version);
  }

  private static boolean isInstalled(String version) {
    return Files.isExecutable(Path.of("/usr/lib/postgresql", version, "bin/postgres"));
  }

  /** Hosts on which the packages have just been installed; heartbeat has no configuration. */
  public static DatabaseLab withPackages(Carol role) {
    return build(role, DatabaseLab::installPackages);
  }

  /** Hosts without a database; the action runs on each data node at each boot. */
  static DatabaseLab withoutDatabase(Carol role, Consumer<LabHost> boot) {
    return build(
        role,
        it -> {
          it.dataNodeBoot = boot;
          it.lab.hosts().forEach(it::boot);
          it.installSsh();
        });
  }

  /**
   * A cluster whose status is OK, with the replicated database "shop" on alice. The client may log
   * in to it as "shop", without a password.
   *
   * @param haCfLines are added to the ha.cf of {@code ha init}, once the replication is set up
   */
  public static DatabaseLab replicated(Carol role, String... haCfLines) {
    return replicated(role, _ -> {}, haCfLines);
  }

  /** Like the other method, but calls {@code prepare} for each host before its first daemon. */
  static DatabaseLab replicated(Carol role, Consumer<LabHost> prepare, String... haCfLines) {
    return replicatedAfter(it -> it.lab.hosts().forEach(prepare), role, haCfLines);
  }

  /** Like {@link #replicated}, but calls {@code prepare} before the first daemon starts. */
  static DatabaseLab replicatedAfter(
      Consumer<DatabaseLab> prepare, Carol role, String... haCfLines) {
    return build(
        role,
        it -> {
          it.installPackages();
          prepare.accept(it);
          it.replicate();
          it.addToHaCf(haCfLines);
        });
  }

  /**
   * Like {@link #replicated} with a witness, but without the commands of this build. Each host has
   * a root file system of its own, on which the action must install heartbeat4j.
   */
  static DatabaseLab replicatedOnOwnSystems(Consumer<LabHost> install) {
    return build(
        new DatabaseLab(
            Carol.WITNESS, names -> Lab.withOwnSystem(Pair.BOTH_HEARTBEAT3, names), install),
        it -> {
          it.installPackages();
          it.lab.hosts().forEach(host -> LabSsh.setCommand(host, "/usr/sbin/ha"));
          it.replicate();
        });
  }

  private void replicate() {
    sh(alice, APPLICATION);
    createCluster();
    sh(alice, "ha replica init " + DATABASE + " --yes");
  }

  private static DatabaseLab build(Carol role, Consumer<DatabaseLab> setup) {
    return build(new DatabaseLab(role), setup);
  }

  private static DatabaseLab build(DatabaseLab built, Consumer<DatabaseLab> setup) {
    try {
      setup.accept(built);
      return built;
    } catch (RuntimeException | AssertionError e) {
      try (built) {
        throw new AssertionError(e.getMessage() + "\n" + built.diagnostics(), e);
      }
    }
  }

  private void installPackages() {
    lab.hosts().forEach(this::boot);
    dataNodes().forEach(DatabaseLab::reinstallPostgresql);
    installSsh();
  }

  private void installSsh() {
    try {
      LabSsh.install(lab);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void boot(LabHost host) {
    try {
      String disk = lab.directory().resolve(host.name()).toString();
      host.run("sh", "-ec", BOOT, disk, Files.readString(PACKAGED_UNIT)).mustSucceed();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (dataNodes().contains(host)) {
      dataNodeBoot.accept(host);
    } else {
      sh(host, "rm -rf /etc/postgresql; mount -t tmpfs tmpfs /usr/lib/postgresql");
    }
    installHeartbeat.accept(host);
  }

  private static void installBuild(LabHost host) {
    host.run("ln", "-s", host.program().command("ha"), "/usr/local/sbin/ha").mustSucceed();
    SystemdIT.install(host);
  }

  /** Runs the action on each data node now, and again at each boot, before heartbeat starts. */
  public void runAtEachBoot(Consumer<LabHost> action) {
    dataNodeBoot = dataNodeBoot.andThen(action);
    dataNodes().forEach(action);
  }

  /** Replaces the host's PostgreSQL cluster by a new one; stop heartbeat, then the server. */
  public static void reinstallPostgresql(LabHost host) {
    sh(host, NEW_CLUSTER);
  }

  /** Runs {@code ha init}, with one group that has only the virtual IP. */
  public void createCluster() {
    String third = role == Carol.WITNESS ? "--witness carol" : "carol";
    sh(alice, "ha init alice bob %s --vip %s --yes".formatted(third, VIP));
  }

  private void addToHaCf(String... haCfLines) {
    if (haCfLines.length > 0) {
      alice.writeHaCf(alice.read("ha.d/ha.cf") + String.join("\n", haCfLines) + "\n");
      sh(alice, "ha apply --yes");
      awaitOk();
    }
  }

  public List<LabHost> dataNodes() {
    return role == Carol.WITNESS ? List.of(alice, bob) : lab.hosts();
  }

  /** Boots a host after a power cut, and starts heartbeat without waiting for it. */
  public void powerOn(LabHost host) {
    powerOnWithoutHeartbeat(host);
    sh(host, "systemctl start --no-block heartbeat");
  }

  public void powerOnWithoutHeartbeat(LabHost host) {
    host.powerOn();
    boot(host);
    LabSsh.start(lab, host);
  }

  /** Runs shell text, which must succeed, and returns its output. */
  public static String sh(LabHost host, String script) {
    return host.run("sh", "-ec", "cd /; " + script).mustSucceed().line();
  }

  /** Runs a statement as the superuser on a host's own server; it must succeed. */
  public static String localSql(LabHost host, String statement) {
    return host.run("sh", "-c", "cd /; runuser -u postgres -- psql -XqAtc \"$0\"", statement)
        .mustSucceed()
        .line();
  }

  /** The version of the running daemon, without the name of the product. */
  static String versionOn(LabHost host) {
    String status = host.run("ha", "status", "--json").text();
    String version = JsonParser.parseString(status).getAsJsonObject().get("version").getAsString();
    return version.replaceFirst(" .*", "");
  }

  List<String> serverStartTimes() {
    return dataNodes().stream().map(SharedDatabaseLab::startTimeOfServer).toList();
  }

  /** Runs a statement from the client in the database "shop", for at most ten seconds. */
  public Shell.Output sql(String address, String statement) {
    String login = "host=%s user=shop password=%s dbname=shop".formatted(address, PASSWORD);
    return lab.client().run("timeout", "10", "psql", "-XqAtc", statement, login);
  }

  /** Waits until every host reports OK, so that a failover would lose nothing. */
  public void awaitOk() {
    Await.until(
        "the status is OK",
        RECOVERY_TIME_MAX,
        this::diagnostics,
        () -> lab.hosts().stream().allMatch(it -> it.run("ha", "status").exit() == 0));
  }

  public void await(String fact, BooleanSupplier holds) {
    Await.until(fact, this::diagnostics, holds);
  }

  /** The ends of the logs of heartbeat and PostgreSQL, for failure messages. */
  public String diagnostics() {
    StringBuilder text = new StringBuilder(lab.diagnostics());
    for (LabHost host : dataNodes()) {
      List<String> lines =
          host.log("postgresql/postgresql-" + VERSION + "-main.log").lines().toList();
      text.append("----- ").append(host.name()).append(" PostgreSQL\n");
      lines.stream()
          .skip(Math.max(0, lines.size() - 60))
          .forEach(it -> text.append(it).append('\n'));
    }
    return text.toString();
  }

  @Override
  public void close() {
    lab.close();
  }
}
