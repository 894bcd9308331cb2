package heartbeat4j.sim.trace;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Connectivity;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.message.OwnershipReport.Echo;
import heartbeat4j.protocol.model.message.OwnershipReport.Entry;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.policy.MemberList;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.policy.VoteLease;
import heartbeat4j.protocol.model.policy.WatchdogTiming;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.sim.checks.MajoritySafety;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What one daemon has received about one peer: the model's {@code may_run}, {@code confirmed},
 * {@code wait} and {@code lease}.
 */
final class ModelPeer {
  private static final Comparator<Message.Header> ORDER =
      Comparator.comparing(Message.Header::generation).thenComparingLong(Message.Header::sequence);

  private final NodeName name;

  /** The wait for a first report is fixed when the generation begins. */
  private final boolean selfFencedAtStart;

  private Generation generation = Generation.UNKNOWN;
  private long sequence;
  private long reportSequence;

  /** The newest message of any kind. */
  private Optional<Message.Header> newestMessage = Optional.empty();

  private Moment silentSince;
  private Optional<Body.Status> heartbeat = Optional.empty();

  /** The newest report, which may come from an earlier generation than the newest heartbeat. */
  private Optional<OwnershipReport> report = Optional.empty();

  private Generation reportGeneration = Generation.UNKNOWN;

  /** The newest report of the present generation when that generation was known to have ended. */
  private Optional<OwnershipReport> reportBeforeOff = Optional.empty();

  /** A newer report that another node has passed on. */
  private Optional<Connectivity.Report> relayed = Optional.empty();

  /** The newest generation that a confirmation or a shutdown notice covers. */
  private Optional<Generation> offUpTo = Optional.empty();

  /** It was off when a heartbeat without a report arrived; the next report clears this. */
  private boolean released;

  private boolean inherited;

  /** The former settings under which its silence freed its groups; the next report clears this. */
  private Optional<Policy> timedOutUnder = Optional.empty();

  /** For each node that it has backed, the newest heartbeat that it answered so. */
  private final Map<NodeName, Echo> backing = new TreeMap<>();

  ModelPeer(NodeName name, Moment start, Policy policy) {
    this.selfFencedAtStart = policy.quorum().selfFence();
    this.name = name;
    this.silentSince = start;
  }

  NodeName name() {
    return name;
  }

  // ---- input ----

  boolean isNew(Message.Header header) {
    int order = header.generation().compareTo(generation);
    return order > 0 || (order == 0 && header.sequence() > sequence);
  }

  /** Whether the heartbeat may change a stance or end a silence. */
  boolean mayChangeState(Message.Header header, Body.Status status) {
    return !header.generation().equals(generation)
        || relayed.isPresent()
        || !status
            .ownership()
            .map(OwnershipReport::entries)
            .equals(report.map(OwnershipReport::entries));
  }

  void onMessage(Message.Header header) {
    if (newestMessage.filter(it -> ORDER.compare(it, header) > 0).isEmpty()) {
      newestMessage = Optional.of(header);
    }
  }

  /**
   * A daemon gives up the missing messages of a dead peer. If one of them still arrives, it is
   * discarded, which in the model is a loss.
   */
  private boolean mayBeGivenUp(Moment now, Message.Header header, Policy policy) {
    return header.generation().equals(generation)
        && newestMessage
            .filter(it -> it.generation().equals(generation) && it.sequence() > header.sequence())
            .isPresent()
        && hasTimedOut(now, policy);
  }

  /**
   * The model restarts a node in one step. A daemon first probes its resources, and its heartbeats
   * carry no report meanwhile; they count as lost, and end neither a silence nor a release.
   */
  void onHeartbeat(Moment now, Message.Header header, Body.Status status, Policy policy) {
    boolean endsSilence = !mayBeGivenUp(now, header, policy);
    // A report that is encoded for another list of groups cannot be read.
    boolean reports = status.ownership().isPresent() && status.ownership().get().runs().isEmpty();
    released = !reports && isOff();
    if (!header.generation().equals(generation)) {
      reportBeforeOff = Optional.empty();
    }
    generation = header.generation();
    sequence = header.sequence();
    inherited = false;
    heartbeat = Optional.of(status);
    status
        .members()
        .ifPresent(members ->
            members.echoes().stream()
                .filter(it -> members.unaccounted().contains(it.node()))
                .forEach(it -> backing.put(it.node(), it)));
    if (reports && endsSilence) {
      silentSince = now;
      timedOutUnder = Optional.empty();
    }
    if (reports) {
      report = status.ownership();
      reportGeneration = generation;
      reportSequence = sequence;
      relayed = Optional.empty();
    }
  }

