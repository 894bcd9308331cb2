package heartbeat4j.daemon.resource;

import heartbeat4j.daemon.control.status.AgeFormat;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceStatus;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.step.Action;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Consumer;

/** Logs the error output of resource scripts, and keeps it until the same action succeeds. */
final class FailedScripts {
  /** Beyond this limit the oldest failure is dropped; its output remains in the log. */
  static final int FAILURES_MAX = 64;

  private record Call(GroupName group, Resource resource, Verb verb) {
    String describe() {
      return verb.word() + " of " + resource.text();
    }
  }

  private record Failure(Moment at, List<String> output) {}

  private final SequencedMap<Call, Failure> failures = new LinkedHashMap<>();
  private final Consumer<Notice> log;

  FailedScripts(Consumer<Notice> log) {
    this.log = log;
  }

  /** Called on the script's thread with every result. */
  synchronized void recordResult(Moment now, Action.RunScript job, ScriptResult result) {
    if (job.purpose() == Action.RunScript.Purpose.STRAY_CHECK) {
      // It may fail on a standby, and must not replace the output of a failed monitor.
      return;
    }
    boolean failed = !result.errorOutput().isEmpty() && !isExpectedStoppedStatus(job, result);
    if (!failed && failures.isEmpty()) {
      return;
    }
    Call call = new Call(job.group(), job.resource(), job.verb());
    Failure previous = failures.remove(call);
    if (!failed) {
      return;
    }
    failures.put(call, new Failure(now, result.errorOutput()));
    if (failures.size() > FAILURES_MAX) {
      failures.pollFirstEntry();
    }
    if (previous == null || !isRepeatedFailure(job.verb(), previous, result)) {
      result.errorNotices(call.describe()).forEach(log);
    }
  }

  /** The status "stopped" is a failure only for a resource that should be running. */
  private static boolean isExpectedStoppedStatus(Action.RunScript job, ScriptResult result) {
    return job.verb() == Verb.STATUS
        && !job.purpose().expectsRunning()
        && ResourceStatus.of(job.resource(), result) == ResourceStatus.STOPPED;
  }

  /** Stops and status calls are repeated within seconds, which would flood the log. */
  private static boolean isRepeatedFailure(Verb verb, Failure previous, ScriptResult result) {
    return switch (verb) {
      case START -> false;
      case STOP -> previous.output().equals(result.errorOutput());
      case STATUS -> true;
    };
  }

  /** The lines for {@code ha explain}, each preceded by its group and a tab. */
  synchronized List<String> describeFailures(Moment now) {
    List<String> lines = new ArrayList<>();
    failures.forEach((call, failure) -> {
      String age = AgeFormat.of(now.since(failure.at()).toMillis());
      lines.add(
          "%s\t%s failed %s ago with this output:".formatted(call.group(), call.describe(), age));
      failure.output().forEach(line -> lines.add(call.group() + "\t  " + line));
    });
    return lines;
  }
}
