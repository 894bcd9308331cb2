package heartbeat4j.linux.database.setup;

import static heartbeat4j.linux.database.cluster.PostgresqlCluster.PRIVATE_MODE;
import static heartbeat4j.linux.database.cluster.PostgresqlCluster.PUBLIC_MODE;
import static java.nio.charset.StandardCharsets.US_ASCII;

import heartbeat4j.linux.DurableFile;
import heartbeat4j.linux.FileUser;
import heartbeat4j.linux.HelperProcess;
import heartbeat4j.linux.database.cluster.NamedLayout;
import heartbeat4j.linux.database.cluster.OwnerFiles;
import heartbeat4j.linux.database.cluster.PathStamp;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.PostgresqlConfig;
import heartbeat4j.linux.database.cluster.PostgresqlInstance;
import heartbeat4j.linux.database.cluster.ProgramErrors;
import heartbeat4j.linux.database.settings.ManagedSettings;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Gives a cluster of any layout what Debian's have: a configuration outside the data, which a
 * rewind or copy would replace, and a unit of its own. A running server is not restarted. The
 * change may be repeated after an interruption, and the result also works without replication.
 */
public final class LayoutChange {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** All that the driver runs. */
  private static final List<String> PROGRAMS =
      List.of(
          "postgres pg_ctl psql pg_isready pg_controldata pg_waldump pg_basebackup pg_rewind"
              .split(" "));

  private final PostgresqlInstance present;
  private final NamedLayout layout;
  private final PostgresqlInstance instance;
  private final Path data;

  /** The instance has the layout that is stored now. */
  public LayoutChange(PostgresqlInstance present, NamedLayout layout) {
    this.present = present;
    this.layout = layout;
    instance = present.withLayout(layout);
    data = Path.of(layout.data());
  }

  /** Checks the host, and describes what {@link #run} would do; empty if nothing is left to do. */
  public List<String> plan() throws IOException {
    if (PathStamp.exists(instance.configFile())) {
      if (present.layout().isEmpty()) {
        throw new IOException(
            "another cluster has %s; give this one another name, such as postgresql::%d/db"
                .formatted(instance.configDirectory(), instance.version()));
      }
      if (!present.equals(instance)) {
        throw new IOException(
            "%s has other paths or units; omit the options, or edit it"
                .formatted(instance.layoutFile()));
      }
      // After the setup, a postgresql.conf in the data comes from a restore or a template.
      if (PathStamp.exists(instance.passwordFile()) || !new ConfigMove(open()).hasOriginal()) {
        return List.of();
      }
    }
    PostgresqlCluster cluster = open();
    checkPrograms(cluster);
    checkData(cluster);
    List<String> steps = new ArrayList<>(List.of(new ConfigMove(cluster).describe()));
    if (instance.usesSystemd()) {
      steps.addAll(new ServerUnits(cluster).plan());
    }
    return List.copyOf(steps);
  }

  /** The cluster with the configuration in its data directory. */
  private PostgresqlCluster open() throws IOException {
    Optional<FileUser> owner = PostgresqlCluster.findOwner(data);
    if (owner.isEmpty()) {
      throw new IOException(
          ("%1$s is missing or belongs to root; correct --data, or if this node has no data yet,"
                  + " run there, with the server's user: install -d -o postgres -g postgres -m 700"
                  + " %1$s")
              .formatted(data));
    }
    OwnerFiles files = new OwnerFiles(owner.get(), OwnerFiles.Places.NONE);
    PostgresqlConfig config = PostgresqlConfig.read(data.resolve("postgresql.conf"), files);
    return new PostgresqlCluster(instance, config, data.toRealPath(), owner.get());
  }

  private void checkPrograms(PostgresqlCluster cluster) throws IOException {
    for (String name : PROGRAMS) {
      Path program = instance.programDirectory().resolve(name);
      if (!Files.isExecutable(program)) {
        throw new IOException(
            "%s is missing; correct --bindir, or install the server's and the contrib package"
                .formatted(program));
      }
      String version =
          ProgramErrors.outputOf(program.toString(), cluster.program(name, "-V").run(TIMEOUT));
      if (!version.matches("(?s)\\S+ \\(.*?\\) " + instance.version() + "\\D.*")) {
        throw new IOException(
            "%s is not of PostgreSQL %d; correct --bindir or the database's name"
                .formatted(program, instance.version()));
      }
    }
  }

  private void checkData(PostgresqlCluster cluster) throws IOException {
    String version = cluster.read(data.resolve("PG_VERSION")).orElse("").strip();
    if (cluster.data() != Data.NONE && !version.equals(Integer.toString(instance.version()))) {
      throw new IOException(
          "%s is not empty, and has no data of PostgreSQL %d; correct --data"
              .formatted(data, instance.version()));
    }
    // Patroni would overwrite the files.
    List<String> managers = new OtherManagers(cluster).find();
    if (!managers.isEmpty()) {
      throw new IOException(managers.getFirst());
    }
  }

  /** Call {@link #plan} first. */
  public void run() throws IOException {
    PostgresqlCluster cluster = open();
    Path config = instance.configDirectory();
    for (Path path : List.of(config.resolve("..").normalize(), config, instance.logFile())) {
      createParent(path);
    }
    for (Path directory : List.of(config, new ManagedSettings(cluster).directory())) {
      if (!PathStamp.exists(directory)) {
        cluster.files().createDirectory(directory, "rwxr-xr-x");
      }
    }
    if (!PathStamp.exists(instance.logFile())) {
      new OwnerFiles(cluster.owner(), _ -> true).create(instance.logFile(), "", PRIVATE_MODE);
    }
    writeAsRoot(instance.layoutFile(), layout.format());
    // On a Debian host, the package's own commands would take this for one of their clusters.
    cluster.write(config.resolve("start.conf"), "disabled\n", PUBLIC_MODE);
    if (instance.usesSystemd()) {
      new ServerUnits(cluster).install();
    }
    new ConfigMove(cluster).run();
  }

  /** Only for a path that no other user can redirect. */
  static void writeAsRoot(Path file, String text) throws IOException {
    createParent(file);
    DurableFile.replace(file, text.getBytes(US_ASCII), PUBLIC_MODE);
  }

  /** Everybody may enter a new directory, regardless of the umask. */
  static void createParent(Path path) throws IOException {
    run(HelperProcess.of("mkdir", "-pm755", String.valueOf(path.getParent())));
  }

  static String run(HelperProcess process) throws IOException {
    return ProgramErrors.outputOf("changing the layout", process.run(TIMEOUT)).strip();
  }
}
