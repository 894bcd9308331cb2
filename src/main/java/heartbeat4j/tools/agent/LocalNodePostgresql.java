package heartbeat4j.tools.agent;

import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.MediumConfig;
import heartbeat4j.config.model.ReplicatedDatabase;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.linux.database.DatabaseDriver;
import heartbeat4j.linux.database.cluster.NamedLayout;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.PostgresqlInstance;
import heartbeat4j.linux.database.cluster.ReplicationMembers;
import heartbeat4j.linux.database.settings.SharedFiles;
import heartbeat4j.linux.database.setup.FormerReplication;
import heartbeat4j.linux.database.setup.LayoutChange;
import heartbeat4j.linux.database.setup.PostgresqlSetup;
import heartbeat4j.linux.database.setup.ReplicaLog;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DriverOperation;
import heartbeat4j.protocol.replication.model.DriverOperation.Outcome;
import heartbeat4j.tools.remote.HaCommands;
import heartbeat4j.tools.remote.NodeException;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** Prepares and copies this host's PostgreSQL clusters. */
public final class LocalNodePostgresql implements NodePostgresql, Closeable {
  private final RuntimePaths paths;
  private final HaCommands commands;
  private final Map<String, DatabaseDriver> drivers = new HashMap<>();
  private final Map<String, Copy> copies = new HashMap<>();
  private final DatabaseSteps steps = new DatabaseSteps(DatabaseSteps.LIMIT);

  /** A copy in the background. Its size is estimated from the free space of its file system. */
  private record Copy(File parent, long freeBytesBefore, CompletableFuture<String> result) {}

  public LocalNodePostgresql(RuntimePaths paths, HaCommands commands) {
    this.paths = paths;
    this.commands = commands;
  }

  @Override
  public Server inspectServer(String database) {
    PostgresqlSetup.Facts facts = steps.call(database, setupOf(database)::facts);
    Optional<String> upstream =
        facts.running() && facts.data() == DatabaseState.Data.REPLICA
            ? Optional.of(stateOf(database))
                .filter(DatabaseState::streaming)
                .map(DatabaseState::upstream)
            : Optional.empty();
    return new Server(
        facts,
        System.getProperty("os.arch"),
        facts.data() != DatabaseState.Data.NONE
            && steps.call(database, setupOf(database)::hasUserData),
        clusterOf(paths, database).host(),
        facts.configured()
            ? toNodeFiles(steps.call(database, setupOf(database)::readConfigFiles))
            : Map.of(),
        upstream,
        facts.configured()
            ? steps.call(database, () -> new FormerReplication(load(database)).facts())
            : FormerReplication.Facts.NONE);
  }

  private static PostgresqlCluster load(String database) throws IOException {
    return PostgresqlCluster.require(PostgresqlInstance.parse(instanceOf(database)));
  }

  private static PostgresqlSetup setupOf(String database) {
    return PostgresqlSetup.of(instanceOf(database));
  }

  static String instanceOf(String database) {
    return Resource.parse(database).arguments().getLast();
  }

  private DatabaseState stateOf(String database) {
    return steps.call(database, () -> driverOf(database).inspect(clusterOf(paths, database)));
  }

  private DatabaseDriver driverOf(String database) {
    return drivers.computeIfAbsent(
        database, _ -> DatabaseDriver.forPostgresql(instanceOf(database)));
  }

  static ReplicationMembers clusterOf(RuntimePaths paths, String database) {
    Configuration files = LocalNodeReplication.readConfiguration(paths);
    return new ReplicationMembers(
        files.self(), files.policy().nodes(), ownAddress(paths, files, database));
  }

  /** A database that is not in haresources yet has no directive, and so uses the first link. */
  private static Optional<String> ownAddress(
      RuntimePaths paths, Configuration files, String database) {
    NodeNetwork network = NodeNetwork.ofThisHost(paths);
    BiFunction<String, Boolean, Optional<String>> find =
        (device, ipv6) ->
            network
                .onDevice(device, ipv6)
                .or(() -> network.onDevice(device, !ipv6))
                .map(it -> it.ip().replaceFirst("%.*", ""));
    for (ReplicatedDatabase it : files.databases()) {
      if (it.resource().name().equals(database)) {
        return find.apply(it.networkInterface(), it.prefersIpv6());
      }
    }
    return files.media().stream()
        .filter(it -> it.link().isPresent() && !(it instanceof MediumConfig.Serial))
        .findFirst()
        .flatMap(it ->
            find.apply(
                it.link().orElseThrow().text(),
                it instanceof MediumConfig.Ucast6 || it instanceof MediumConfig.Mcast6));
  }

  static Map<String, NodeFile> toNodeFiles(Map<String, SharedFiles.ConfigFile> found) {
    Map<String, NodeFile> files = new TreeMap<>();
    found.forEach((name, file) -> files.put(name, NodeFile.of(file.text(), file.mode())));
    return files;
  }

  @Override
  public Optional<NamedLayout> readLayout(String database) {
    return resolve(instanceOf(database)).layout();
  }