  /** Whether only heartbeats without a report, which count as lost, are newer than this one. */
  boolean isOvertaken(Message.Header header) {
    return header.generation().equals(generation)
        && header.sequence() < sequence
        && (!reportGeneration.equals(generation) || header.sequence() > reportSequence);
  }

  /** Takes the report of a retransmitted heartbeat, which ends no silence. */
  void onOvertakenReport(Message.Header header, OwnershipReport overtaken) {
    report = Optional.of(overtaken);
    reportGeneration = generation;
    reportSequence = header.sequence();
  }

  boolean isNew(Connectivity.Report other) {
    return other.isNewerThan(generation, sequence)
        && relayed.map(it -> other.isNewerThan(it.generation(), it.beat())).orElse(true);
  }

  void onRelayedReport(Connectivity.Report other) {
    relayed = Optional.of(other);
  }

  void confirmOff(Generation upTo) {
    if (!covers(upTo)) {
      offUpTo = Optional.of(upTo);
      reportBeforeOff = report.filter(_ -> isReportCurrent() && covers(generation));
    }
  }

  /** Marks this knowledge as passed on by a planned restart. */
  void inherit() {
    inherited = true;
  }

  /** Call before other settings replace these: a takeover that they have allowed stays valid. */
  void latchTimeout(Moment now, Policy former) {
    if (timedOutUnder.isEmpty() && former.fenceDevice().isEmpty() && hasTimedOut(now, former)) {
      timedOutUnder = Optional.of(former);
    }
  }

  // ---- queries ----

  boolean hasTimedOutUnderFormerSettings() {
    return timedOutUnder.isPresent();
  }

  /** M5: whether its watchdog had expired while it still had the same settings as this node. */
  boolean hasSelfFencedUnderFormerSettings() {
    return timedOutUnder
        .filter(it -> it.quorum().selfFence() && !isForeign(MemberList.of(it)))
        .isPresent();
  }

  /** Rule 5: whether a confirmation or a shutdown notice covers that generation. */
  boolean covers(Generation other) {
    return offUpTo.isPresent() && offUpTo.get().compareTo(other) >= 0;
  }

  /** Rule 5: a report of a later generation voids a confirmation. */
  boolean isOff() {
    return released || covers(generation);
  }

  boolean hasReported() {
    return report.isPresent() || relayed.isPresent();
  }

  /** Whether its heartbeats arrive, but carry no report yet. */
  boolean isProbing() {
    return heartbeat.isPresent() && !isReportCurrent();
  }

  /** False between the first heartbeat of a generation and its first report. */
  boolean isReportCurrent() {
    return reportGeneration.equals(generation);
  }

  /** Whether the wait that the peer has advertised, or else the configured one, has passed. */
  boolean hasTimedOut(Moment now, Policy policy) {
    return now.hasReached(silentSince.plus(waitFor(policy)));
  }

  private Duration waitFor(Policy policy) {
    if (!VoteLease.isEnforced(policy)) {
      return heartbeat
          .filter(it -> it.deadtimeMillis().isPresent())
          .map(it -> Duration.ofMillis(it.deadtimeMillis().getAsLong()))
          .orElse(policy.timing().deadtime());
    }
    if (report.isPresent()) {
      return report.get().voteTimeout();
    }
    return selfFencedAtStart && policy.quorum().selfFence()
        ? WatchdogTiming.of(policy.timing()).takeoverWait()
        : Duration.ofNanos(MajoritySafety.voteTimeout(policy.timing()));
  }

