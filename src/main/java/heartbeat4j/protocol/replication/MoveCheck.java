package heartbeat4j.protocol.replication;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.ReplicationAction;
import heartbeat4j.protocol.replication.model.ReplicationMessage;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.ReplicationRequest.Result;
import heartbeat4j.protocol.replication.model.ServerCondition;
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
 * If the target is another replica, the member first asks the primary to make that one synchronous.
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
  private final OwnReport report;
  private final long seed;

  // On the member with the requests: all of them wait for the answer to the newest question.
  private final List<Long> requests = new ArrayList<>();
  private long question;
  private Moment askedAt = Moment.LONG_AGO;
  private Moment giveUpAt = Moment.LONG_AGO;

  /** The target of the move, until it has become the synchronous replica. */
  private Optional<NodeName> awaited = Optional.empty();

  private Moment namedAt = Moment.NEVER;
  private Moment repeatAt = Moment.LONG_AGO;
  private Optional<NodeName> answeredBy = Optional.empty();
  private boolean passed;

  // On the replica: the questions so far, and the first inspection with the result of the check
  // that the last one has begun.
  private final SequencedSet<Long> questions = new LinkedHashSet<>();
  private long shownBy = Long.MAX_VALUE;

  /** The seed is random, so that no answer to an earlier daemon counts. */
  MoveCheck(ReplicationContext context, EligibilityCheck eligibility, OwnReport report, long seed) {
    this.context = context;
    this.eligibility = eligibility;
    this.report = report;
    this.seed = seed;
  }

  void add(Moment now, long request, Optional<NodeName> target) {
    requests.add(request);
    awaited = target.filter(it -> !replica().equals(Optional.of(it)));
    namedAt = Moment.NEVER;
    giveUpAt = now.plus(CHECK_MAX);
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
    if (!requests.isEmpty() && awaited.isPresent()) {
      awaitSynchronous(now, awaited.get());
    }
    if (!requests.isEmpty() && awaited.isEmpty()) {
      awaitChecks(now);
    }
  }

  private void awaitChecks(Moment now) {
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
    } else if (context.isDue(now, giveUpAt)) {
      reply(
          Result.FAILED,
          "%s has not finished the checks of %s within %d s; check its load and its disks"
              .formatted(replica.get(), context.settings().database(), CHECK_MAX.toSeconds()));
    } else {
      boolean _ = context.isDue(now, repeatAt);
    }
  }

  /** Makes the target synchronous; its checks begin once {@link #awaited} is empty. */
  private void awaitSynchronous(Moment now, NodeName target) {
    boolean named = replica().equals(Optional.of(target)) && isEligible(target);
    namedAt = named ? Moment.earlier(namedAt, now) : Moment.NEVER;
    // The core learns a little later that the required check passes, unless another one fails.
    if (named
        && (!context.peers().isUnhealthy(target)
            || context.isDue(now, namedAt.plus(SILENCE_MAX)))) {
      awaited = Optional.empty();
      askedAt = now;
    } else if (!named && !canBecomeSynchronous(target)) {
      reply(Result.SUCCEEDED, "");
    } else if (context.isDue(now, giveUpAt)) {
      reply(
          Result.FAILED,
          "%s has not become the synchronous replica of %s within %d s; try again later"
              .formatted(target, context.settings().database(), CHECK_MAX.toSeconds()));
    } else if (context.isDue(now, repeatAt)) {
      context.peers().setMoveTarget(now, target);
      context.add(new ReplicationAction.Broadcast(new ReplicationMessage.MoveTarget(target)));
      repeatAt = now.plus(REPEAT);
      boolean _ = context.isDue(now, repeatAt);
    }
  }

  private boolean canBecomeSynchronous(NodeName target) {
    Optional<ReplicationMessage.Report> primary =
        context.register().bestKnown().flatMap(it -> reportOf(it.primary()));
    return primary.filter(it -> it.condition().isPrimary()).isPresent()
        && !context.settings().isReadOnly(target)
        && !context.peers().isInStandby(target)
        && !context.peers().isDead(target)
        && reportOf(target)
            .filter(it -> it.condition() == ServerCondition.STREAMING)
            .filter(it -> it.readiness().isReadyForMoveFrom(primary.get().readiness()))
            .isPresent();
  }

  private Optional<ReplicationMessage.Report> reportOf(NodeName node) {
    return node.equals(context.self())
        ? report.latest()
        : Optional.ofNullable(context.peers().all().get(node));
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
