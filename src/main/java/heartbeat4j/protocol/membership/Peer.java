package heartbeat4j.protocol.membership;

import heartbeat4j.protocol.membership.Membership.PeerChange;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.message.AddressReport;
import heartbeat4j.protocol.model.message.AdminReport;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.FencingState;
import heartbeat4j.protocol.model.message.HealthReport;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.message.ServiceReport;
import heartbeat4j.protocol.model.policy.AddressLease;
import heartbeat4j.protocol.model.policy.Policy;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** The state of one peer: its generation, status, links and the content of its last heartbeat. */
public final class Peer {
  public static final String INIT = "init";
  public static final String UP = "up";
  public static final String ACTIVE = "active";
  public static final String DEAD = "dead";

  /** The heartbeat field in which a daemon describes its links. */
  public static final String LINKS_FIELD = "h4j_links";

  /** The heartbeats that two nodes need after a partition to acknowledge each other again. */
  public static final int RECONNECT_BEATS = 3;

  /** Half of the retransmission history; beyond it client programs wait, as in Heartbeat. */
  static final int UNACKNOWLEDGED_MAX = Transmitter.HISTORY_MAX / 2;

  /** The classification of a message; only the first two kinds are processed. */
  public enum Classification {
    HEARTBEAT,
    MESSAGE,
    OLD_GENERATION,
    BEFORE_A_HEARTBEAT,
    ARRIVED_BEFORE,
    ARRIVED_ELSEWHERE
  }

  /** The effect of a received message. */
  public record Receipt(Classification classification, PeerChange change, boolean linkCameUp) {}

  /** The reception state of one link to the peer. */
  public static final class LinkState {
    private Moment lastReceived;
    private boolean up;

    LinkState(Moment since) {
      lastReceived = since;
    }

    public boolean isUp() {
      return up;
    }

    /** Whether nothing was received on the link for that long. */
    public boolean isSilentFor(Moment now, Duration limit) {
      return now.hasReached(lastReceived.plus(limit));
    }

    Moment lastReceived() {
      return lastReceived;
    }

    void markDown() {
      up = false;
    }
  }

  private final NodeName name;
  private final ReceiveWindow window;
  private final Map<LinkName, LinkState> links = new LinkedHashMap<>();
  private NodeUuid uuid = NodeUuid.UNKNOWN;
  private Generation generation = Generation.UNKNOWN;
  private String state = INIT;

  /** Cached from the state, because it is read for each group and node. */
  private boolean dead;

  private boolean seen;
  private boolean remembered;
  private boolean shutdownAnnounced;
  private boolean departed;
  private boolean advertisesReception;
  private boolean advertisesFencing;
  private Moment oneWaySince = Moment.NEVER;
  private Moment acknowledgingLateSince = Moment.NEVER;
  private Moment lastHeartbeatAt;
  private long lastHeartbeatSequence;
  private Moment receivedSince = Moment.NEVER;
  private long clockOffsetSeconds;
  private Duration deadtime;
  private Duration timeoutExtension = Duration.ZERO;
  private long acknowledgedSequence;
  private AddressReport addresses = AddressReport.NONE;
  private PeerEndpoints endpoints = PeerEndpoints.NONE;
  private FencingState fencingState = FencingState.NONE;
  private HealthReport health = HealthReport.HEALTHY;
  private Optional<AdminReport> admin = Optional.empty();
  private Optional<ServiceReport> services = Optional.empty();
  private String version = "";
  private String advertisedLinks = "";
  private Optional<Duration> startupWait = Optional.empty();

  /** From an earlier generation or daemon of this node; shown until the next heartbeat. */
  private Optional<Moment> seenEarlierAt = Optional.empty();

  private boolean shutDownEarlier;

  /** Derived by {@link AwaitedPeers} in each step. */
  private Optional<AwaitReason> awaitReason = Optional.empty();

  /** Set by {@link #stopAwaiting}, and never cleared. */
  private boolean awaitEnded;

  public Peer(NodeName name, Moment now, Duration deadtime, Jitter jitter) {
    this.name = name;
    this.lastHeartbeatAt = now;
    this.deadtime = deadtime;
    this.window = new ReceiveWindow(jitter);
  }

  /** Restores what an earlier generation of this node knew about the peer. */
  void restore(PreviousGeneration.PeerMemory memory) {
    remembered = true;
    deadtime = memory.deadtime();
    addresses = memory.addresses();
    endpoints = memory.endpoints();
    seenEarlierAt = memory.lastSeenAt();
    shutDownEarlier = memory.shutDown();
  }

