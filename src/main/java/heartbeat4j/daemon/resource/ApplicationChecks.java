package heartbeat4j.daemon.resource;

import heartbeat4j.balancer.model.CheckFailure;
import heartbeat4j.balancer.model.CheckFailure.Cause;
import heartbeat4j.balancer.model.CheckResult;
import heartbeat4j.balancer.model.ServerCheck;
import heartbeat4j.balancer.probe.CheckSupervisor;
import heartbeat4j.balancer.runtime.DirectorLog;
import heartbeat4j.config.model.ApplicationCheck;
import heartbeat4j.linux.process.OperatorCommands;
import heartbeat4j.linux.process.ScriptRunner;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.resource.FailureCause;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.ScriptResult;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Runs the URLs and commands of monitors. Each result is described in its error line, without the
 * check's secrets. Called on the event loop's thread.
 */
public final class ApplicationChecks implements AutoCloseable {
  /**
   * How much longer than its timeout a request may take while the health check process starts. The
   * result is then unknown, so that the group's next script need not wait.
   */
  private static final Duration PROCESS_DELAY_MAX = Duration.ofSeconds(10);

  /** The words of a URL or an argument; masking shorter ones would garble ordinary text. */
  private static final Pattern PRIVATE_WORD =
      Pattern.compile("(?:(?<![^\\s])-[A-Za-z])?+([^\\s\"'=:@&?/]{5,})");

  private static final Pattern PUBLIC_WORD = Pattern.compile("localhost|https|127\\.0\\.0\\.1");

  /** The output of a URL check that has passed with nothing but a redirect to HTTPS. */
  private static final String ONLY_REDIRECT = "only a redirect";

  /** The output of a URL check that has ended at the server's certificate. */
  private static final String UNREADABLE_CERTIFICATE = "unreadable certificate";

  private static final Set<Cause> CAUSES_WHEN_FULL =
      Set.of(Cause.TIMEOUT, Cause.CLOSED, Cause.RESET, Cause.TLS);

  private final ScriptRunner runner;
  private final DirectorLog log;

  /** The answer to each job with a URL; the request, an abort or the deadline completes it. */
  private final Map<JobId, CompletableFuture<ScriptResult>> answers = new ConcurrentHashMap<>();

  /** At most one request for each check, so that none pile up while no process can run. */
  private final Map<ServerCheck, CompletableFuture<CheckResult>> requests =
      new ConcurrentHashMap<>();

  /** Created for the first URL. */
  private Optional<CheckSupervisor> supervisor = Optional.empty();

  ApplicationChecks(ScriptRunner runner, DirectorLog log) {
    this.runner = runner;
    this.log = log;
  }

  /** Runs a check outside the daemon, before it is loaded, and waits for its result. */
  public static ScriptResult runOnce(
      ApplicationCheck check,
      Map<String, String> environment,
      Duration timeout,
      Path workingDirectory,
      Path outputDirectory) {
    ScriptRunner runner = new ScriptRunner(workingDirectory, outputDirectory);
    try (ApplicationChecks checks = new ApplicationChecks(runner, (_, _) -> {})) {
      ScriptResult result = checks.runAndWait(new JobId(1), check, environment, timeout);
      // The first request of a JVM is slow, which a monitor tolerates too.
      return result.succeeded() || check instanceof ApplicationCheck.Command
          ? result
          : checks.runAndWait(new JobId(2), check, environment, timeout);
    }
  }

  private ScriptResult runAndWait(
      JobId job, ApplicationCheck check, Map<String, String> environment, Duration timeout) {
    CompletableFuture<ScriptResult> result = new CompletableFuture<>();
    run(job, check, environment, timeout, result::complete);
    return result.join();
  }

  /**
   * Returns at once.
   *
   * @param whenDone called exactly once, on any thread
   */
  void run(
      JobId job,
      ApplicationCheck check,
      Map<String, String> environment,
      Duration timeout,
      Consumer<ScriptResult> whenDone) {
    Consumer<ScriptResult> masking = result -> whenDone.accept(withoutSecrets(result, check));
    switch (check) {
      case ApplicationCheck.Url url -> request(job, url.uri(), timeout, masking);
      case ApplicationCheck.Command command ->
          runner.runAsUser(
              job,
              command.user(),
              command.line(),
              List.of(),
              environment,
              timeout,
              result -> masking.accept(describe(result)));
    }
  }

  private void request(JobId job, URI url, Duration timeout, Consumer<ScriptResult> whenDone) {
    ServerCheck check = new ServerCheck.Url(url.toString(), timeout);
    CompletableFuture<ScriptResult> answer = new CompletableFuture<>();
    answers.put(job, answer);
    var _ = submitOnce(check).thenAccept(it -> deliver(it, url, answer));
    var _ =
        answer
            .completeOnTimeout(
                notRun("the health check process does not answer"),
                check.totalTimeout().plus(PROCESS_DELAY_MAX).toMillis(),
                TimeUnit.MILLISECONDS)
            .thenAccept(result -> {
              answers.remove(job);
              whenDone.accept(result);
            });
  }

