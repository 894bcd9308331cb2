package heartbeat4j.linux.process;

import heartbeat4j.linux.ByteText;
import heartbeat4j.protocol.model.ScriptText;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.Verb;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A script or command to run, in as many attempts as the host makes necessary.
 *
 * @param user the user for a command line, which may contain arguments; empty for a script that
 *     runs as the daemon's user
 * @param environment evaluated when an attempt starts
 * @param request set by any thread, and never lowered
 */
record ScriptJob(
    JobId id,
    Optional<String> user,
    String command,
    List<String> arguments,
    Supplier<Map<String, String>> environment,
    Duration timeout,
    AtomicReference<Request> request) {
  enum Request {
    RUN,
    KILL,
    /** As KILL, with a short grace period. */
    ABORT
  }

  ScriptJob(
      JobId id,
      Optional<String> user,
      String command,
      List<String> arguments,
      Supplier<Map<String, String>> environment,
      Duration timeout) {
    this(
        id,
        user,
        command,
        List.copyOf(arguments),
        environment,
        timeout,
        new AtomicReference<>(Request.RUN));
  }

  void requestKill() {
    request.compareAndSet(Request.RUN, Request.KILL);
  }

  void requestAbort() {
    request.set(Request.ABORT);
  }

  boolean isKillRequested() {
    return request.get() != Request.RUN;
  }

  boolean isAborted() {
    return request.get() == Request.ABORT;
  }

  boolean hasVerb(Verb verb) {
    return !arguments.isEmpty() && arguments.getLast().equals(verb.word()) && user.isEmpty();
  }

  Optional<Path> debugLog() {
    return Optional.ofNullable(environment.get().get("HA_DEBUGLOG"))
        .filter(name -> !name.isEmpty())
        .map(ByteText::toPath);
  }

  /** Identifies the command or, for a resource script, the resource regardless of the action. */
  String withoutVerb() {
    return user.isPresent() || arguments.isEmpty() ? command : RunRecord.withoutVerb(call());
  }

  /** For messages, which withhold the arguments of a command from users other than root. */
  String describe() {
    if (user.isPresent()) {
      return ScriptText.markArguments(command);
    }
    return Stream.of(Verb.values()).anyMatch(this::hasVerb) ? call() : command;
  }

  private String call() {
    return command + " " + String.join(" ", arguments);
  }
}
