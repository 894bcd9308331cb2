package heartbeat4j.daemon.monitoring;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A value that another thread produces on request, shared by all callers. At most one request is
 * outstanding however many callers wait, and an outdated value is never returned.
 */
final class SharedSnapshot<S, T> {
  /** A request that is unanswered for this long means that the producer is stalled. */
  static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(1);

  /** The next request waits this many times as long as the last one took, up to PAUSE_MAX. */
  private static final int PAUSE_FACTOR = 9;

  private static final Duration PAUSE_MAX = Duration.ofMillis(500);

  private final Supplier<Moment> clock;
  private final Duration ageMax;
  private final Supplier<CompletableFuture<S>> producer;
  private final Function<S, T> conversion;

  private Optional<CompletableFuture<S>> outstanding = Optional.empty();
  private Moment requestedAt = Moment.LONG_AGO;
  private Moment nextRequestAt = Moment.LONG_AGO;

  /** The answer to the last request, once it has arrived. */
  private Optional<T> value = Optional.empty();

  /**
   * Makes no request until the first call.
   *
   * @param ageMax how long before a call the returned value may have been requested
   * @param conversion runs once for each answer, on a caller's thread
   */
  SharedSnapshot(
      Supplier<Moment> clock,
      Duration ageMax,
      Supplier<CompletableFuture<S>> producer,
      Function<S, T> conversion) {
    this.clock = clock;
    this.ageMax = ageMax;
    this.producer = producer;
    this.conversion = conversion;
  }

  /** Empty if the producer is stalled. */
  Optional<T> get() throws InterruptedException {
    return get(clock.get());
  }

  /** Callers queue on the lock, and most then find the value that the first has waited for. */
  private synchronized Optional<T> get(Moment calledAt) throws InterruptedException {
    if (outstanding.isPresent() && !awaitAnswer()) {
      return Optional.empty();
    }
    if (value.isEmpty() || calledAt.hasReached(requestedAt.plus(ageMax))) {
      value = Optional.empty();
      Thread.sleep(nextRequestAt.since(Moment.earlier(clock.get(), nextRequestAt)));
      requestedAt = clock.get();
      outstanding = Optional.of(producer.get());
      try {
        var _ = awaitAnswer();
      } finally {
        Moment now = clock.get();
        Moment pauseEnd = now.plus(Durations.multiply(now.since(requestedAt), PAUSE_FACTOR));
        nextRequestAt = Moment.earlier(pauseEnd, now.plus(PAUSE_MAX));
      }
    }
    return value;
  }

  /** Returns false, at once for later callers, if the outstanding request is overdue. */
  private boolean awaitAnswer() throws InterruptedException {
    long nanosLeft = ANSWER_TIMEOUT.minus(clock.get().since(requestedAt)).toNanos();
    try {
      S answer = outstanding.orElseThrow().get(nanosLeft, TimeUnit.NANOSECONDS);
      outstanding = Optional.empty();
      value = Optional.of(conversion.apply(answer));
      return true;
    } catch (TimeoutException _) {
      return false;
    } catch (ExecutionException e) {
      outstanding = Optional.empty();
      throw new IllegalStateException("the status cannot be read", e.getCause());
    }
  }
}