  /** It touches no disk of the database, which may hang. */
  static PostgresqlInstance resolve(String instance) {
    try {
      return PostgresqlInstance.parse(instance).resolve();
    } catch (IOException e) {
      throw new NodeException(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public List<String> planLayout(String database, NamedLayout layout) {
    return steps.call(database, () -> changeOf(database, layout).plan());
  }

  @Override
  public void changeLayout(String database, NamedLayout layout) {
    steps.run(database, () -> changeOf(database, layout).run());
  }

  private static LayoutChange changeOf(String database, NamedLayout layout) {
    return new LayoutChange(resolve(instanceOf(database)), layout);
  }

  @Override
  public Optional<String> findNamedCommand(String database, String action) {
    PostgresqlInstance instance = resolve(instanceOf(database));
    return instance.layout().map(_ -> instance.command(action));
  }

  @Override
  public List<String> findMissing(List<String> files) {
    return files.stream().filter(it -> !Files.exists(Path.of(it))).toList();
  }

  @Override
  public DriverOperation.Source source(String database) {
    DatabaseState state = stateOf(database);
    if (state.primary().isEmpty() || state.address().isEmpty()) {
      throw new NodeException("its PostgreSQL server does not answer as a primary; see its log");
    }
    return new DriverOperation.Source(state.address(), state.systemId(), state.secured());
  }

  @Override
  public Optional<String> readPassword(String database) {
    return steps.call(database, setupOf(database)::readPassword);
  }

  @Override
  public void writeSettings(String database, Map<String, NodeFile> files) {
    PostgresqlSetup setup = setupOf(database);
    files.forEach((name, file) ->
        steps.run(database, () -> setup.writeConfigFile(name, file.text(), file.mode())));
  }

  @Override
  public void prepareHost(
      String database, List<String> addresses, long timeoutMillis, String password) {
    Duration timeout = Duration.ofMillis(timeoutMillis);
    steps.run(database, () -> setupOf(database).prepareHost(addresses, timeout, password));
  }

  @Override
  public void preparePrimary(String database) {
    steps.run(database, setupOf(database)::preparePrimary);
  }

  @Override
  public Optional<String> tryLogin(String database, String address) {
    return steps.call(database, () -> setupOf(database).tryLogin(address));
  }

  @Override
  public void restoreRole(String database) {
    steps.run(database, setupOf(database)::restoreRole);
  }

  @Override
  public Optional<ReplicaLog> readLog(String database) {
    return steps.call(database, () -> ReplicaLog.read(load(database)));
  }

  @Override
  public Optional<String> findReasonToCopy(String database, ReplicaLog log) {
    String self = clusterOf(paths, database).self().text();
    return steps.call(database, () -> log.findReasonToCopy(load(database), self));
  }

  @Override
  public void adopt(String database, DriverOperation.Source source) {
    AdoptedReplica replica = new AdoptedReplica(driverOf(database), clusterOf(paths, database));
    steps.run(database, () -> replica.follow(load(database), source));
  }

  @Override
  public List<String> dropSlots(String database, List<String> names) {
    return steps.call(database, () -> new FormerReplication(load(database)).dropSlots(names));
  }

  @Override
  public void startCopy(String database, DriverOperation.Source source) {
    DatabaseDriver driver = driverOf(database);
    ReplicationMembers cluster = clusterOf(paths, database);
    startInBackground(
        database,
        () -> {
          require("cannot stop PostgreSQL", driver.run(new DriverOperation.Stop(), cluster));
          String remark =
              require("the copy has failed", driver.run(new DriverOperation.Copy(source), cluster));
          require(
              "cannot start the replica",
              driver.run(new DriverOperation.Follow(source.address()), cluster));
          return remark;
        });
  }

  /** Returns the remark of an operation that has succeeded. */
  static String require(String failure, Outcome outcome) {
    return switch (outcome) {
      case Outcome.Done(String remark) -> remark;
      case Outcome.Failed(String reason) -> throw new NodeException(failure + ": " + reason);
      case Outcome.NeedsCopy(String reason) -> throw new NodeException(failure + ": " + reason);
      case Outcome.ForeignHistory(String reason) ->
          throw new NodeException(failure + ": " + reason);
      case Outcome.Diverged _ -> throw new NodeException(failure + ": its data has diverged");
    };
  }

  @Override
  public void startCopyByDaemon(String database) {
    startInBackground(
        database,
        () -> {
          HaCommands.Output output = commands.run(List.of("replica", "copy", "--yes", database));
          if (output.exit() != 0) {
            throw new NodeException(output.text().strip().lines().reduce("", (_, last) -> last));
          }
          return "";
        });
  }

  private void startInBackground(String database, Supplier<String> work) {
    steps.run(database, () -> new FormerReplication(load(database)).disableSettings());
    File parent =
        new File(steps.call(database, setupOf(database)::facts).dataDirectory()).getParentFile();
    long freeBytes = parent.getUsableSpace();
    copies.put(
        database,
        new Copy(
            parent,
            freeBytes,
            CompletableFuture.supplyAsync(work, Threads.threadPerTask("database copy"))));
  }

  @Override
  public CopyProgress copyProgress(String database) {
    Copy copy = copies.get(database);
    long bytes = Math.max(0, copy.freeBytesBefore() - copy.parent().getUsableSpace());
    return switch (copy.result().state()) {
      case RUNNING -> new CopyProgress(bytes, Optional.empty());
      case SUCCESS -> new CopyProgress(bytes, Optional.of(copy.result().resultNow()));
      case FAILED, CANCELLED -> {
        Throwable cause = copy.result().exceptionNow();
        throw cause instanceof NodeException known ? known : new NodeException(cause.toString());
      }
    };
  }

  @Override
  public void close() {
    drivers.values().forEach(DatabaseDriver::close);
  }
}
