package heartbeat4j.linux.database.data;

import heartbeat4j.linux.HelperProcess;
import heartbeat4j.linux.database.cluster.ControlData;
import heartbeat4j.linux.database.cluster.DiskLayout;
import heartbeat4j.linux.database.cluster.PathStamp;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.PostgresqlInstance;
import heartbeat4j.linux.database.cluster.Postmaster;
import heartbeat4j.linux.database.cluster.ProgramErrors;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The log that a former primary has not archived. No server would archive it: a replica recycles
 * it, and the new primary takes it for archived. It is therefore copied to a directory next to the
 * data or the log, and passed to archive_command from there.
 */
public record ArchiveBacklog(PostgresqlCluster cluster) {
  private static final String READY = ".ready";

  /** A backlog that has not shrunk for this long is a warning. */
  private static final Duration OVERDUE = Duration.ofMinutes(5);

  /** The exit code of timeout(1) for a command that it has ended. */
  private static final int TIMED_OUT = 124;

  /** A file that the archive refuses must not keep all later ones back. */
  private static final int FAILURES_MAX = 3;

  /**
   * The directory has the layout of pg_wal, which some archivers examine. A file counts once its
   * status file exists, and the server's own status changes only after that. The arguments are
   * pg_wal, the directory, and the first segment that is copied instead of moved.
   */
  private static final String SAVE =
      """
      cd "$1"; umask 077; mkdir -p "$2/archive_status"
      for status in archive_status/*.ready; do
        file=$(basename "$status" .ready)
        if [ -e "$file" ] && [ ${#file} = 24 ] && expr "x$file" \\< "x$3" >/dev/null; then
          mv "$file" "$2/"
        elif [ -e "$file" ]; then
          cp --reflink=auto "$file" "$2/"
        fi
        if [ -e "$2/$file" ]; then
          sync "$2/$file" "$2"
          touch "$2/$status"; sync "$2/archive_status" "$2/.."
        fi
        mv "$status" "archive_status/$file.done"
      done
      """;

  /** How one pass over the backlog has ended. */
  enum Pass {
    ENDED,
    TIMED_OUT
  }

  /** It is on the log's volume, so that moving a segment is atomic, and needs no space. */
  private Path directory() throws IOException {
    Path nextToData = cluster.sibling(".unarchived");
    Optional<Path> logParent = new DiskLayout(cluster).logParent();
    if (logParent.isEmpty() || !cluster.owns(logParent.get()) || PathStamp.exists(nextToData)) {
      return nextToData;
    }
    PostgresqlInstance instance = cluster.instance();
    return logParent.get().resolve(instance.version() + "-" + instance.name() + ".unarchived");
  }

  private Path statusDirectory() throws IOException {
    return directory().resolve("archive_status");
  }

  public boolean exists() throws IOException {
    return PathStamp.exists(directory());
  }

  /** Before a stopped primary becomes a replica. With "always", the other nodes archive it too. */
  public void save() throws IOException {
    List<String> files = listReady(cluster.walDirectory().resolve("archive_status"));
    if (files.isEmpty() || !setting("archive_mode").equals("on")) {
      return;
    }
    if (!exists()) {
      cluster.files().createDirectory(directory(), "rwx------");
    }
    List<String> command =
        List.of(
            "sh",
            "-ec",
            SAVE,
            "sh",
            cluster.walDirectory().toString(),
            directory().toString(),
            firstToCopy(files));

    ProgramErrors.outputOf(
        "saving the unarchived log", cluster.asOwner(command).run(DataRewind.UNLIMITED));
  }

  /**
   * The backlog may have filled the disk. Its oldest segments are then moved, so that the copies
   * take at most half of the free space. The server keeps those that it needs for a start.
   */
  private String firstToCopy(List<String> files) throws IOException {
    ControlData control = ControlData.require(cluster);
    long room = directory().toFile().getUsableSpace() / 2 / control.segmentBytes();
    String first = files.get((int) Math.min(Math.max(0, files.size() - room), files.size() - 1));
    return Collections.min(List.of(first, control.redoSegment()));
  }

  /** Archives the files in order, and removes the directory once it is empty. */
  Pass archive(Duration limitPerFile) throws IOException {
    String template = setting("archive_command");
    int failures = 0;
    for (String file : listReady(statusDirectory())) {
      int exitCode = template.isBlank() ? 1 : run(template, file, limitPerFile);
      if (exitCode == TIMED_OUT) {
        return Pass.TIMED_OUT;
      } else if (exitCode == 0) {
        cluster.files().delete(statusDirectory().resolve(file + READY));
        cluster.files().delete(directory().resolve(file));
      } else if (++failures == FAILURES_MAX) {
        break;
      }
    }
    // The data stays a primary's until save() has ended, which may be filling the directory.
    if (failures == 0 && (cluster.data() != Data.PRIMARY || Postmaster.find(cluster).isPresent())) {
      cluster.files().delete(statusDirectory());
      cluster.files().delete(directory());
    }
    return Pass.ENDED;
  }

  /** As the server does: in the data directory, and with the output in its log. */
  private int run(String template, String file, Duration limit) throws IOException {
    Map<String, String> values =
        Map.of(
            "%p",
            cluster.dataDirectory().relativize(directory().resolve(file)).toString(),
            "%f",
            file,
            "%%",
            "%");
    String command =
        Pattern.compile("%[pf%]")
            .matcher(template)
            .replaceAll(it -> Matcher.quoteReplacement(values.get(it.group())));
    String script =
        """
        cd "$1"
        [ ! -w "$2" ] || exec >>"$2" 2>&1
        umask 077; exec timeout -k 5 "$3" sh -c "$4"
        """;
    List<String> words =
        List.of(
            "sh",
            "-c",
            script,
            "sh",
            cluster.dataDirectory().toString(),
            cluster.instance().logFile().toString(),
            Long.toString(limit.toSeconds()),
            command);
    return cluster.asServer(words).withoutOutput().run(limit.plus(limit)).exitCode();
  }

  /** The server's own backlog together with this one; absent if either is unknown. */
  public OptionalLong addCountTo(OptionalLong ofServer) {
    try {
      int saved = exists() ? listReady(statusDirectory()).size() : 0;
      return ofServer.stream().map(it -> it + saved).findAny();
    } catch (IOException _) {
      // The number is only for the metrics, so it must not fail the checks of the server.
      return OptionalLong.empty();
    }
  }

  public Optional<UnmetCondition> findOverdue(NodeName self) throws IOException {
    // A restart of the daemon must not hide an old backlog, so the time is that of the directory.
    long changedAt = statusDirectory().toFile().lastModified();
    if (changedAt == 0 || System.currentTimeMillis() - changedAt < OVERDUE.toMillis()) {
      return Optional.empty();
    }
    return Optional.of(
        new UnmetCondition(
            UnmetCondition.Kind.ARCHIVE_BACKLOG,
            "%d files wait for an archive_command that succeeds"
                .formatted(listReady(statusDirectory()).size()),
            "repair archive_command on %s, or archive the files in %s and delete it"
                .formatted(self, directory())));
  }

  private String setting(String name) throws IOException {
    HelperProcess.Result result = cluster.showSetting(name);
    if (!result.succeeded()) {
      throw new IOException(ProgramErrors.describeSettingError(result));
    }
    return result.text().strip();
  }

  private List<String> listReady(Path statusDirectory) throws IOException {
    return cluster.files().list(statusDirectory).stream()
        .map(it -> String.valueOf(it.getFileName()))
        .filter(it -> it.endsWith(READY))
        .map(it -> it.substring(0, it.length() - READY.length()))
        .sorted()
        .toList();
  }
}
