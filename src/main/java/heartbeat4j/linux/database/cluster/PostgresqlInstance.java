package heartbeat4j.linux.database.cluster;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.resource.PostgresqlName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The places of the programs and the configuration of one PostgreSQL cluster.
 *
 * @param configRoot the directory with all clusters; Debian calls it PG_CLUSTER_CONF_ROOT
 * @param layout empty for Debian's, and before {@link #resolve}
 */
public record PostgresqlInstance(
    int version,
    String name,
    Path configRoot,
    Path programDirectory,
    Optional<NamedLayout> layout) {
  private static final Path SYSTEM_ROOT = Path.of("/etc/postgresql");

  public PostgresqlInstance(int version, String name, Path configRoot, Path programDirectory) {
    this(version, name, configRoot, programDirectory, Optional.empty());
  }

  /** Parses a name such as {@code 15/main}. */
  public static PostgresqlInstance parse(String text) {
    Optional<PostgresqlName> name = PostgresqlName.ofInstance(text);
    check(name.isPresent(), "invalid PostgreSQL cluster \"%s\"", text);
    int version = name.get().version();
    return new PostgresqlInstance(
        version,
        name.get().cluster(),
        SYSTEM_ROOT,
        Path.of("/usr/lib/postgresql/" + version + "/bin"));
  }

  /** This instance with the layout that is stored on this host. */
  public PostgresqlInstance resolve() throws IOException {
    return NamedLayout.read(layoutFile()).map(this::withLayout).orElse(this);
  }

  public PostgresqlInstance withLayout(NamedLayout named) {
    return new PostgresqlInstance(
        version, name, configRoot, Path.of(named.programs()), Optional.of(named));
  }

  /** It is not in the configuration directory, which the server's user can change. */
  public Path layoutFile() {
    return configRoot.resolveSibling("heartbeat-postgresql").resolve(flatName());
  }

  /** Such as {@code 17-main}. */
  public String flatName() {
    return version + "-" + name;
  }

  public boolean isInstalled() {
    return Files.exists(programDirectory.resolve("postgres"));
  }

  public Path configDirectory() {
    return configRoot.resolve(version + "/" + name);
  }

  /** Only root can redirect the path up to {@code configRoot}, so links count only that far. */
  boolean isInConfigDirectory(Path realPath) throws IOException {
    return realPath.startsWith(configRoot.toRealPath().resolve(toString()));
  }

  public Path configFile() {
    return configDirectory().resolve("postgresql.conf");
  }

  /** It exists from the start of {@code ha replica apply --restart} until any apply succeeds. */
  public Path applyMarker() {
    return configDirectory().resolve("heartbeat.applying");
  }

  public Path passwordFile() {
    return configDirectory().resolve("heartbeat.pgpass");
  }

  /** The file that gets the server's output. */
  public Path logFile() {
    Path link = configDirectory().resolve("log");
    return Files.isSymbolicLink(link)
        ? link
        : Path.of("/var/log/postgresql/postgresql-" + flatName() + ".log");
  }

  /** As in pg_ctlcluster, only the system's clusters have a unit. */
  public boolean usesSystemd() {
    return configRoot.equals(SYSTEM_ROOT) && Files.isDirectory(Path.of("/run/systemd/system"));
  }

  public String unit() {
    return (layout.isEmpty() ? "postgresql@" : "heartbeat-postgresql-") + flatName() + ".service";
  }

  /** Starts the server of a named layout, and waits however long its recovery takes. */
  public List<String> startArguments() {
    return List.of(
        programDirectory + "/pg_ctl",
        "start",
        "-st999999",
        "-D",
        configDirectory().toString(),
        "-l",
        logFile().toString());
  }

  /**
   * The command with which an operator does a start, stop, restart or reload. A named layout also
   * has "enable", for a start now and at each boot. Its server may still run in its former unit, so
   * systemctl could not stop or reload it.
   */
  public String command(String action) {
    if (layout.isEmpty()) {
      return "pg_ctlcluster %d %s %s".formatted(version, name, action);
    }
    return switch (action) {
      // Unlike "start", this also works while systemd has yet to notice a stop.
      case "start" ->
          usesSystemd()
              ? "systemctl restart " + unit()
              : asOwner(String.join(" ", startArguments()));
      case "enable" -> usesSystemd() ? "systemctl enable --now " + unit() : command("start");
      case "restart" -> command("stop") + " && " + command("start");
      default ->
          asOwner("%s/pg_ctl %s -D %s".formatted(programDirectory, action, layout.get().data()));
    };
  }

  /** A command line for root. */
  String asOwner(String command) {
    String user = "postgres";
    try {
      user = Files.getOwner(configDirectory()).getName();
    } catch (IOException _) {
      // The usual name is better than no advice.
    }
    return "runuser -u " + user + " -- " + command;
  }

  /** Whether Debian's commands can install and create this cluster. */
  public boolean isForDebian() {
    return layout.isEmpty() && Files.isExecutable(Path.of("/usr/bin/apt"));
  }

  @Override
  public String toString() {
    return version + "/" + name;
  }
}
