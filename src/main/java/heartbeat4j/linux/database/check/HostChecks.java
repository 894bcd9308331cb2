package heartbeat4j.linux.database.check;

import heartbeat4j.linux.DurableFile;
import heartbeat4j.linux.database.cluster.DiskLayout;
import heartbeat4j.linux.database.cluster.PathStamp;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.PostgresqlConfig;
import heartbeat4j.linux.database.cluster.PostgresqlConfig.Assignment;
import heartbeat4j.linux.database.cluster.PostgresqlInstance;
import heartbeat4j.linux.database.cluster.Postmaster;
import heartbeat4j.linux.database.data.ArchiveBacklog;
import heartbeat4j.linux.database.server.DiskProbe;
import heartbeat4j.linux.database.server.ServerPackage;
import heartbeat4j.linux.database.settings.ListenAddresses;
import heartbeat4j.linux.database.settings.ManagedSettings;
import heartbeat4j.linux.database.settings.RecoveryCommands;
import heartbeat4j.linux.database.settings.SharedFiles;
import heartbeat4j.protocol.model.NextStep;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import heartbeat4j.protocol.replication.model.UnmetCondition.Kind;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Stream;

/** The checks of a node that need no session, because they concern its files and programs. */
public record HostChecks(PostgresqlCluster cluster, NodeName self) {
  /** A promotion creates one segment of the log, and the first commits may need the next. */
  private static final long LOG_BYTES_MIN = 32 << 20;

  private static final long CONFIG_BYTES_MIN = 64 << 10;

  /** Installing or removing a package or a locale changes one of these. */
  private static final List<Path> SOFTWARE =
      Stream.of("/var/lib/dpkg/status", "/usr/lib/locale", "/usr/lib/locale/locale-archive")
          .map(Path::of)
          .toList();

  private static final Path RPM_DATABASE = Path.of("/var/lib/rpm/rpmdb.sqlite");

  /** The condition of a node whose PostgreSQL or cluster is missing. */
  public static UnmetCondition describeAbsence(PostgresqlInstance instance, NodeName self)
      throws IOException {
    if (!instance.resolve().isForDebian()) {
      String first = "install PostgreSQL on %s as on the other data nodes, and ".formatted(self);
      return new UnmetCondition(Kind.NOT_INSTALLED, "", adviseInit(instance).precededBy(first));
    }
    String command =
        instance.isInstalled()
            ? "pg_createcluster %d %s".formatted(instance.version(), instance.name())
            : "apt install postgresql-" + instance.version();
    return new UnmetCondition(UnmetCondition.Kind.NOT_INSTALLED, "", runOn(self, command));
  }

  public static UnmetCondition describeHangingDisk(DiskProbe disk, NodeName self) {
    return new UnmetCondition(
        Kind.DISK_HANGS, disk.describeStall(), "check that disk and the kernel's log on " + self);
  }

  static NextStep runOn(NodeName node, String command) {
    return new NextStep("on " + node + ", run:", command);
  }

  /** On any other node, the command would undo the operator's edit. */
  static NextStep adviseRestart(PostgresqlInstance instance) {
    return new NextStep(
        "on the node with the right files, run:",
        "ha replica apply --restart postgresql::" + instance);
  }

  static NextStep adviseInit(PostgresqlInstance instance) {
    return new NextStep("run", "ha replica init postgresql::" + instance);
  }

  /** Cheap enough for each inspection. */
  List<UnmetCondition> findUnmet(Optional<Postmaster> postmaster, Data data) throws IOException {
    PostgresqlInstance instance = cluster.instance();
    List<UnmetCondition> unmet = new ArrayList<>();
    if (!PathStamp.exists(instance.passwordFile())) {
      String cause = instance.passwordFile() + " is missing";
      unmet.add(new UnmetCondition(Kind.NOT_SET_UP, cause, adviseInit(instance)));
    }
    boolean replaced = postmaster.isPresent() && postmaster.get().process().runsDeletedProgram();
    if (replaced) {
      unmet.add(
          new UnmetCondition(
              UnmetCondition.Kind.PROGRAM_REPLACED,
              "its libraries may no longer load",
              runOn(self, instance.command("restart"))));
    }
    if ((replaced || postmaster.isEmpty()) && ServerPackage.isChanging(instance)) {
      unmet.add(
          new UnmetCondition(
              replaced
                  ? UnmetCondition.Kind.RESTART_WOULD_FAIL
                  : UnmetCondition.Kind.PACKAGE_CHANGING,
              ServerPackage.describeChange(instance),
              "wait until dpkg has finished on " + self));
    }
    if (postmaster.isEmpty()
        && data == Data.REPLICA
        && !PathStamp.exists(cluster.standbySignal())) {
      unmet.add(
          new UnmetCondition(
              UnmetCondition.Kind.PROMOTION_UNFINISHED,
              "",
              "wait for the next start; if it fails, see the server's log on " + self));
    }
    File log = cluster.walDirectory().toFile();
    if (log.getUsableSpace() < LOG_BYTES_MIN && log.getTotalSpace() > 0) {
      unmet.add(
          new UnmetCondition(
              UnmetCondition.Kind.DISK_FULL,
              "",
              "free space on the disk of %s on %s, but delete nothing in that directory"
                  .formatted(log, self)));
    }
    new DiskLayout(cluster)
        .findMissingLog()
        .map(it ->
            new UnmetCondition(
                UnmetCondition.Kind.LOG_MISSING,
                "pg_wal leads to " + it,
                ("on %2$s, mount the volume of %1$s; only if the log is lost, create that"
                        + " directory")
                    .formatted(it, self)))
        .ifPresent(unmet::add);
    unmet.addAll(findOverrides());
    new ArchiveBacklog(cluster).findOverdue(self).ifPresent(unmet::add);
    return unmet;
  }

