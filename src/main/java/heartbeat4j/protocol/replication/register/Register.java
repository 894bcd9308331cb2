package heartbeat4j.protocol.replication.register;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.Ballot;
import heartbeat4j.protocol.replication.model.ReplicationAction;
import heartbeat4j.protocol.replication.model.ReplicationMessage;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.StoredCopy;
import heartbeat4j.protocol.replication.model.Voters;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The record of one database as this member sees and changes it: its own copy, at most one proposal
 * of its own, and the newest record that it knows to be on a majority.
 *
 * <p>In the background, a member that hears of a ballot whose result it does not know reads the
 * record, which also brings its copy up to date. The named primary keeps the voters equal to the
 * members, in two steps: first a majority of both sets stores both, then the former set is dropped.
 */
public final class Register {
  /** Lets another member's change finish before a background proposal competes with it. */
  private static final Duration BACKGROUND_DELAY = Duration.ofMillis(200);

  private static final int BACKGROUND_DOUBLINGS_MAX = 4;
  private static final Duration BACKOFF = Duration.ofMillis(10);

  private final NodeName self;
  private final long proposer;
  private final Consumer<ReplicationAction> actions;
  private final Acceptor acceptor;
  private final MemberCopies copies = new MemberCopies();
  private final Deque<ReplicationMessage> toSelf = new ArrayDeque<>();
  private List<NodeName> members;
  private long highestRound;
  private Ballot chosenBallot = Ballot.NONE;
  private Optional<ReplicationRecord> chosen = Optional.empty();
  private Optional<Proposal> proposal = Optional.empty();
  private StoredCopy newestAnswer;

  /** Whether {@link #proposal} is a background one, which gives way to every other. */
  private boolean inBackground;

  private Moment backgroundAt = Moment.NEVER;
  private int backgroundAttempts;

  public Register(
      NodeName self,
      List<NodeName> members,
      StoredCopy stored,
      long proposer,
      Consumer<ReplicationAction> actions) {
    this.self = self;
    this.members = members;
    this.proposer = proposer;
    this.actions = actions;
    this.acceptor = new Acceptor(stored, actions);
    this.highestRound = stored.promised().round();
    this.newestAnswer = stored;
  }

  public void setMembers(List<NodeName> changed) {
    members = changed;
    copies.retain(members);
  }

  /** Replaces the present proposal. It is sent by the next {@link #advance}. */
  public Proposal propose(RecordChange change) {
    Proposal created =
        new Proposal(change, new ProposalHost(), Durations.multiply(BACKOFF, rank()));
    proposal = Optional.of(created);
    inBackground = false;
    return created;
  }

  /**
   * Replaces the record without a majority, in a new epoch and with this member as its only voter.
   * It is chosen once it is on the local disk, and no member learns of the epoch before that.
   */
  public void force(Function<Voters, ReplicationRecord> record, long wallSeconds) {
    long round = Math.max(highestRound, acceptor.latest().promised().round());
    Voters alone = Voters.of(Collections.singletonMap(self, acceptor.latest().id()));
    acceptor
        .onAccept(new Ballot(round, proposer).inLaterEpoch(wallSeconds), record.apply(alone))
        .ifPresent(this::answer);
  }

  /** Gives up the present proposal. It may still take effect, until a later one has a result. */
  public void abandonProposal() {
    proposal = Optional.empty();
  }

  public void onMessage(Moment now, NodeName sender, ReplicationMessage message) {
    switch (message) {
      case ReplicationMessage.Prepare(Ballot ballot) -> {
        noteBallot(ballot);
        acceptor.onPrepare(ballot).ifPresent(this::answer);
      }
      case ReplicationMessage.Accept(Ballot ballot, ReplicationRecord record) -> {
        noteBallot(ballot);
        acceptor.onAccept(ballot, record).ifPresent(this::answer);
      }
      case ReplicationMessage.Answer(StoredCopy copy) -> {
        noteBallot(copy.promised());
        copies.record(now, sender, copy.id(), copy.accepted());
        if (copy.accepted().isHigherThan(newestAnswer.accepted())) {
          newestAnswer = copy;
        }
        proposal.ifPresent(it -> it.onAnswer(now, sender, copy));
      }
      case ReplicationMessage.Report report -> {
        noteBallot(report.accepted());
        copies.record(now, sender, report.copyId(), report.accepted());
      }
      case ReplicationMessage.MoveTarget _,
          ReplicationMessage.CheckRequest _,
          ReplicationMessage.CheckAnswer _ -> {}
    }
  }

  public void onStoreFinished(Moment now, boolean durable) {
    acceptor.onStoreFinished(now, durable).ifPresent(this::answer);
  }

  private void noteBallot(Ballot ballot) {
    highestRound = Math.max(highestRound, ballot.round());
  }

  private void answer(StoredCopy copy) {
    sendToAll(new ReplicationMessage.Answer(copy));
  }

  private void sendToAll(ReplicationMessage message) {
    actions.accept(new ReplicationAction.Broadcast(message));
    toSelf.add(message);
  }

  /** Does whatever is due; call it after each input and each new proposal. */
  public void advance(Moment now) {
    copies.expire(now);
    copies.record(now, self, acceptor.durable().id(), acceptor.durable().accepted());
    acceptor.onTimePassed(now);
    runProposal(now);
    learnFromOwnCopy();
    scheduleBackgroundProposal(now);
    runProposal(now);
  }

  private void runProposal(Moment now) {
    proposal = proposal.filter(it -> !inBackground || !it.wasRefused());
    proposal.ifPresent(it -> it.onTimePassed(now));
    while (!toSelf.isEmpty()) {
      onMessage(now, self, toSelf.remove());
    }
    proposal.ifPresent(it -> it.result().ifPresent(record -> learn(it.ballot(), record)));
    proposal = proposal.filter(it -> it.result().isEmpty());
  }

