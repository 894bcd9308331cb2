package heartbeat4j.linux.database;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import heartbeat4j.linux.HelperProcess;
import heartbeat4j.linux.Libc;
import heartbeat4j.linux.database.cluster.ClusterProcesses;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.PostgresqlInstance;
import heartbeat4j.linux.database.cluster.Postmaster;
import heartbeat4j.linux.database.cluster.ProgramErrors;
import heartbeat4j.linux.database.cluster.ReplicationMembers;
import heartbeat4j.linux.database.setup.PostgresqlSetup;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.PostgresqlName;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DatabaseState.Activity;
import heartbeat4j.protocol.replication.model.DriverOperation;
import heartbeat4j.protocol.replication.model.DriverOperation.Outcome;
import heartbeat4j.protocol.replication.model.LogPosition;
import heartbeat4j.protocol.replication.model.Requirement;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A cluster in a directory of its own, on a loopback address, with its driver. Every inspection
 * asserts that the log has not fallen behind a position that was secured before.
 *
 * <p>The properties {@code postgresql.version} and {@code postgresql.bin} select other programs.
 */
final class PostgresqlNode implements AutoCloseable {
  static final NodeName ALICE = new NodeName("alice.example-1");
  static final NodeName BOB = new NodeName("bob-" + "x".repeat(70));
  static final String PASSWORD = PostgresqlSetup.newPassword();
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  static final String HOST = "127.0.82.1";
  static final int VERSION = Integer.getInteger("postgresql.version", newestVersion());
  private static final Path PROGRAMS =
      Path.of(System.getProperty("postgresql.bin", "/usr/lib/postgresql/" + VERSION + "/bin"));

  final NodeName name;
  final PostgresqlInstance instance;
  final PostgresqlSetup setup;
  final DatabaseDriver driver;
  ReplicationMembers members;
  final Path data;
  final int port;

  private final Path home;
  private LogPosition secured = LogPosition.NONE;

  private static int newestVersion() {
    int version = 30;
    while (version > PostgresqlName.VERSION_MIN
        && !Files.exists(Path.of("/usr/lib/postgresql/" + version + "/bin/postgres"))) {
      version--;
    }
    return version;
  }

