package heartbeat4j.daemon;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.config.diagnostics.Severity;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.StartupSettings;
import heartbeat4j.daemon.config.WriteProbe;
import heartbeat4j.daemon.control.ControlAnswer;
import heartbeat4j.daemon.resource.DirectorManager;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.policy.StorageConflict;
import heartbeat4j.protocol.model.status.HelperStatus;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Reports configuration files that cannot be loaded or hold an unfinished change, and a state
 * directory that cannot be written, before the next start fails because of them. It has no effect
 * on ownership. The disk is examined on a thread of its own; the findings belong to the event loop.
 */
final class DiskCheck implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  /** Unchanged files are validated too, because a script or user that they name may vanish. */
  private static final int ROUNDS_PER_FULL_CHECK = 12;

  private static final List<String> FILES =
      List.of(ConfigFiles.HA_CF, ConfigFiles.AUTHKEYS, ConfigFiles.HARESOURCES, "nodeinfo");

  private final DaemonContext context;
  private final DirectorManager director;
  private final ScheduledExecutorService executor =
      Threads.scheduler(Threads.factory("disk check"));

  // Used only by that thread. The first round validates, as a key rotation may be unfinished.
  private List<Map<String, Object>> validatedAttributes = List.of();
  private long rounds;

  // Written only by the event loop.
  private final AtomicInteger reloads = new AtomicInteger();
  private volatile Optional<String> configurationFinding = Optional.empty();
  private volatile Optional<String> stateFinding = Optional.empty();

  private volatile List<StatusDocument.Helper> unfinishedChanges = List.of();

  private volatile Optional<StatusDocument.Helper> hazard = Optional.empty();

  /** Why the last reload was refused although the files have no error. */
  private Optional<String> refusedChange = Optional.empty();

  DiskCheck(DaemonContext context, DirectorManager director) {
    this.context = context;
    this.director = director;
  }

  void start(ConfigResult loaded) {
    hazard = hazardRow(loaded);
    long seconds = INTERVAL.toSeconds();
    var _ =
        executor.scheduleWithFixedDelay(
            this::checkFilesAndStateDirectory, seconds, seconds, TimeUnit.SECONDS);
  }

  private void checkFilesAndStateDirectory() {
    rounds++;
    boolean full = rounds % ROUNDS_PER_FULL_CHECK == 0;
    Optional<String> unwritable =
        WriteProbe.stateUnwritableReason(
            context.options().paths(), full || stateFinding.isPresent());
    context.eventLoop().post(_ -> updateStateDirectoryFinding(unwritable));
    director.validateChangedFiles();
    List<Map<String, Object>> attributes = readConfigFileAttributes();
    if (full || configurationFinding.isPresent() || !attributes.equals(validatedAttributes)) {
      validateConfigFiles(attributes);
    }
  }

  private List<Map<String, Object>> readConfigFileAttributes() {
    Path directory = context.options().paths().configuration();
    return FILES.stream().map(directory::resolve).map(DiskCheck::attributesOf).toList();
  }

  /** The change time also covers the owner and the permissions. */
  private static Map<String, Object> attributesOf(Path file) {
    try {
      return Files.readAttributes(file, "unix:ino,size,ctime");
    } catch (IOException _) {
      return Map.of();
    }
  }

  /** Discards the result if the files were edited or reloaded meanwhile. */
  private void validateConfigFiles(List<Map<String, Object>> attributes) {
    int reloadsBefore = reloads.get();
    ConfigOnDisk disk = ConfigOnDisk.read(context);
    if (attributes.equals(readConfigFileAttributes())) {
      validatedAttributes = attributes;
      context
          .eventLoop()
          .post(_ -> {
            if (reloads.get() == reloadsBefore) {
              updateConfigurationFinding(disk);
            }
          });
    }
  }

  /** Takes the outcome of a reload, so that the status shows it at once. */
  void recordReload(ConfigOnDisk disk, ControlAnswer answer) {
    reloads.incrementAndGet();
    refusedChange =
        disk.error().isEmpty() && answer instanceof ControlAnswer.Refused(String reason, _)
            ? Optional.of("the reload was refused: " + reason)
            : Optional.empty();
    updateConfigurationFinding(disk);
  }

  private void updateConfigurationFinding(ConfigOnDisk disk) {
    if (disk.usableConfiguration().filter(this::isAlwaysReloadable).isPresent()) {
      refusedChange = Optional.empty();
    }
    Optional<String> found =
        disk.error().map(DiskCheck::describeErrorLocation).or(() -> refusedChange);
    if (found.isPresent() && !found.equals(configurationFinding)) {
      String cause = disk.error().map(Problem::toString).orElse(found.get());
      context.log(Notice.Level.WARN, "The configuration on disk is unusable: " + cause);
    } else if (found.isEmpty() && configurationFinding.isPresent()) {
      context.log(Notice.Level.INFO, "The configuration on disk is usable again");
    }
    configurationFinding = found;
    hazard = disk.error().isEmpty() ? hazardRow(disk.files()) : Optional.empty();
    unfinishedChanges =
        disk.usableConfiguration()
            .map(it -> UnfinishedChanges.find(context.configuration(), it, disk.authkeys()))
            .orElse(List.of());
  }

  /** Valid files are refused only for a change of the members, the groups or a startup setting. */
  private boolean isAlwaysReloadable(Configuration changed) {
    Configuration running = context.configuration();
    return changed.nodes().equals(running.nodes())
        && changed.groups().equals(running.groups())
        && StartupSettings.of(running).reloadRefusal(changed, true).isEmpty();
  }

  /** The first fault that only a starting daemon accepts. A storage conflict has its own row. */
  static Optional<StatusDocument.Helper> hazardRow(ConfigResult files) {
    if (files instanceof ConfigResult.Accepted accepted
        && !StorageConflict.of(accepted.configuration().policy()).isEmpty()) {
      return Optional.empty();
    }
    return files.problemsOfAChange().stream()
        .filter(it -> it.severity() == Severity.ERROR)
        .findFirst()
        .map(DiskCheck::describeErrorLocation)
        .map(it ->
            StatusDocument.Helper.failed(
                Code.CONFIGURATION_UNSAFE, "configuration", HelperStatus.AT_RISK, it));
  }

  /** Any user may read the status, and the text of an error may quote a password. */
  private static String describeErrorLocation(Problem error) {
    return error.file() + " has an error" + (error.line() == 0 ? "" : " in line " + error.line());
  }

  private void updateStateDirectoryFinding(Optional<String> found) {
    if (found.isPresent() && stateFinding.isEmpty()) {
      context.log(Notice.Level.WARN, "The state directory is not writable: " + found.get());
    } else if (found.isEmpty() && stateFinding.isPresent()) {
      context.log(Notice.Level.INFO, "The state directory is writable again");
    }
    stateFinding = found;
  }

  /** One row for each finding. */
  List<StatusDocument.Helper> statusRows() {
    List<StatusDocument.Helper> rows = new ArrayList<>();
    configurationFinding
        .or(() -> director.firstUnloadableFile().map(file -> "the load balancer refuses " + file))
        .map(reason ->
            StatusDocument.Helper.failed(
                Code.CONFIGURATION_INVALID, "configuration on disk", HelperStatus.UNUSABLE, reason))
        .ifPresent(rows::add);
    rows.addAll(unfinishedChanges);
    hazard.ifPresent(rows::add);
    stateFinding
        .map(reason ->
            StatusDocument.Helper.failed(
                Code.STATE_UNWRITABLE, "state directory", HelperStatus.NOT_WRITABLE, reason))
        .ifPresent(rows::add);
    return rows;
  }

  @Override
  public void close() {
    executor.shutdownNow();
  }
}