  /** Marks it dead from the start, as the daemon before a planned restart knew it to be. */
  public void restoreAsDead(RestartState.AbsentPeer absent) {
    beginGeneration(absent.generation());
    lastHeartbeatSequence = absent.beat();
    lastHeartbeatAt = absent.silentSince();
    if (seenEarlierAt.isEmpty() && !absent.generation().equals(Generation.UNKNOWN)) {
      seenEarlierAt = Optional.of(absent.silentSince());
    }
    departed = absent.reason() == RestartState.Reason.SHUT_DOWN;
    setState(DEAD);
  }

  /** Waits at most this long for its first heartbeat, even if initdead is longer. */
  public void limitStartupWait(Duration wait) {
    startupWait = Optional.of(wait);
  }

  public boolean isStartupWaitLimited() {
    return startupWait.isPresent();
  }

  /** Why it is neither declared dead nor fenced, although it has sent no heartbeat. */
  public Optional<AwaitReason> awaitReason() {
    return hasAwaitEnded() ? Optional.empty() : awaitReason;
  }

  /** Whether it has sent a heartbeat or was confirmed off. */
  boolean hasAwaitEnded() {
    return seen || awaitEnded;
  }

  void setAwaitReason(Optional<AwaitReason> reason) {
    awaitReason = reason;
  }

  /** It is confirmed off, so the rest of initdead is not awaited either. */
  public void stopAwaiting() {
    awaitReason().ifPresent(_ -> limitStartupWait(Duration.ZERO));
    awaitEnded = true;
  }

  Duration startupWait(Duration initdead) {
    return seen ? initdead : Durations.shorter(initdead, startupWait.orElse(initdead));
  }

  /** What this node's next generation must know about the peer. */
  PreviousGeneration.PeerMemory snapshotForRejoin() {
    return new PreviousGeneration.PeerMemory(
        deadtime, addresses, endpoints, lastSeenAt(), wasLastSeenShuttingDown());
  }

  /** For the status: its last heartbeat, even if an earlier generation received it. */
  public Optional<Moment> lastSeenAt() {
    return seen ? Optional.of(lastHeartbeatAt) : seenEarlierAt;
  }

  /**
   * For the status: as {@link #hasShutDownCleanly}, even if an earlier generation got the notice.
   */
  public boolean wasLastSeenShuttingDown() {
    return hasShutDownCleanly() || (!seen && shutDownEarlier);
  }

  public NodeName name() {
    return name;
  }

  NodeUuid uuid() {
    return uuid;
  }

  public Generation generation() {
    return generation;
  }

  public String state() {
    return state;
  }

  public boolean isDead() {
    return dead;
  }

  /** Whether this generation has received its heartbeats, and it is not dead. */
  public boolean isAlive() {
    return seen && !isDead();
  }

  public boolean hasBeenSeen() {
    return seen;
  }

  /** Whether this or an earlier generation has received its heartbeats. */
  public boolean wasSeenByAnyGeneration() {
    return seen || remembered;
  }

  /** It reassembles segments and reports rollbacks, according to its last heartbeat. */
  public boolean sendsReceptionReports() {
    return advertisesReception;
  }

  /** From its last heartbeat; Heartbeat 3 and earlier releases send none. */
  public Optional<AdminReport> adminReport() {
    return admin;
  }

  /** From its last heartbeat. */
  public Optional<ServiceReport> serviceReport() {
    return services;
  }

  /** Its software version; empty while unknown. */
  public String version() {
    return version;
  }

  /** The {@link #LINKS_FIELD} of its last heartbeat; empty if that had none. */
  public String advertisedLinks() {
    return advertisedLinks;
  }

  /** The fencing state from its last heartbeat. */
  public FencingState fencingState() {
    return fencingState;
  }

  /** False for Heartbeat 3, whose heartbeats do not show whether it has a fence device. */
  public boolean advertisesFencing() {
    return advertisesFencing;
  }

  /** Records its shutdown notice, which heartbeats may still follow; true the first time. */
  boolean recordShutdown() {
    boolean first = !shutdownAnnounced;
    shutdownAnnounced = true;
    return first;
  }

  /** Whether it has shut down cleanly. */
  public boolean hasShutDownCleanly() {
    return departed || shutdownAnnounced;
  }

  /** Records whether the peer reports receiving this generation's heartbeats. */
  public void setReceivesOurHeartbeats(Moment now, boolean receivesUs) {
    oneWaySince = receivesUs ? Moment.NEVER : Moment.earlier(oneWaySince, now);
  }

  /** Whether it has reported for that long that it receives no heartbeats of this generation. */
  public boolean hasOneWayLinkFor(Moment now, Duration timeout) {
    return !oneWaySince.equals(Moment.NEVER) && now.hasReached(oneWaySince.plus(timeout));
  }

  /** Records whether its last heartbeat acknowledges one that is older than deadtime. */
  public void setAcknowledgesLate(boolean late) {
    acknowledgingLateSince =
        late ? Moment.earlier(acknowledgingLateSince, lastHeartbeatAt) : Moment.NEVER;
  }

