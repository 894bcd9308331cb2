package heartbeat4j.daemon.config;

import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.config.diagnostics.ProblemDigest;
import heartbeat4j.config.model.Heartbeat3Notes;
import heartbeat4j.linux.log.Log;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.policy.Failback;
import java.util.List;

/** Writes the problems of a configuration to the log. */
public final class ConfigProblemLog {
  private ConfigProblemLog() {}

  /** Logs the warnings and notes of a valid configuration, and Heartbeat's legacy warning. */
  public static void log(ConfigResult.Accepted files, boolean verbose) {
    if (files.configuration().policy().failback() == Failback.LEGACY) {
      String line = "Deprecated 'legacy' auto_failback option selected.";
      Log.write(new Notice(Notice.Level.WARN, line, ""));
    }
    log(files.problems(), verbose);
  }

  public static void log(List<Problem> problems, boolean withHeartbeat3Note) {
    ProblemDigest.of(Heartbeat3Notes.mergeOrRemove(problems, withHeartbeat3Note))
        .forEach(problem -> log(problem));
  }

  private static void log(Problem problem) {
    Notice.Level level =
        switch (problem.severity()) {
          case ERROR -> Notice.Level.ERROR;
          case WARNING -> Notice.Level.WARN;
          case NOTE -> Notice.Level.INFO;
        };
    Log.write(new Notice(level, problem.toString(), ""));
  }
}
