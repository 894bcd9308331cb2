package heartbeat4j.linux.database.cluster;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.resource.PostgresqlName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The places where Debian keeps the programs and the configuration of one PostgreSQL cluster.
 *
 * @param configRoot the directory with all clusters; Debian calls it PG_CLUSTER_CONF_ROOT
 */
public record PostgresqlInstance(int version, String name, Path configRoot, Path programDirectory) {
  private static final Path SYSTEM_ROOT = Path.of("/etc/postgresql");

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

  /** The file to which pg_ctlcluster sends the server's output. */
  public Path logFile() {
    Path link = configDirectory().resolve("log");
    return Files.isSymbolicLink(link)
        ? link
        : Path.of("/var/log/postgresql/postgresql-" + version + "-" + name + ".log");
  }

  /** As in pg_ctlcluster, only the system's clusters have a unit. */
  public boolean usesSystemd() {
    return configRoot.equals(SYSTEM_ROOT) && Files.isDirectory(Path.of("/run/systemd/system"));
  }

  public String unit() {
    return "postgresql@" + version + "-" + name + ".service";
  }

  /** The command with which an operator reloads or restarts the server. */
  public String command(String action) {
    return "pg_ctlcluster %d %s %s".formatted(version, name, action);
  }

  @Override
  public String toString() {
    return version + "/" + name;
  }
}