  /** Only the values of limits are quoted, because others could hold a password. */
  private List<UnmetCondition> findOverrides() {
    PostgresqlConfig config = cluster.config();
    StringJoiner limits = new StringJoiner(", ");
    StringJoiner others = new StringJoiner(", ");
    for (Assignment own : config.filter(Assignment::isInOwnFile).assignments()) {
      Optional<Assignment> theirs = config.operators().find(own.name());
      if (own.file().endsWith(ManagedSettings.LIMITS)) {
        String instead = theirs.map(it -> it.value() + " in " + it.file()).orElse("the default");
        limits.add("%s is %s instead of %s".formatted(own.name(), own.value(), instead));
      } else if (!theirs.equals(config.find(own.name()))
          && !own.file().endsWith(RecoveryCommands.FILE)) {
        theirs.ifPresent(it -> others.add(it.name() + " in " + it.file()));
      }
    }
    String limited =
        config
            .find("listen_addresses")
            .filter(it -> mayLackVirtualIp(ListenAddresses.parse(it.value())))
            .map(it -> it.name() + " in " + it.file())
            .orElse("");
    NextStep restart = adviseRestart(cluster.instance());
    String star = "set it to '*', unless it has the virtual IP and net.ipv4.ip_nonlocal_bind is 1";
    return Stream.of(
            new UnmetCondition(
                Kind.LIMIT_INHERITED,
                limits.toString(),
                restart.precededBy("give all nodes the same value; then, ")),
            new UnmetCondition(Kind.SETTING_OVERRIDDEN, others.toString(), "remove it there"),
            new UnmetCondition(Kind.ADDRESSES_LIMITED, limited, star))
        .filter(it -> !it.cause().isEmpty())
        .toList();
  }

  /** A server with only loopback addresses has no clients on other hosts at all. */
  private static boolean mayLackVirtualIp(ListenAddresses addresses) {
    return addresses.limitingEntries().stream().anyMatch(it -> !it.startsWith("127."));
  }

  /** A hint for when {@link #trySettings} is due; root may still be able to write. */
  boolean looksWritable() {
    Path directory = new ManagedSettings(cluster).directory();
    return Files.isWritable(directory) && directory.toFile().getUsableSpace() >= CONFIG_BYTES_MIN;
  }

  /** The configuration, software, tablespaces and slots. The checks themselves write to conf.d. */
  List<PathStamp> watchedFiles() throws IOException {
    Path managed = new ManagedSettings(cluster).directory();
    PostgresqlInstance instance = cluster.instance();
    List<PathStamp> stamps = new ArrayList<>(cluster.config().stamps());
    stamps.removeIf(it -> it.path().equals(managed));
    List<Path> files = new ArrayList<>(SOFTWARE);
    files.add(instance.programDirectory().resolveSibling("lib"));
    files.add(instance.passwordFile());
    Stream.of("pg_tblspc", "pg_replslot").map(cluster.dataDirectory()::resolve).forEach(files::add);
    Stream.of(SharedFiles.RULES, SharedFiles.USER_MAPS)
        .map(new SharedFiles(cluster)::pathOf)
        .forEach(files::add);
    instance.layout().ifPresent(_ -> files.add(RPM_DATABASE));
    for (Path file : files) {
      stamps.add(PathStamp.of(file));
    }
    return stamps;
  }

  /** Tries what a promotion or a change of the synchronous replica will do to the settings. */
  Optional<UnmetCondition> trySettings(Data data) {
    ManagedSettings settings = new ManagedSettings(cluster);
    try {
      settings.tryWriting();
    } catch (FileSystemException e) {
      return Optional.of(unwritable(settings, DurableFile.describeCause(e)));
    } catch (IOException e) {
      return Optional.of(unwritable(settings, e.getMessage()));
    }
    return settings
        .findConflict(data == Data.REPLICA)
        .map(it ->
            new UnmetCondition(
                UnmetCondition.Kind.SETTINGS_NOT_APPLICABLE, it, "correct that file on " + self));
  }

  private UnmetCondition unwritable(ManagedSettings settings, String cause) {
    return new UnmetCondition(
        UnmetCondition.Kind.SETTINGS_NOT_APPLICABLE,
        "cannot write to %s: %s".formatted(settings.directory(), cause),
        "free space for %s on %s, or make it writable".formatted(settings.directory(), self));
  }
}
