package heartbeat4j.linux.database.data;

import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.PostgresqlConfig;
import heartbeat4j.linux.database.cluster.ProgramErrors;
import heartbeat4j.linux.database.cluster.WalDirectory;
import heartbeat4j.linux.database.server.ServerControl;
import heartbeat4j.protocol.model.ShellWords;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Lets the log of a stopped server continue on a new timeline. It runs a recovery in single-user
 * mode, which replays the local log to its end and then takes the first unused number.
 */
public record NewTimeline(PostgresqlCluster cluster) {
  /**
   * The restore_command of that recovery. It delivers no log, because the archive may have other
   * records under the same names. It only tells the server which later timelines exist.
   */
  private static final String FIND_TIMELINES =
      """
      case %f in *.history) timeline=$((0x$(basename %f .history)));; *) exit 1;; esac
      [ $timeline -gt $own ] || exit 1
      [ $timeline -gt $last ] || exec touch %p
      """;

  /** An archive that has not answered by then counts as having no later timeline. */
  private static final String ASK_ARCHIVE =
      "timeout -s KILL 5 sh -c %s; code=$?; [ $code != 137 ] || exit 1; exit $code";

  public void begin(long lastTimeline) throws IOException {
    ServerControl.requireUsable(cluster);
    long own =
        new WalDirectory(cluster)
            .findEnd()
            .orElseThrow(() -> new IOException(cluster.walDirectory() + " has no log"))
            .timeline();
    List<String> words = new ArrayList<>();
    words.addAll(List.of("--single", "-D", cluster.dataDirectory().toString()));
    words.add("--config_file=" + cluster.instance().configFile());
    words.add("--restore_command=" + restoreCommand(own, lastTimeline));
    words.add("--recovery_target_timeline=" + own);
    PostgresqlConfig.RECOVERY_TARGETS.forEach(it -> words.add("--" + it + "="));
    words.addAll(List.of("--recovery_end_command=", "--recovery_min_apply_delay=0"));
    words.addAll(List.of("--hot_standby=off", "--synchronous_standby_names=", "template1"));
    cluster.createNewTimelineSignal();
    try {
      cluster.files().delete(cluster.standbySignal());
      ProgramErrors.outputOf(
          "the recovery",
          cluster.program("postgres", words.toArray(String[]::new)).run(DataRewind.UNLIMITED));
    } finally {
      // After a failure, the control file still shows whether the data is a replica's.
      cluster.files().delete(cluster.recoverySignal());
    }
  }

  private String restoreCommand(long own, long last) {
    String archive =
        cluster
            .config()
            .operators()
            .value("restore_command")
            .filter(it -> !it.isBlank())
            .orElse("false");
    return "own=%d last=%d\n".formatted(own, last)
        + FIND_TIMELINES
        + ASK_ARCHIVE.formatted(ShellWords.quote(archive));
  }
}
