package heartbeat4j.balancer.probe;

import heartbeat4j.balancer.model.CheckFailure;
import heartbeat4j.balancer.model.CheckFailure.Cause;
import heartbeat4j.balancer.model.CheckResult;
import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.ServerCheck;
import heartbeat4j.balancer.model.ServerCheck.Alternating;
import heartbeat4j.balancer.model.ServerCheck.Fixed;
import heartbeat4j.balancer.model.SqlDriver;
import heartbeat4j.balancer.runtime.ProgramRunner;
import heartbeat4j.linux.threads.CachedPool;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.Durations;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.NoRouteToHostException;
import java.net.PortUnreachableException;
import java.net.Socket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.NoSuchFileException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/** Runs health checks, each on its own thread and limited by its timeout. */
public final class ProbeRunner implements AutoCloseable {
  /** Concurrent checks, within a limit of 1024 open files. Further checks wait. */
  static final int THREADS_MAX = 800;

  private static final int RETRY_MILLIS = 50;

  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(20);

  /** The depth to which an exception's cause chain is searched. */
  private static final int CAUSES_MAX = 20;

  /** The texts of EMFILE, ENFILE, ENOMEM, ENOBUFS and EADDRNOTAVAIL, which this host causes. */
  private static final Pattern LOCAL_SHORTAGE =
      Pattern.compile(
          "Too many open files|Cannot allocate memory|No buffer space available"
              + "|Cannot assign requested address");

  private final ResolvedNames hosts;

  /** Kept for {@link UrlProbe}, whose library is loaded only by a check that needs it. */
  private final Map<String, String> passedTargets = new ConcurrentHashMap<>();

  private final CachedPool threads;
  private final ScheduledExecutorService timer =
      Threads.scheduler(Threads.factory("check-timeouts"));

  private final ProgramRunner programs;
  private final Consumer<LinkageError> onLinkageError;

  public ProbeRunner(ProgramRunner programs) {
    this(programs, THREADS_MAX);
  }

  ProbeRunner(ProgramRunner programs, int threadsMax) {
    this(programs, threadsMax, InetAddress::getAllByName, _ -> {});
  }

  /**
   * Creates its threads on demand.
   *
   * @param onLinkageError is called before a check fails because a class cannot be loaded
   */
  ProbeRunner(
      ProgramRunner programs,
      int threadsMax,
      ResolvedNames.Resolver resolver,
      Consumer<LinkageError> onLinkageError) {
    this.hosts = new ResolvedNames(resolver);
    this.onLinkageError = onLinkageError;
    this.programs = programs;
    this.threads = Threads.cachedPool("check", threadsMax, IDLE_TIMEOUT);
  }

  /** The result of a check, with the server's text unmodified. */
  record ProbeOutcome(boolean healthy, String text, OptionalInt weight, CheckFailure failure) {
    ProbeOutcome(boolean healthy, String text) {
      this(healthy, text, OptionalInt.empty(), CheckFailure.UNSPECIFIED);
    }

    static ProbeOutcome success(String text) {
      return new ProbeOutcome(true, text);
    }

    static ProbeOutcome failure(String text) {
      return new ProbeOutcome(false, text);
    }

    static ProbeOutcome failure(Cause cause, String text) {
      return failure(new CheckFailure(cause), text);
    }

    static ProbeOutcome failure(CheckFailure failure, String text) {
      return new ProbeOutcome(false, text, OptionalInt.empty(), failure);
    }
  }

  /** One kind of health check; closing its sockets aborts it. */
  @FunctionalInterface
  interface ProbeTask {
    ProbeOutcome run(ProbeSockets sockets) throws Exception;
  }

  /**
   * Returns at once.
   *
   * @param callback receives exactly one result, on another thread
   */
  public void run(ServerCheck check, Consumer<CheckResult> callback) {
    run(check, callback, check.totalTimeout());
  }