  private void learnFromOwnCopy() {
    Ballot ballot = acceptor.latest().accepted();
    acceptor
        .latest()
        .record()
        .filter(_ -> ballot.isHigherThan(chosenBallot))
        .filter(it -> it.voters().isMajority(copies.idsWhere(ballot::equals)))
        .ifPresent(it -> learn(ballot, it));
  }

  private void learn(Ballot ballot, ReplicationRecord record) {
    if (ballot.isHigherThan(chosenBallot)) {
      chosenBallot = ballot;
      chosen = Optional.of(record);
      backgroundAttempts = 0;
      backgroundAt = Moment.NEVER;
    }
  }

  private void scheduleBackgroundProposal(Moment now) {
    if (!needsBackgroundProposal()) {
      proposal = proposal.filter(_ -> !inBackground);
      backgroundAt = Moment.NEVER;
    } else if (proposal.isPresent()) {
      backgroundAt = Moment.NEVER;
    } else if (backgroundAt.equals(Moment.NEVER)) {
      long factor = rank() << Math.min(backgroundAttempts, BACKGROUND_DOUBLINGS_MAX);
      backgroundAt = now.plus(Durations.multiply(BACKGROUND_DELAY, factor));
    } else if (now.hasReached(backgroundAt)) {
      backgroundAt = Moment.NEVER;
      backgroundAttempts++;
      Proposal _ = propose(this::beginChangeOfVoters);
      inBackground = true;
    }
  }

  private boolean needsBackgroundProposal() {
    return copies.hasAnyHigherThan(chosenBallot)
        || chosen
            .filter(it -> it.primary().equals(self))
            .filter(it -> it.voters().isChanging() || !beginChangeOfVoters(it).equals(it))
            .isPresent();
  }

  /** Only one node changes the voters, so that members with different ha.cf do not compete. */
  private ReplicationRecord beginChangeOfVoters(ReplicationRecord base) {
    SortedMap<NodeName, Long> current = base.voters().current();
    if (!base.primary().equals(self)
        || base.voters().isChanging()
        || (members.containsAll(current.keySet())
            && copies.findLacking(current, Ballot.NONE).isEmpty())) {
      return base;
    }
    SortedMap<NodeName, Long> wanted = new TreeMap<>(current);
    wanted.keySet().retainAll(members);
    wanted.putAll(copies.ids());
    Voters joint = new Voters(wanted, current);
    return joint.isMajority(copies.ids()) ? base.withVoters(joint) : base;
  }

  private long rank() {
    return members.indexOf(self) + 1L;
  }

  private final class ProposalHost implements Proposal.Host {
    @Override
    public Ballot nextBallot() {
      return new Ballot(++highestRound, proposer);
    }

    @Override
    public List<NodeName> members() {
      return members;
    }

    @Override
    public void send(ReplicationMessage message) {
      sendToAll(message);
    }

    /** The former voters may go once a majority of them is known to have stored the new ones. */
    @Override
    public ReplicationRecord complete(ReplicationRecord changed, Ballot base) {
      boolean baseIsChanging = chosen.filter(it -> it.voters().isChanging()).isPresent();
      return base.equals(chosenBallot) && baseIsChanging
          ? changed.withVoters(Voters.of(changed.voters().current()))
          : changed;
    }
  }

  public Moment wakeAt() {
    Moment proposalAt = proposal.map(Proposal::wakeAt).orElse(Moment.NEVER);
    return Moment.earlier(acceptor.wakeAt(), Moment.earlier(proposalAt, backgroundAt));
  }

  /** The newest record known to have been on a majority. Only a proposal shows the present one. */
  public Optional<ReplicationRecord> chosen() {
    return chosen;
  }

  /** Whether a majority has recently reported, and no member has shown a newer record. */
  public boolean isChosenCurrent() {
    return isMajorityReporting() && !copies.hasAnyHigherThan(chosenBallot);
  }

  /** As {@link #chosen}, or else this member's own copy. */
  public Optional<ReplicationRecord> bestKnown() {
    return chosen.or(() -> acceptor.latest().record());
  }

  /** The newest record that any member has shown, even if it has never been on a majority. */
  public Optional<ReplicationRecord> newestShown() {
    return newestAnswer.record();
  }

  public StoredCopy durableCopy() {
    return acceptor.durable();
  }

  /** Whether all members report, and their copies can never form a majority again. */
  public boolean isMajorityLost() {
    return copies.ids().keySet().containsAll(members) && !isMajorityReporting();
  }

  /** Whether the reporting members could complete a proposal; one needs the present epoch. */
  public boolean isMajorityReporting() {
    long epoch = new Ballot(highestRound, proposer).epoch();
    Optional<ReplicationRecord> record =
        chosenBallot.epoch() == epoch ? bestKnown() : newestShown();
    return !copies.idsWhere(it -> it.epoch() == epoch).isEmpty()
        && record.filter(it -> it.voters().isMajority(copies.ids())).isPresent();
  }

  /** The reporting members that do not count as a voter with the chosen record. */
  public SortedSet<NodeName> incompleteMembers() {
    Map<NodeName, Long> voters =
        chosen
            .map(ReplicationRecord::voters)
            .filter(it -> !it.isChanging() && members.containsAll(it.current().keySet()))
            .<Map<NodeName, Long>>map(Voters::current)
            .orElseGet(TreeMap::new);
    return copies.findLacking(voters, chosenBallot);
  }
}