  /** The stance in its own newest report. */
  Stance stance(GroupName group) {
    return report.map(it -> stance(it.entries(), group)).orElse(Stance.IDLE);
  }

  /** Whether it runs or requests the group, and no relayed report says otherwise. */
  boolean claims(GroupName group) {
    return stance(group).holdsVotes() && relayedStance(group).holdsVotes();
  }

  boolean occupies(GroupName group) {
    return stance(group).mayBeRunning() && relayedStance(group).mayBeRunning();
  }

  /** A daemon reads a relayed report only after deadtime, so it may rely on either one. */
  Stance relayedStance(GroupName group) {
    return relayed.map(it -> stance(it.claims(), group)).orElseGet(() -> stance(group));
  }

  static Stance stance(List<Entry> entries, GroupName group) {
    for (Entry entry : entries) {
      if (entry.group().equals(group)) {
        return entry.stance();
      }
    }
    return Stance.IDLE;
  }

  boolean claimsAny() {
    return report.stream().flatMap(it -> it.entries().stream()).anyMatch(it -> claims(it.group()));
  }

  /** Whether it had reported no claim before it fell silent and this daemon was restarted. */
  boolean isInheritedIdle() {
    return inherited && hasReported() && !claimsAny();
  }

  /**
   * The newest heartbeat of that generation of a node that it has answered with its vote, or 0. By
   * rule 6, the votes of its previous generation are void. A daemon discards the reports of a
   * generation that has ended, which in the model is a loss of those heartbeats.
   */
  long votedSequence(GroupName group, NodeName node, Generation of) {
    return Stream.concat(report.filter(_ -> isReportCurrent()).stream(), reportBeforeOff.stream())
        .filter(it -> it.findEntry(group).flatMap(Entry::vote).equals(Optional.of(node)))
        .mapToLong(it -> acknowledgedSequence(it.echoes(), node, of))
        .max()
        .orElse(0);
  }

  /** The heartbeat of that generation of a node that its votes answer, or 0. */
  long acknowledgedSequence(NodeName node, Generation of) {
    return report.map(it -> acknowledgedSequence(it.echoes(), node, of)).orElse(0L);
  }

  /** M4: the same for its backing, which is stored and so outlasts later heartbeats. */
  long backedSequence(NodeName node, Generation of) {
    return acknowledgedSequence(List.copyOf(backing.values()), node, of);
  }

  static long acknowledgedSequence(List<Echo> echoes, NodeName node, Generation of) {
    for (Echo echo : echoes) {
      if (echo.node().equals(node) && echo.generation().equals(of)) {
        return echo.beat();
      }
    }
    return 0;
  }

  /** Whether it receives newer heartbeats from the other peer than this daemon has. */
  boolean reaches(ModelPeer other) {
    return report
        .flatMap(it -> it.findEcho(other.name))
        .filter(it ->
            it.generation().compareTo(other.generation) > 0
                || (it.generation().equals(other.generation) && it.beat() > other.sequence))
        .isPresent();
  }

  /** Whether it reports that it takes nothing without a tie-breaker or without fencing a node. */
  boolean isBlockedBy(NodeName node) {
    return report.filter(it -> !it.quorate()).isPresent()
        || heartbeat.stream()
            .flatMap(it -> it.fence().silent().stream())
            .anyMatch(it -> it.node().equals(node) && !it.off());
  }

  /** M1: whether it may hold groups while it has other settings or is changing them. */
  boolean isForeign(MemberList own) {
    return heartbeat
            .filter(it -> it.ownership().equals(report))
            .flatMap(Body.Status::members)
            .filter(it -> it.stage().isChanging() || !it.members().equals(own))
            .isPresent()
        && claimsAny();
  }

  @Override
  public String toString() {
    return "%s: generation %s, heartbeat %d, off up to %s, %s"
        .formatted(
            name,
            generation,
            sequence,
            offUpTo.map(Generation::toString).orElse("none"),
            report
                .map(it ->
                    "report of generation %s %s %s"
                        .formatted(reportGeneration, it.entries(), it.echoes()))
                .orElse("no report"));
  }
}
