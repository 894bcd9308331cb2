package heartbeat4j.linux.process;

import heartbeat4j.linux.log.Log;
import heartbeat4j.protocol.model.Notice;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The scripts of all runners that the host has refused to run, for the log and the status. */
public final class DelayedScripts {
  /** The description of each job that waits for its next attempt. */
  private static final Map<ScriptJob, String> DELAYED = new HashMap<>();

  private DelayedScripts() {}

  /** Names one of the delayed scripts and the cause; empty if there is none. */
  public static synchronized Optional<String> describe() {
    String others = DELAYED.size() > 1 ? ", and %d more".formatted(DELAYED.size() - 1) : "";
    return DELAYED.values().stream().sorted().findFirst().map(it -> it + others);
  }

  static synchronized void add(ScriptJob job, String reason, Duration limit) {
    String text = "%s was not run (%s)".formatted(job.describe(), reason);
    if (DELAYED.put(job, text) == null) {
      String line = "%s; retrying for up to %d s".formatted(text, limit.toSeconds());
      Log.write(new Notice(Notice.Level.WARN, line, ""));
    }
  }

  static synchronized void remove(ScriptJob job) {
    DELAYED.remove(job);
  }
}