  private void run(ServerCheck check, Consumer<CheckResult> callback, Duration slotWaitMax) {
    Run run = new Run(check, callback, slotWaitMax);
    if (!threads.tryExecute(run::runProbeAndComplete)) {
      // No thread is available, which is not this server's fault: retry later.
      ScheduledFuture<?> _ =
          timer.schedule(
              () -> run(check, callback, slotWaitMax), RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  /** Repeats a short task on the thread that enforces the timeouts. */
  void scheduleRepeating(Duration interval, Runnable task) {
    long millis = interval.toMillis();
    ScheduledFuture<?> _ =
        timer.scheduleWithFixedDelay(task, millis, millis, TimeUnit.MILLISECONDS);
  }

  /** One check, answered when its task ends in any way or at its deadline. */
  private final class Run {
    private final ServerCheck check;
    private final Consumer<CheckResult> callback;

    /**
     * After waiting so long for slots the check starts again without a result: it does not read
     * while it waits, so it would miss the death of its server. The time doubles with each attempt,
     * so that every check reaches the head of the queue.
     */
    private final Duration slotWaitMax;

    private final long start = System.nanoTime();
    private final ProbeSockets sockets = new ProbeSockets();
    private final AtomicBoolean completed = new AtomicBoolean();
    private final FutureTask<ProbeOutcome> task;

    /**
     * The timeout task. It is cancelled when the check completes, because it would keep everything
     * that the check has used in memory.
     */
    private Optional<Future<?>> deadline = Optional.empty();

    Run(ServerCheck check, Consumer<CheckResult> callback, Duration slotWaitMax) {
      this.slotWaitMax = slotWaitMax;
      this.check = check;
      this.callback = callback;
      this.task = new FutureTask<>(() -> taskFor(check).run(sockets));
    }

    void runProbeAndComplete() {
      enforceDeadline();
      task.run();
      if (!task.isCancelled()) {
        complete(
            task.state() == Future.State.SUCCESS
                ? task.resultNow()
                : handleProbeException(check, task.exceptionNow()));
      }
    }

    private synchronized void enforceDeadline() {
      Duration waited = Duration.ofNanos(sockets.budget().waitedNanos());
      Duration left =
          check
              .totalTimeout()
              .plus(waited)
              .plus(sockets.timeoutExtension())
              .minusNanos(System.nanoTime() - start);
      Duration waitLeft = slotWaitMax.minus(waited);
      if (!left.isPositive()) {
        ProbeOutcome timedOut = sockets.timeoutOutcome();
        if (task.cancel(true)) {
          complete(timedOut);
        }
      } else if (!waitLeft.isPositive() && sockets.budget().isWaitingForSlot()) {
        if (task.cancel(true)) {
          sockets.close();
          run(check, callback, Durations.multiply(slotWaitMax, 2));
        }
      } else if (!completed.get()) {
        // The extension shrinks when a lookup ends early.
        long untilDue =
            Math.min(left.minus(sockets.timeoutExtension()).toMillis(), waitLeft.toMillis());
        long millis = Math.max(RETRY_MILLIS, untilDue + 1);
        deadline =
            Optional.of(timer.schedule(this::enforceDeadline, millis, TimeUnit.MILLISECONDS));
      }
    }

    private synchronized void complete(ProbeOutcome outcome) {
      if (completed.compareAndSet(false, true)) {
        deadline.ifPresent(it -> it.cancel(false));
        Duration took = Duration.ofNanos(System.nanoTime() - start);
        callback.accept(
            new CheckResult(
                outcome.healthy(),
                maskSecrets(check, outcome.text()),
                took,
                outcome.weight(),
                outcome.failure()));
        sockets.close();
      }
    }
  }

  private ProbeOutcome handleProbeException(ServerCheck check, Throwable e) {
    if (e instanceof LinkageError error) {
      onLinkageError.accept(error);
      return ProbeOutcome.failure(Cause.NOT_RUN, "a class cannot be loaded: " + e);
    }
    if (e instanceof InterruptedException) {
      return ProbeSockets.NO_ANSWER;
    }
    Throwable cause = ioCause(e);
    String text = describeFailure(cause);
    if (!isUnreadableCertificate(cause)) {
      return ProbeOutcome.failure(classify(cause), text);
    }
    // A server whose certificate has to be verified must not enter service without that.
    return verifiesCertificate(check)
        ? ProbeOutcome.failure(Cause.NOT_RUN, text)
        : new ProbeOutcome(
            true, text, OptionalInt.empty(), new CheckFailure(Cause.UNREADABLE_CERTIFICATE));
  }

  /** Only the text distinguishes this error from a certificate that a CA file rejects. */
  private static boolean isUnreadableCertificate(Throwable e) {
    return e instanceof SSLHandshakeException
        && e.getCause() instanceof CertificateException
        && String.valueOf(e.getMessage()).contains("Failed to parse server certificates");
  }

  /** A JDBC driver makes its own TLS connection, without the CA file. */
  private static boolean verifiesCertificate(ServerCheck check) {
    return switch (check) {
      case ServerCheck.Http it -> it.trust().caFile().isPresent();
      case ServerCheck.Exchange it ->
          it.trust().caFile().isPresent() && SqlDriver.of(it.kind()).isEmpty();
      default -> false;
    };
  }

  /** The JDK reports some errors of a socket only by the text of strerror(3). */
  private static Cause classify(Throwable e) {
    String error = String.valueOf(e.getMessage());
    return switch (e) {
      case CheckNotRunException _, UnknownHostException _ -> Cause.NOT_RUN;
      case SocketException _ when LOCAL_SHORTAGE.matcher(error).lookingAt() -> Cause.NOT_RUN;
      case SSLException _ -> Cause.TLS;
      case InterruptedIOException _ -> Cause.TIMEOUT;
      case EOFException _ -> Cause.CLOSED;
      case NoRouteToHostException _ -> Cause.NO_ROUTE;
      case IOException _ when error.startsWith("Network is unreachable") -> Cause.NO_ROUTE;
      case IOException _ when error.startsWith("Connection timed out") -> Cause.TIMEOUT;
      case IOException _ when error.startsWith("Connection reset") -> Cause.RESET;
      case PortUnreachableException _, ConnectException _ -> Cause.REFUSED;
      default -> Cause.OTHER;
    };
  }

  /** Masks credentials: some servers echo a rejected request, including its password. */
  private static String maskSecrets(ServerCheck check, String text) {
    return check instanceof ServerCheck.Exchange exchange
        ? exchange.credentials().maskSecrets(text)
        : text;
  }

  /** Finds the I/O exception that a library has wrapped. */
  private static Throwable ioCause(Throwable e) {
    return Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
        .limit(CAUSES_MAX)
        .filter(IOException.class::isInstance)
        .findFirst()
        .orElse(e);
  }

  /** Describes an exception for operators. */
  public static String describeFailure(Throwable e) {
    String message = Optional.ofNullable(e.getMessage()).orElse(e.getClass().getSimpleName());
    return switch (e) {
      case NoRouteToHostException _ -> "no route to the server";
      case SSLException _ when message.contains("unrecognized SSL message") ->
          "TLS handshake failed: the server does not speak TLS on this port";
      case SSLException _ when isUnreadableCertificate(e) ->
          "the server's certificate cannot be parsed (%s); replace the certificate"
              .formatted(e.getCause().getMessage());
      case SSLHandshakeException _ -> "TLS handshake failed: " + message;
      case SSLException _ -> "TLS error: " + message;
      case PortUnreachableException _ -> "connection refused";
      case NoSuchFileException _ -> "file not found: " + message;
      case ConnectException _ ->
          message.isEmpty() || message.equals("ConnectException") || message.contains("refused")
              ? "connection refused"
              : message;
      default -> message;
    };
  }

  private ProbeTask taskFor(ServerCheck check) {
    return switch (check) {
      case Fixed(boolean healthy) ->
          _ ->
              new ProbeOutcome(
                  healthy,
                  "health check disabled",
                  OptionalInt.empty(),
                  new CheckFailure(Cause.DISABLED));
      case ServerCheck.Ping ping -> _ -> ping(ping);
      case ServerCheck.Connect(Endpoint server, _) ->
          sockets -> {
            try (Socket _ = sockets.open(server)) {
              return ProbeOutcome.success("port " + server.port() + " is open");
            }
          };
      case ServerCheck.Program program -> _ -> runProgram(program);
      case ServerCheck.Http httpCheck -> sockets -> HttpProbe.run(httpCheck, hosts, sockets);
      case ServerCheck.Url url -> sockets -> new UrlProbe(hosts, passedTargets).run(url, sockets);
      case ServerCheck.Exchange exchange -> sockets -> ProtocolProbe.run(exchange, sockets);
      case ServerCheck.Agent agent ->
          sockets -> {
            try (Socket socket = sockets.open(agent.server())) {
              return ProbeOutcome.success(ProtocolProbe.readLine(ProtocolProbe.utf8Reader(socket)));
            }
          };
      case Alternating a -> taskFor(a.negotiateCheck());
    };
  }

  private static ProbeOutcome ping(ServerCheck.Ping ping) throws IOException {
    int millis = Math.clamp(ping.timeout().toMillis(), 1, Integer.MAX_VALUE);
    for (int i = 0; i < ping.attempts() && !Thread.currentThread().isInterrupted(); i++) {
      if (ping.host().isReachable(millis)) {
        return ProbeOutcome.success("ping reply received");
      }
    }
    return ProbeOutcome.failure(Cause.NO_PING_REPLY, "no ping reply");
  }

  private ProbeOutcome runProgram(ServerCheck.Program check) throws InterruptedException {
    String line = check.perl() ? ServerCheck.Program.PERL + " " + check.command() : check.command();
    ProgramRunner.ProgramResult result = programs.run(line, check.arguments(), check.timeout());
    String description = result.description().isEmpty() ? "exit code 0" : result.description();
    int weight = result.exitCode().orElse(0) - ServerCheck.Program.FIRST_WEIGHT_CODE;
    return check.dynamicWeight() && weight >= 0
        ? new ProbeOutcome(true, description, OptionalInt.of(weight), result.failure())
        : new ProbeOutcome(result.succeeded(), description, OptionalInt.empty(), result.failure());
  }

  @Override
  public void close() {
    timer.shutdownNow();
    threads.shutDownNow();
  }
}
