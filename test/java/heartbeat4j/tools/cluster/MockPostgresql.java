package heartbeat4j.tools.cluster;

import heartbeat4j.linux.database.cluster.NamedLayout;
import heartbeat4j.linux.database.cluster.TimelineHistory;
import heartbeat4j.linux.database.setup.FormerReplication;
import heartbeat4j.linux.database.setup.PostgresqlSetup;
import heartbeat4j.linux.database.setup.ReplicaLog;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.DriverOperation;
import heartbeat4j.protocol.replication.model.LogPosition;
import heartbeat4j.tools.agent.NodeFile;
import heartbeat4j.tools.agent.NodePostgresql;
import heartbeat4j.tools.remote.NodeException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A PostgreSQL cluster that, by default, is as the package leaves it: running and without data. */
public final class MockPostgresql implements NodePostgresql {
  public static final LogPosition POSITION = new LogPosition(1, 0x3000148);
  public static final String DATA_DIRECTORY = "/var/lib/postgresql/15/main";
  public static final long DATA_BYTES = 10L << 30;

  public boolean installed = true;
  public boolean configured = true;
  public Optional<NamedLayout> layout = Optional.empty();
  public boolean running = true;
  public Data data = Data.PRIMARY;
  Optional<String> copiedSystemId = Optional.empty();
  public boolean hasUserData;
  public String logParent = "";
  public long freeBytes = 2 * DATA_BYTES;
  public String architecture = "amd64";
  public List<String> conflicts = List.of();
  public List<String> missingPaths = List.of();
  public Optional<String> password = Optional.empty();
  Optional<String> upstream = Optional.empty();
  public final Map<String, NodeFile> settings = new TreeMap<>();

  /** Why its logins fail, until its role is restored. */
  public Optional<String> refusal = Optional.empty();

  public FormerReplication.Facts former = FormerReplication.Facts.NONE;

  /** Why the logs of other nodes do not lead to this one's. */
  public Optional<String> reasonToCopy = Optional.empty();

  public long backlogBytes;

  /** A copy ends at the poll with this number. */
  public int copyPolls = 1;

  public Runnable duringCopy = () -> {};
  private int polls;
  private boolean restarted;
  private final InProcessCluster.Host host;
  private final List<String> events;

  MockPostgresql(InProcessCluster.Host host, List<String> events) {
    this.host = host;
    this.events = events;
    append("postgresql.conf", "data_directory = '" + DATA_DIRECTORY + "'\nmax_connections = 100");
    append("pg_hba.conf", "local   all   postgres   peer");
  }

  public void append(String file, String line) {
    settings.put(file, NodeFile.of(read(file) + line + "\n", "rw-r-----"));
  }

  public String read(String file) {
    return settings.getOrDefault(file, NodeFile.MISSING).text();
  }

  private String systemId() {
    return copiedSystemId.orElse(host.address.replace(".", ""));
  }

  @Override
  public Server inspectServer(String database) {
    PostgresqlSetup.Facts facts =
        new PostgresqlSetup.Facts(
            installed,
            configured,
            15,
            running,
            data,
            systemId(),
            DATA_DIRECTORY,
            DATA_BYTES,
            freeBytes,
            5432,
            !restarted,
            false,
            password.isPresent(),
            conflicts,
            List.of(),
            logParent);
    return new Server(
        facts, architecture, hasUserData, Optional.of(host.address), settings, upstream, former);
  }

  @Override
  public Optional<NamedLayout> readLayout(String database) {
    return layout;
  }

  @Override
  public List<String> planLayout(String database, NamedLayout wanted) {
    return layout.equals(Optional.of(wanted)) ? List.of() : List.of("use " + wanted.programs());
  }

  @Override
  public void changeLayout(String database, NamedLayout wanted) {
    layout = Optional.of(wanted);
    installed = true;
    configured = true;
    events.add("change layout on " + host.name);
  }

  @Override
  public Optional<String> findNamedCommand(String database, String action) {
    return layout.map(it -> it.programs() + "/pg_ctl " + action);
  }

  @Override
  public List<String> findMissing(List<String> paths) {
    return paths.stream().filter(missingPaths::contains).toList();
  }

  @Override
  public DriverOperation.Source source(String database) {
    return new DriverOperation.Source(host.address + ":5432", systemId(), POSITION);
  }

  @Override
  public Optional<String> readPassword(String database) {
    return password;
  }

  @Override
  public void writeSettings(String database, Map<String, NodeFile> files) {
    settings.putAll(files);
  }

  @Override
  public void prepareHost(
      String database, List<String> addresses, long timeoutMillis, String newPassword) {
    password = Optional.of(newPassword);
    append(
        "pg_hba.conf",
        addresses.stream()
            .map(
                it -> "host replication %s %s/32 scram-sha-256".formatted(PostgresqlSetup.ROLE, it))
            .collect(
                Collectors.joining(
                    "\n",
                    "# BEGIN heartbeat; changes in this block are overwritten.\n",
                    "\n# END heartbeat")));
    events.add("prepare " + host.name);
  }

  @Override
  public void preparePrimary(String database) {
    restarted = true;
    events.add("create role on " + host.name);
  }

  @Override
  public Optional<String> tryLogin(String database, String address) {
    return refusal;
  }

  @Override
  public void restoreRole(String database) {
    refusal = Optional.empty();
    events.add("restore role on " + host.name);
  }

  /** Makes it a replica that something else has set up. */
  public void streamFrom(MockPostgresql primary) {
    data = Data.REPLICA;
    cloneFrom(primary);
  }

  /** Gives it the same system identifier, as if both hosts were made from one image. */
  public void cloneFrom(MockPostgresql other) {
    copiedSystemId = Optional.of(other.systemId());
  }

  @Override
  public Optional<ReplicaLog> readLog(String database) {
    return Optional.of(
        new ReplicaLog(POSITION, new TimelineHistory(List.of()), false, 0, running, backlogBytes));
  }

  @Override
  public Optional<String> findReasonToCopy(String database, ReplicaLog log) {
    return reasonToCopy;
  }

  @Override
  public void adopt(String database, DriverOperation.Source source) {
    events.add("adopt " + host.name);
    upstream = Optional.of(source.address());
  }

  @Override
  public List<String> dropSlots(String database, List<String> names) {
    names.forEach(it -> events.add("drop " + it + " on " + host.name));
    return names;
  }

  @Override
  public void startCopy(String database, DriverOperation.Source source) {
    events.add("copy to " + host.name);
    polls = 0;
    data = Data.REPLICA;
    copiedSystemId = Optional.of(source.systemId());
    upstream = Optional.of(source.address());
  }

  @Override
  public void startCopyByDaemon(String database) {
    if (password.isEmpty()) {
      throw new NodeException("no password");
    }
    events.add("daemon copies to " + host.name);
    polls = 0;
  }

  @Override
  public CopyProgress copyProgress(String database) {
    duringCopy.run();
    polls++;
    return new CopyProgress(
        DATA_BYTES / copyPolls * polls, Optional.of("").filter(_ -> polls == copyPolls));
  }
}