  /** Whether its heartbeats have kept arriving for that long with such old acknowledgements. */
  boolean hasAcknowledgedLateFor(Duration duration) {
    return !acknowledgingLateSince.equals(Moment.NEVER)
        && lastHeartbeatAt.hasReached(acknowledgingLateSince.plus(duration));
  }

  /** Whether it has stopped all resources and announced its shutdown, but is not yet dead. */
  public boolean isShuttingDown() {
    return shutdownAnnounced;
  }

  public ReceiveWindow receiveWindow() {
    return window;
  }

  public Moment lastHeartbeatAt() {
    return lastHeartbeatAt;
  }

  /**
   * The peer's system time less the local monotonic time, at its last heartbeat. It varies by a
   * second through rounding, and rises if the local clock stops or the peer's is set forward.
   */
  public long clockOffsetSeconds() {
    return clockOffsetSeconds;
  }

  public long lastHeartbeatSequence() {
    return lastHeartbeatSequence;
  }

  /** Acknowledges its newest heartbeat. */
  public OwnershipReport.Echo toEcho() {
    return new OwnershipReport.Echo(name, generation, lastHeartbeatSequence);
  }

  /** This node's claim on resource sets, which acknowledges the peer's newest heartbeat. */
  public Body.Claim buildOwnClaim(Holdings held, boolean stable) {
    return isAlive()
        ? new Body.Claim(held, stable, generation, lastHeartbeatSequence)
        : new Body.Claim(held, stable, Generation.UNKNOWN, 0);
  }

  /** Whether a heartbeat with that generation and sequence number is newer than any received. */
  public boolean isNewerHeartbeat(Generation otherGeneration, long sequence) {
    int generationOrder = otherGeneration.compareTo(generation);
    return generationOrder > 0 || (generationOrder == 0 && sequence > lastHeartbeatSequence);
  }

  /** The silence after which it is declared dead, as advertised in its heartbeats. */
  public Duration deadtime() {
    return deadtime;
  }

  /** How much later than a healthy node this node last declared it dead. */
  public Duration timeoutExtension() {
    return timeoutExtension;
  }

  void setTimeoutExtension(Duration extension) {
    timeoutExtension = extension;
  }

  /** The lease of its addresses in seconds, from its last heartbeat. */
  OptionalInt addressLeaseSeconds() {
    return addresses.lease();
  }

  /** Whether it probes for an address and waits until no host answers before acquiring it. */
  public boolean probesAddresses() {
    return addresses.probes();
  }

  /** The time after its last heartbeat by which its addresses have expired; empty for never. */
  public Optional<Duration> addressExpiryDelay() {
    return addressLeaseSeconds().isPresent()
        ? Optional.of(AddressLease.worstCaseExpiryDelay(addressLeaseSeconds().getAsInt()))
        : Optional.empty();
  }

  /** As above, but empty if this node probes for addresses and so need not wait. */
  public Optional<Duration> addressExpiryDelay(Policy policy) {
    return policy.probesAddresses() ? Optional.empty() : addressExpiryDelay();
  }

  /** The health report from its last heartbeat. */
  public HealthReport healthReport() {
    return health;
  }

  /** When it becomes suspect: half of its deadtime after its last heartbeat. */
  Moment becomesSuspectAt() {
    return lastHeartbeatAt.plus(Durations.divide(deadtime, 2));
  }

  /** Whether it is alive and has been silent for less than half of its deadtime. */
  public boolean wasRecentlySeen(Moment now) {
    return isAlive() && !now.hasReached(becomesSuspectAt());
  }

  /** Whether it has never sent a heartbeat, is dead, or has been silent for that long. */
  public boolean isSilentFor(Moment now, Duration limit) {
    return !isAlive() || now.hasReached(lastHeartbeatAt.plus(limit));
  }

  /** Whether its heartbeats since the last silence of a deadtime span at least that long. */
  public boolean hasBeenReceivedFor(Duration time) {
    return !receivedSince.equals(Moment.NEVER)
        && lastHeartbeatAt.hasReached(receivedSince.plus(time));
  }

  public PeerEndpoints endpoints() {
    return endpoints;
  }

  /** Records the source address of its newest heartbeat, which arrives once on each link. */
  public void recordSourceAddress(Message.Header header, String source) {
    if (seen
        && header.sequence() == lastHeartbeatSequence
        && header.source().equals(name)
        && header.generation().equals(generation)) {
      endpoints = endpoints.withSource(source);
    }
  }

  public long acknowledgedSequence() {
    return acknowledgedSequence;
  }

  public Map<LinkName, LinkState> links() {
    return links;
  }

