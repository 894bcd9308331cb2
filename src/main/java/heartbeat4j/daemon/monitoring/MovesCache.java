package heartbeat4j.daemon.monitoring;

import heartbeat4j.daemon.monitoring.StatusSource.Moves;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.status.NodeStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Limits how often the status page makes the daemon read its peers' histories, which travel over
 * the heartbeat links. Not thread-safe.
 */
final class MovesCache {
  /** The least time between two readings, however many clients load the page. */
  private static final Duration INTERVAL_MIN = Duration.ofSeconds(2);

  /** The time between two readings while no node or group changes. */
  private static final Duration INTERVAL_AT_REST = Duration.ofSeconds(60);

  /** A slower reading appears on a later page, so that a silent peer cannot delay the verdict. */
  private static final Duration WAIT_MAX = Duration.ofMillis(700);

  private final StatusSource source;
  private Optional<CompletableFuture<Moves>> pending = Optional.empty();
  private Moment requestedAt = Moment.LONG_AGO;
  private List<String> activeAtRequest = List.of();
  private Optional<Moves> moves = Optional.empty();

  MovesCache(StatusSource source) {
    this.source = source;
  }

  /** Empty until the first reading has ended. */
  Optional<Moves> get(PublicStatus status) throws InterruptedException {
    collectAnswer(Duration.ZERO);
    if (pending.isEmpty() && isReadingDue(status)) {
      requestedAt = source.now();
      activeAtRequest = activeNodes(status);
      pending = Optional.of(source.requestMoves());
      collectAnswer(WAIT_MAX);
    }
    return moves;
  }

  private void collectAnswer(Duration wait) throws InterruptedException {
    if (pending.isEmpty()) {
      return;
    }
    try {
      moves = Optional.of(pending.get().get(wait.toNanos(), TimeUnit.NANOSECONDS));
      pending = Optional.empty();
    } catch (TimeoutException _) {
      // It stays pending.
    } catch (ExecutionException e) {
      pending = Optional.empty();
      throw new IllegalStateException("the history cannot be read", e.getCause());
    }
  }

  private boolean isReadingDue(PublicStatus status) {
    Moment now = source.now();
    // The last events of a move are recorded shortly after its group has changed.
    boolean groupChanged =
        status.groups().values().stream()
            .flatMapToLong(it -> it.ageMillis().stream())
            .anyMatch(age ->
                now.minus(Duration.ofMillis(age)).plus(INTERVAL_MIN).hasReached(requestedAt));
    boolean changed = groupChanged || !activeNodes(status).equals(activeAtRequest);
    return now.hasReached(requestedAt.plus(changed ? INTERVAL_MIN : INTERVAL_AT_REST));
  }

  private static List<String> activeNodes(PublicStatus status) {
    return status.nodes().stream()
        .filter(it -> it.state().is(NodeStatus.ACTIVE))
        .map(PublicStatus.Node::name)
        .toList();
  }
}
