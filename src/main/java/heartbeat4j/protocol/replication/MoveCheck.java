package heartbeat4j.protocol.replication;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.ReplicationAction;
import heartbeat4j.protocol.replication.model.ReplicationMessage;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.ReplicationRequest.Result;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;

/**
 * Makes the synchronous replica repeat its checks before a planned move, while the primary still
 * serves. The member with the request repeats a question until the replica has passed. A replica
 * that fails says so in its report and its required check, from which the move is refused as usual.
 */
final class MoveCheck {
  private static final Duration REPEAT = Duration.ofMillis(50);

  /** Without any answer by then, the replica's last report counts. */
  private static final Duration SILENCE_MAX = Duration.ofSeconds(3);

  private static final Duration CHECK_MAX = Duration.ofSeconds(20);

  /** An older question that is repeated begins another check. */
  private static final int QUESTIONS_MAX = 32;

  private final ReplicationContext context;
  private final EligibilityCheck eligibility;
  private final long seed;

  // On the member with the requests: all of them wait for the answer to the newest question.
  private final List<Long> requests = new ArrayList<>();
  private long question;
  private Moment askedAt = Moment.LONG_AGO;
  private Moment repeatAt = Moment.LONG_AGO;
  private Optional<NodeName> answeredBy = Optional.empty();
  private boolean passed;

  // On the replica: the questions so far, and the first inspection with the result of the check
  // that the last one has begun.
  private final SequencedSet<Long> questions = new LinkedHashSet<>();
  private long shownBy = Long.MAX_VALUE;

  /** The seed is random, so that no answer to an earlier daemon counts. */
  MoveCheck(ReplicationContext context, EligibilityCheck eligibility, long seed) {
    this.context = context;
    this.eligibility = eligibility;
    this.seed = seed;
  }

  void add(Moment now, long request) {
    requests.add(request);
    question = seed + request;
    askedAt = now;
    repeatAt = now;
    answeredBy = Optional.empty();
  }

  void cancel(long request) {
    requests.removeIf(it -> it == request);
  }

  void onMessage(NodeName sender, ReplicationMessage message) {
    if (message instanceof ReplicationMessage.CheckRequest(long asked)
        && replica().equals(Optional.of(context.self()))) {
      context.add(new ReplicationAction.Broadcast(answer(asked)));
    } else if (message instanceof ReplicationMessage.CheckAnswer answer
        && answer.question() == question) {
      answeredBy = Optional.of(sender);
      passed = answer.passed();
    }
  }

  private ReplicationMessage.CheckAnswer answer(long asked) {
    if (questions.add(asked)) {
      shownBy = Long.MAX_VALUE;
      context.add(new ReplicationAction.Recheck(asked));
      context.server().inspectAgain();
    }
    if (questions.size() > QUESTIONS_MAX) {
      questions.removeFirst();
    }
    // The driver cannot check a server that accepts no sessions yet, but can promote it.
    boolean checked =
        context
            .server()
            .latest()
            .filter(it ->
                it.number() >= shownBy
                    || it.state().readiness().has(UnmetCondition.Kind.NO_SESSION_YET))
            .isPresent();
    return new ReplicationMessage.CheckAnswer(asked, checked && isEligible(context.self()));
  }

  void onRechecked(long asked) {
    if (asked == questions.getLast()) {
      shownBy = context.server().inspectAgain();
    }
  }

  void advance(Moment now) {
    if (requests.isEmpty()) {
      return;
    }
    Optional<NodeName> replica = replica().filter(this::isEligible);
    if (replica.equals(Optional.of(context.self()))) {
      onMessage(context.self(), answer(question));
    } else if (replica.isPresent() && now.hasReached(repeatAt)) {
      context.add(new ReplicationAction.Broadcast(new ReplicationMessage.CheckRequest(question)));
      repeatAt = now.plus(REPEAT);
    }
    if (replica.isEmpty()
        || (answeredBy.equals(replica) ? passed : context.isDue(now, askedAt.plus(SILENCE_MAX)))) {
      reply(Result.SUCCEEDED, "");
    } else if (context.isDue(now, askedAt.plus(CHECK_MAX))) {
      reply(
          Result.FAILED,
          "%s has not finished the checks of %s within %d s; check its load and its disks"
              .formatted(replica.get(), context.settings().database(), CHECK_MAX.toSeconds()));
    } else {
      boolean _ = context.isDue(now, repeatAt);
    }
  }

  private Optional<NodeName> replica() {
    return context.register().bestKnown().flatMap(ReplicationRecord::replica);
  }

  private boolean isEligible(NodeName node) {
    return node.equals(context.self())
        ? eligibility.isEligible().orElse(false)
        : context.peers().isEligible(node);
  }

  private void reply(Result result, String text) {
    requests.forEach(it -> context.add(new ReplicationAction.Reply(it, result, text)));
    requests.clear();
  }
}
