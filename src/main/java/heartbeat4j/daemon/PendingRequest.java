package heartbeat4j.daemon;

import heartbeat4j.daemon.control.ControlAnswer;
import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.linux.log.Log;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.Notice;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A control request that has not been answered yet. It may wait in the socket, for a disk or in a
 * queue, and must not be carried out after its command has reported a failure.
 */
final class PendingRequest {
  private final ControlRequest request;
  private final Supplier<Moment> clock;
  private final BooleanSupplier clientGone;
  private final Consumer<ControlAnswer> replyTarget;

  /** A request that began later might be answered after the client's timeout. */
  private final Moment beginBy;

  /** Set by the first reply, on any thread. */
  private final AtomicBoolean answered = new AtomicBoolean();

  PendingRequest(
      ControlRequest request,
      Supplier<Moment> clock,
      BooleanSupplier clientGone,
      Consumer<ControlAnswer> replyTarget) {
    this.request = request;
    this.clock = clock;
    this.clientGone = clientGone;
    this.replyTarget = replyTarget;
    beginBy = clock.get().plus(request.timeout().minus(request.completionTime()));
  }

  /**
   * Must be called right before the request takes effect, on the thread that carries it out.
   * Returns false if it is too late for that; the request has then been answered.
   */
  boolean tryBegin() {
    if (tryContinue() && clock.get().hasReached(beginBy)) {
      cancel("the daemon was too busy to begin it in time; try again");
    }
    return !isAnswered();
  }

  /** As {@link #tryBegin}, after a wait that is part of the request's completion time. */
  boolean tryContinue() {
    if (isClientGone()) {
      cancel("the command has timed out or was interrupted");
    }
    return !isAnswered();
  }

  ControlRequest request() {
    return request;
  }

  private void cancel(String reason) {
    String line = "Request \"%s\" was not carried out".formatted(request.toLine());
    Log.write(new Notice(Notice.Level.WARN, line, reason));
    reply(new ControlAnswer.Refused(reason));
  }

  /** Only the first answer is passed on. */
  void reply(ControlAnswer answer) {
    if (!answered.getAndSet(true)) {
      replyTarget.accept(answer);
    }
  }

  boolean isAnswered() {
    return answered.get();
  }

  boolean isClientGone() {
    return clientGone.getAsBoolean();
  }
}
