package heartbeat4j.daemon;

import heartbeat4j.daemon.control.ControlAnswer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The status requests that wait for the event loop. They share one answer, so that the loop builds
 * at most one status between two checks of its timers, however many clients ask.
 */
final class StatusRequests {
  private final List<Consumer<ControlAnswer>> waiting = new ArrayList<>();

  /** Returns true if the caller must queue the task that calls {@link #answerAll}. */
  synchronized boolean add(Consumer<ControlAnswer> reply) {
    waiting.add(reply);
    return waiting.size() == 1;
  }

  /** Answers the requests so far; one that arrives meanwhile waits for a newer status. */
  void answerAll(Supplier<ControlAnswer> status) {
    List<Consumer<ControlAnswer>> replies = takeAll();
    ControlAnswer answer = status.get();
    replies.forEach(reply -> reply.accept(answer));
  }

  private synchronized List<Consumer<ControlAnswer>> takeAll() {
    List<Consumer<ControlAnswer>> all = List.copyOf(waiting);
    waiting.clear();
    return all;
  }
}