  /** The only entry for its sequenced messages; each is accepted once per generation. */
  public Receipt receive(Moment now, Message message, LinkName link, Duration retransmitDelay) {
    Message.Header header = message.header();
    int generationOrder = header.generation().compareTo(generation);
    if (generationOrder < 0
        || (!(message.body() instanceof Body.Status) && (generationOrder > 0 || isDead()))) {
      return new Receipt(
          generationOrder < 0 ? Classification.OLD_GENERATION : Classification.BEFORE_A_HEARTBEAT,
          PeerChange.NONE,
          /* linkCameUp= */ false);
    }
    PeerChange change = PeerChange.NONE;
    if (generationOrder > 0) {
      change = beginGeneration(header.generation()) ? PeerChange.FIRST_SEEN : PeerChange.RESTARTED;
    }
    ReceiveWindow.Verdict verdict = window.accept(now, header.sequence(), retransmitDelay);
    if (verdict == ReceiveWindow.Verdict.OLD) {
      return new Receipt(Classification.ARRIVED_BEFORE, change, /* linkCameUp= */ false);
    }
    boolean linkCameUp = recordReception(link, now);
    if (verdict == ReceiveWindow.Verdict.DUPLICATE) {
      return new Receipt(Classification.ARRIVED_ELSEWHERE, change, linkCameUp);
    }
    uuid = header.uuid().isKnown() ? header.uuid() : uuid;
    // A heartbeat counts even if other messages have overtaken it.
    if (message.body() instanceof Body.Status status && header.sequence() > lastHeartbeatSequence) {
      boolean returned = isDead() && change == PeerChange.NONE;
      recordHeartbeat(now, header, status);
      endpoints = endpoints.withMacsOf(message);
      version = PeerVersion.of(message, status);
      advertisedLinks = Message.findFieldValue(message.extra(), LINKS_FIELD).orElse("");
      return new Receipt(
          Classification.HEARTBEAT, returned ? PeerChange.RETURNED : change, linkCameUp);
    }
    return new Receipt(Classification.MESSAGE, change, linkCameUp);
  }

  private void recordHeartbeat(Moment now, Message.Header header, Body.Status status) {
    if (isSilentFor(now, deadtime)) {
      receivedSince = now;
    }
    seen = true;
    departed = false;
    lastHeartbeatAt = now;
    lastHeartbeatSequence = header.sequence();
    clockOffsetSeconds = header.sentAt() - Duration.ofNanos(now.nanos()).toSeconds();
    setState(status.state());
    status.deadtimeMillis().ifPresent(millis -> deadtime = Duration.ofMillis(millis));
    addresses = status.addresses();
    fencingState = status.fence();
    advertisesFencing =
        !fencingState.isEmpty() || status.ownership().isPresent() || status.claim().isPresent();
    health = status.health();
    advertisesReception = status.reception().isPresent();
    admin = status.admin();
    services = status.services();
  }

  private void setState(String next) {
    state = next;
    dead = next.equals(DEAD);
  }

  /**
   * Restarts the peer's timeout. Its silence proves nothing, because this node has received nothing
   * from any node.
   */
  public void restartTimeout(Moment now) {
    window.forgetOldGaps(now);
    lastHeartbeatAt = now;
  }

  /** Whether it is alive and too far behind with its acknowledgements. */
  public boolean isBehindWithAcks(long lastSent) {
    return isAlive() && lastSent - acknowledgedSequence > UNACKNOWLEDGED_MAX;
  }

  public void recordAcknowledgement(long sequence, long lastSent) {
    if (sequence > acknowledgedSequence && sequence <= lastSent) {
      acknowledgedSequence = sequence;
    }
  }

  /**
   * Discards the state of the previous generation; returns true if this is the first one received.
   */
  private boolean beginGeneration(Generation next) {
    boolean first = generation.equals(Generation.UNKNOWN);
    if (first) {
      window.onFirstContact();
    } else {
      window.beginGeneration();
    }
    generation = next;
    shutdownAnnounced = false;
    departed = false;
    oneWaySince = Moment.NEVER;
    acknowledgingLateSince = Moment.NEVER;
    lastHeartbeatSequence = 0;
    acknowledgedSequence = 0;
    return first;
  }

  /** Marks it dead; returns true if it had announced its shutdown. */
  public boolean markDead(Moment now) {
    boolean announced = shutdownAnnounced;
    setState(DEAD);
    departed = shutdownAnnounced;
    shutdownAnnounced = false;
    oneWaySince = Moment.NEVER;
    acknowledgingLateSince = Moment.NEVER;
    window.forgetOldGaps(now);
    return announced;
  }

  /** Returns true when the link was not up before. */
  private boolean recordReception(LinkName link, Moment now) {
    LinkState linkState = links.computeIfAbsent(link, _ -> new LinkState(now));
    linkState.lastReceived = now;
    boolean wasUp = linkState.up;
    linkState.up = true;
    return !wasUp;
  }
}