  /** Without a thread for the query, the answer's deadline makes the result unknown. */
  private static void deliver(CheckResult result, URI url, CompletableFuture<ScriptResult> answer) {
    if (result.healthy() || !CAUSES_WHEN_FULL.contains(result.failure().cause())) {
      answer.complete(toScriptResult(result));
      return;
    }
    ScriptResult full = notRun("the server is full; raise its connection limit");
    Threads.tryStart(
        "server load",
        () -> answer.complete(ServerLoad.isFull(url) ? full : toScriptResult(result)));
  }

  private static ScriptResult toScriptResult(CheckResult result) {
    if (result.isUnknown()) {
      return notRun(result.text());
    }
    if (result.healthy()) {
      return new ScriptResult(
          0, false, result.isInconclusive() ? UNREADABLE_CERTIFICATE : "", result.text());
    }
    return result.failure().cause() == Cause.ONLY_REDIRECT
        ? new ScriptResult(0, false, ONLY_REDIRECT, result.text())
        : new ScriptResult(1, false, "", result.text()).withCause(toCause(result.failure()));
  }

  private static FailureCause toCause(CheckFailure failure) {
    FailureCause.Kind kind =
        switch (failure.cause()) {
          case HTTP_STATUS -> FailureCause.Kind.HTTP;
          case REFUSED -> FailureCause.Kind.REFUSED;
          case RESET, CLOSED -> FailureCause.Kind.CLOSED;
          case TIMEOUT -> FailureCause.Kind.CHECK_TIMEOUT;
          case NO_ROUTE -> FailureCause.Kind.NO_ROUTE;
          case TLS -> FailureCause.Kind.TLS;
          case NO_PING_REPLY,
              LOGIN,
              EXIT_CODE,
              CLIENT_CONNECTIONS,
              MISMATCH,
              DISABLED,
              NOT_RUN,
              ONLY_REDIRECT,
              UNREADABLE_CERTIFICATE,
              OTHER ->
              FailureCause.Kind.CHECK_FAILED;
        };
    return new FailureCause(kind, failure.code());
  }

  /** Why a check that has passed proves little, with the remedy. */
  public static Optional<String> warningOf(ScriptResult result) {
    return switch (result.output()) {
      case ONLY_REDIRECT ->
          Optional.of(
              "it tests only a redirect (%s); give url= the HTTPS address of the site"
                  .formatted(result.errorLine()));
      case UNREADABLE_CERTIFICATE ->
          Optional.of("it tests only that the server answers, because " + result.errorLine());
      default -> Optional.empty();
    };
  }

  private CompletableFuture<CheckResult> submitOnce(ServerCheck check) {
    CompletableFuture<CheckResult> request = new CompletableFuture<>();
    CompletableFuture<CheckResult> pending = requests.putIfAbsent(check, request);
    if (pending != null) {
      return pending;
    }
    if (supervisor.isEmpty()) {
      supervisor = Optional.of(new CheckSupervisor(log));
    }
    supervisor
        .get()
        .submitCheck(
            check,
            result -> {
              requests.remove(check);
              request.complete(result);
            });
    return request;
  }

  /** A result that says nothing about the service. */
  static ScriptResult notRun(String reason) {
    return new ScriptResult(ScriptResult.NOT_EXECUTED, false, "", reason);
  }

  private static ScriptResult describe(ScriptResult result) {
    String description = OperatorCommands.describeResult(result);
    return new ScriptResult(
        result.exitCode(),
        result.timedOut(),
        "",
        description.isEmpty() ? "exit code 0" : description);
  }

  /** A command or a server may repeat a part of the check in its error message. */
  private static ScriptResult withoutSecrets(ScriptResult result, ApplicationCheck check) {
    List<String> words =
        check.privateParts().stream()
            .flatMap(part -> PRIVATE_WORD.matcher(part).results())
            .map(word -> word.group(1))
            .filter(word -> !PUBLIC_WORD.matcher(word).matches())
            .sorted(Comparator.comparingInt(String::length).reversed())
            .toList();
    String description = result.errorLine();
    for (String word : words) {
      description = description.replace(word, "***");
    }
    ScriptResult masked =
        new ScriptResult(result.exitCode(), result.timedOut(), result.output(), description);
    return result.cause().map(masked::withCause).orElse(masked);
  }

  /** Ends the job at once, if it is one of these checks; its result is delivered as usual. */
  void abort(JobId job) {
    runner.abort(job);
    Optional.ofNullable(answers.get(job)).ifPresent(it -> it.complete(notRun("aborted")));
  }

  @Override
  public void close() {
    runner.killAllAndWait();
    supervisor.ifPresent(CheckSupervisor::close);
  }
}