  PostgresqlNode(Path directory, NodeName name) throws IOException {
    assumeTrue(System.getProperty("user.name").equals("root"), "the driver needs root");
    assumeTrue(Files.exists(PROGRAMS.resolve("postgres")), "apt-get install postgresql");
    this.name = name;
    home = directory.resolve(name.text().substring(0, 3));
    data = home.resolve("data");
    instance = new PostgresqlInstance(VERSION, "test", home.resolve("etc"), PROGRAMS);
    setup = new PostgresqlSetup(instance);
    driver = new PostgresqlDriver(instance);
    members = new ReplicationMembers(name, List.of(ALICE, BOB), Optional.of(HOST));
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.ofLiteral(HOST))) {
      port = socket.getLocalPort();
    }
    Path config = instance.configDirectory();
    Files.createDirectories(config.resolve("conf.d"));
    Files.writeString(config.resolve("pg_hba.conf"), "local all all peer\n");
    Files.writeString(config.resolve("pg_ident.conf"), "");
    Files.createSymbolicLink(config.resolve("log"), Files.createFile(home.resolve("log")));
    Files.writeString(
        instance.configFile(),
        """
        data_directory = 'HOME/data'
        hba_file = 'CONFIG/pg_hba.conf'
        ident_file = 'CONFIG/pg_ident.conf'
        external_pid_file = 'HOME/pid'
        unix_socket_directories = 'HOME'
        listen_addresses = '%s'
        port = %d
        shared_buffers = 16MB
        min_wal_size = 16MB
        include_dir = 'conf.d'
        """
            .formatted(HOST, port)
            .replace("HOME", home.toString())
            .replace("CONFIG", config.toString()));
    shell("chmod 755 " + directory + " && chown -R postgres: " + home);
    setup.prepareHost(List.of("127.0.0.1", HOST), Duration.ofSeconds(6), PASSWORD);
  }

  static void shell(String script) throws IOException {
    ProgramErrors.outputOf("sh", HelperProcess.of("/bin/sh", "-c", script).run(TIMEOUT));
  }

  PostgresqlCluster cluster() throws IOException {
    return PostgresqlCluster.require(instance);
  }

  /** Small segments make their boundaries frequent. */
  void createPrimary(Path template) throws IOException {
    if (Files.exists(template)) {
      shell("cp -a " + template + " " + data);
    } else {
      ProgramErrors.outputOf(
          "initdb",
          cluster()
              .program("initdb", "--no-sync", "--wal-segsize=1", "-D", data.toString())
              .run(TIMEOUT));
      shell("cp -a " + data + " " + template);
    }
    setup.preparePrimary();
    sql("CREATE TABLE rows (id int)");
  }

  void copyAndFollow(PostgresqlNode primary) throws IOException {
    done(new DriverOperation.Copy(primary.source()));
    forgetPositions();
    follow(primary);
  }

  void follow(PostgresqlNode primary) throws IOException {
    done(new DriverOperation.Follow(primary.inspect().address()));
    reachTimelineOf(primary);
    await(DatabaseState::streaming);
    catchUp(primary);
  }

  /** As the daemon does: each second, it starts the server, or compares its log. */
  private void reachTimelineOf(PostgresqlNode primary) throws IOException {
    long timeline = primary.inspect().secured().timeline();
    long start = System.nanoTime();
    for (int second = 1; inspect().secured().timeline() < timeline; ) {
      if (!ClusterProcesses.pause(start, Duration.ofSeconds(second))) {
        assertTrue(second++ < TIMEOUT.toSeconds(), log());
        boolean running = inspect().isRunning();
        done(running ? new DriverOperation.Compare(primary.source()) : new DriverOperation.Start());
      }
    }
  }

  /** The secured position of a running primary can lie before its last commit. */
  void catchUp(PostgresqlNode primary) throws IOException {
    DatabaseState target = primary.inspect();
    await(
        it -> it.secured().hasReached(target.secured()) && it.logEnd().hasReached(target.logEnd()));
  }

  void promote() throws IOException {
    done(new DriverOperation.Require(Requirement.NOBODY));
    done(new DriverOperation.Promote());
    await(it -> it.primary().isPresent());
  }

  DriverOperation.Source source() throws IOException {
    DatabaseState state = inspect();
    return new DriverOperation.Source(state.address(), state.systemId(), state.secured());
  }

  DatabaseState inspect() throws IOException {
    DatabaseState state = driver.inspect(members);
    if (!state.logEnd().equals(LogPosition.NONE)) {
      assertTrue(state.logEnd().hasReached(secured), () -> secured + " is lost: " + state);
      assertTrue(state.logEnd().hasReached(state.secured()), state::toString);
      secured = LogPosition.later(secured, state.secured());
    }
    return state;
  }

  /** Adds a position that the log must never fall behind. */
  void expectLogToReach(LogPosition position) {
    secured = LogPosition.later(secured, position);
  }

  LogPosition secured() {
    return secured;
  }

  /** After a rewind or a copy. */
  void forgetPositions() {
    secured = LogPosition.NONE;
  }

  DatabaseState await(Predicate<DatabaseState> condition) throws IOException {
    long start = System.nanoTime();
    DatabaseState state = inspect();
    while (!condition.test(state)) {
      if (!ClusterProcesses.pause(start, TIMEOUT)) {
        fail("still " + state + "\n" + log());
      }
      state = inspect();
    }
    return state;
  }

  DatabaseState await(Activity activity) throws IOException {
    return await(it -> it.activity() == activity);
  }

  Outcome run(DriverOperation operation) {
    return driver.run(operation, members);
  }

  String done(DriverOperation operation) {
    Outcome outcome = run(operation);
    return assertInstanceOf(Outcome.Done.class, outcome, operation + ": " + outcome).remark();
  }

  String failure(DriverOperation operation) {
    return assertInstanceOf(Outcome.Failed.class, run(operation)).reason();
  }

  String sql(String statement) throws IOException {
    return ProgramErrors.outputOf("psql", client("psql", "-XqAtc", statement).run(TIMEOUT)).strip();
  }

  HelperProcess client(String program, String... arguments) throws IOException {
    List<String> words = new ArrayList<>(List.of("-h", home.toString(), "-p", "" + port));
    words.addAll(List.of(arguments));
    return cluster().program(program, words.toArray(String[]::new));
  }

  void configure(String settings) throws IOException {
    cluster()
        .write(
            instance.configDirectory().resolve("conf.d/test.conf"),
            settings,
            PostgresqlCluster.PUBLIC_MODE);
  }

  void signalPostmaster(int signal) throws IOException {
    Postmaster.find(cluster()).orElseThrow().process().signal(signal);
  }

  /** Kills all processes of the server, like a power failure that keeps the page cache. */
  DatabaseState crash() throws IOException {
    signalPostmaster(Libc.SIGKILL);
    ClusterProcesses.kill(ClusterProcesses.ofServer(cluster()));
    return await(Activity.STOPPED);
  }

  /** A stop does not wait for a process that is already exiting in the kernel. */
  List<ClusterProcesses.Entry> runningProcesses() throws IOException {
    return ClusterProcesses.ofServer(cluster()).stream().filter(it -> !it.killed()).toList();
  }

  String log() throws IOException {
    return Files.readString(instance.logFile());
  }

  @Override
  public void close() throws IOException {
    driver.close();
    while (!ClusterProcesses.ofServer(cluster()).isEmpty()) {
      // Unlike SIGKILL, this lets the postmaster remove its shared memory.
      List<ClusterProcesses.Entry> processes = ClusterProcesses.ofServer(cluster());
      if (!ClusterProcesses.signalAndWait(
          processes, ClusterProcesses.SIGQUIT, Duration.ofSeconds(5))) {
        ClusterProcesses.kill(processes);
      }
    }
  }
}
