package heartbeat4j.protocol.safety.fencing;

import static heartbeat4j.protocol.model.Notice.Level.CRIT;
import static heartbeat4j.protocol.model.Notice.Level.ERROR;
import static heartbeat4j.protocol.model.Notice.Level.INFO;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.message.SelfFenceState;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.policy.WatchdogTiming;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.model.step.TakeoverWaits;
import heartbeat4j.protocol.resources.ResourceTable;
import heartbeat4j.protocol.safety.voting.ClaimState;
import heartbeat4j.protocol.safety.voting.Electorate;
import heartbeat4j.protocol.safety.voting.PeerOwnershipState;
import heartbeat4j.protocol.safety.voting.WatchdogGuard;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Decides when the device of {@code self_fence watchdog} is fed: while this node holds no group, or
 * a majority has recently renewed its votes for every group that it holds. Opening the device and
 * setting its timeout feed it too, so they follow the same rule.
 *
 * <pre>
 * last heartbeat answered with votes
 *   |-- feed window --|-- timeout --|-- timeout --|- margin -|
 *                stops begin      reset     reset if the     the votes are free
 *                                         daemon was killed
 * </pre>
 *
 * Voters learn the whole wait from the heartbeats. A new term therefore applies only after a
 * majority has answered a heartbeat that advertised it.
 *
 * <p>A feed that the device delays restarts the timer too late, or finds it lost. The daemon
 * therefore reboots the node itself one timeout after the feed window, whatever the device reports.
 */
public final class SelfFence implements WatchdogGuard {
  private static final int FEEDS_PER_TIMEOUT = 8;

  /**
   * A watchdog timing, and the time after which all heartbeats have advertised it.
   *
   * @param enabled false once the directive has been removed
   */
  private record Advertised(WatchdogTiming timing, boolean enabled, Moment since) {}

  private final CurrentPolicy policy;
  private final ResourceTable resources;
  private final Outbox outbox;
  private final HeldGroups heldGroups;
  private final PeerWatchdogs peerWatchdogs;
  private final FeedProgress feeds = new FeedProgress();

  /** Set by the directive; cleared once the voters know that it was removed. */
  private boolean active;

  /** A reload has added the directive, and the device has not been fed since. */
  private boolean arming;

  private int restartSeconds;
  private Optional<Advertised> wanted = Optional.empty();
  private Optional<Advertised> applied = Optional.empty();

  /** The timeout that the device reported last; 0 before it has been opened. */
  private int deviceTimeoutSeconds;

  /**
   * How long after this process's last feed a working device resets the node. Empty before the
   * first feed, and for a named pipe, which stands in for the device in a rehearsal.
   */
  private Optional<Duration> resetDelay = Optional.empty();

  private Optional<String> fault = Optional.empty();

  /** When a feed was last due and permitted; it is skipped while another is pending. */
  private Moment fedAt = Moment.LONG_AGO;

  private Moment feedWithheldSince = Moment.NEVER;

  /** Set for good when this class requests a reboot, so that it does so only once. */
  private boolean rebooting;

  public SelfFence(Moment now, CurrentPolicy policy, ResourceTable resources, Outbox outbox) {
    this.policy = policy;
    this.resources = resources;
    this.outbox = outbox;
    this.heldGroups = new HeldGroups(resources);
    this.peerWatchdogs = new PeerWatchdogs(now, outbox);
    this.active = isEnabled();
  }

  /** Takes over from the former daemon or generation; called before the rules are built. */
  public void restorePreviousState(List<Group> leftRunning, TakeoverWaits storedWait) {
    heldGroups.addLeftRunning(leftRunning);
    peerWatchdogs.restoreTakeoverWait(storedWait);
  }

  /** The device's timer keeps running when this process begins a new generation. */
  public void continueFrom(SelfFence previous) {
    feeds.continueFrom(previous.feeds);
    if (active) {
      resetDelay = previous.resetDelay;
      feedWithheldSince = previous.feedWithheldSince;
    }
  }

  public void onPolicyChanged() {
    if (isEnabled() && !active) {
      active = true;
      arming = true;
      heldGroups.adoptRunning();
    }
  }

  private boolean isEnabled() {
    return policy.get().quorum().selfFence()
        && !policy.get().quorum().isWitness(policy.get().self());
  }

  // ---- the device ----

  /** Applies the result of a feed. */
  public void onWatchdogReport(Moment now, Event.WatchdogReport report) {
    // After a late feed, the next one is due at once.
    fedAt = Moment.earlier(fedAt, feeds.pendingSince());
    boolean wasFailing = feeds.isFailing();
    feeds.onFinished(now, report instanceof Event.WatchdogFed);
    if (!active) {
      return;
    }
    switch (report) {
      case Event.WatchdogFailed(String reason) -> {
        if (!isArmed() || feeds.hasFailedTooLong(now, feedTimeout())) {
          recordFault(reason);
        } else if (!wasFailing) {
          outbox.logDecision(WARN, "A feed of the watchdog has failed and is repeated", reason);
        }
      }
      case Event.WatchdogFed fed -> onFed(fed);
    }
  }

  private void onFed(Event.WatchdogFed fed) {
    boolean wasArmed = isArmed();
    int actual = fed.actualSeconds();
    // A device that cannot follow a reload keeps a timeout that the voters wait for.
    boolean covered =
        actual <= fed.requestedSeconds() || (wasArmed && actual <= deviceTimeoutSeconds);
    deviceTimeoutSeconds = actual;
    resetDelay = fed.pipe() ? Optional.empty() : Optional.of(Duration.ofSeconds(actual));
    if (!covered) {
      recordFault(describeExcessTimeout(fed.requestedSeconds(), actual));
    } else if (!wasArmed) {
      arming = false;
      fault = Optional.empty();
      outbox.log(INFO, "The watchdog is armed for self-fencing.");
    }
  }

  private void recordFault(String reason) {
    if (fault.isEmpty()) {
      outbox.logDecision(ERROR, "No armed watchdog: this node cannot own groups", reason);
    }
    arming = false;
    fault = Optional.of(reason);
  }

  /** Whether the report only confirms that the device is armed as before. */
  public boolean isConfirmedBy(Event.WatchdogReport report) {
    return isArmed()
        && !feeds.isFailing()
        && report instanceof Event.WatchdogFed fed
        && fed.actualSeconds() == deviceTimeoutSeconds;
  }

  /** Notices a feed that does not end; called before the rules are evaluated. */
  public void checkPendingFeed(Moment now) {
    if (now.hasReached(feedOverdueAt())) {
      recordFault("the device has not answered for %d s".formatted(feedTimeout().toSeconds()));
    }
  }

  private Moment feedOverdueAt() {
    return active && fault.isEmpty() ? feeds.overdueAt(feedTimeout()) : Moment.NEVER;
  }

  private static String describeExcessTimeout(int requested, int actual) {
    return "the device keeps a timeout of %d s instead of %d s; set deadtime to %d"
        .formatted(actual, requested, actual);
  }

  private boolean isArmed() {
    return deviceTimeoutSeconds > 0 && fault.isEmpty();
  }

  /** Feeds the device when that is due and permitted; called after the scripts were started. */
  public void evaluate(Moment now, Electorate electorate, Collection<ClaimState> claims) {
    if (active) {
      heldGroups.syncWithClaims(electorate, claims);
      updateAdvertisedTiming(now);
      if (now.hasReached(nextFeedAt()) || !wanted.equals(applied)) {
        heldGroups.updateRenewalTimes(electorate, claims);
        feedIfPermitted(now);
      }
    }
    peerWatchdogs.updateStoredTakeoverWait(now, policy.get(), electorate, advertisedTakeoverWait());
  }

  private WatchdogTiming wantedTiming() {
    WatchdogTiming timing = WatchdogTiming.of(policy.get().timing());
    return heldGroups.holdsAny()
        ? timing.withTimeoutAtLeast(timing.timeoutSeconds() + restartSeconds)
        : timing;
  }

  private void updateAdvertisedTiming(Moment now) {
    WatchdogTiming timing = wantedTiming();
    boolean same =
        wanted.filter(it -> it.timing().equals(timing) && it.enabled() == isEnabled()).isPresent();
    // Until the first probes have ended, heartbeats carry no vote timeout.
    if (!same && (wanted.isPresent() || resources.isInitialProbeDone())) {
      wanted = Optional.of(new Advertised(timing, isEnabled(), now));
    }
  }

  private void feedIfPermitted(Moment now) {
    Moment renewedAt = heldGroups.oldestRenewal();
    if (wanted.filter(it -> permitsFeed(it, now, renewedAt) && mayApply(it)).isPresent()
        && !wanted.equals(applied)) {
      applied = wanted;
    } else if (!now.hasReached(nextFeedAt())) {
      return;
    }
    if (heldGroups.holdsAny() && applied.filter(it -> permitsFeed(it, now, renewedAt)).isEmpty()) {
      withholdFeedOrReboot(now);
      return;
    }
    if (isFeedWithheld() && deviceTimeoutSeconds > 0) {
      outbox.logDecision(
          INFO,
          "Feeding the watchdog again",
          heldGroups.holdsAny() ? "a majority votes for this node" : "its groups have stopped");
    }
    feedWithheldSince = Moment.NEVER;
    if (applied.filter(it -> !it.enabled()).isPresent()) {
      deactivate();
      return;
    }
    WatchdogTiming timing = applied.map(Advertised::timing).orElseGet(this::wantedTiming);
    fedAt = now;
    if (!feeds.isPending()) {
      feeds.onRequested(now);
      outbox.addBeforeExitOrRejoin(
          new Action.FeedWatchdog(timing.timeoutSeconds(), renewedAt.plus(timing.feedWindow())));
    }
  }

  /** A pending feed may still set the applied timeout, so voters must keep waiting for that. */
  private boolean mayApply(Advertised next) {
    return !feeds.isPending() || applied.isEmpty() || !next.enabled();
  }

  private static boolean permitsFeed(Advertised advertised, Moment now, Moment renewedAt) {
    return renewedAt.compareTo(advertised.since()) > 0
        && !now.hasReached(renewedAt.plus(advertised.timing().feedWindow()));
  }

  private void withholdFeedOrReboot(Moment now) {
    if (!isFeedWithheld()) {
      feedWithheldSince = now;
      if (deviceTimeoutSeconds > 0) {
        outbox.logDecision(
            CRIT,
            "Not feeding the watchdog: it will reset this node unless its groups stop",
            "no majority has renewed its votes");
      }
    }
    if (now.hasReached(rebootAt())) {
      rebooting = true;
      String reason = "groups run without a majority, and the watchdog has failed";
      outbox.logDecision(CRIT, "Rebooting this node", reason);
      outbox.addBeforeExitOrRejoin(new Action.Reboot(reason));
    }
  }

  /**
   * When the daemon reboots the machine itself, because the device has failed and cannot reset it.
   * No call reveals a failure after the last feed, but a working device has reset it by then.
   */
  private Moment rebootAt() {
    if (rebooting) {
      return Moment.NEVER;
    }
    return fault.isPresent() || feeds.isFailing()
        ? feedWithheldSince.plus(Duration.ofSeconds(appliedTimeoutSeconds()))
        : resetDelay.map(feedWithheldSince::plus).orElse(Moment.NEVER);
  }

  private int appliedTimeoutSeconds() {
    return applied.map(Advertised::timing).orElseGet(this::wantedTiming).timeoutSeconds();
  }

  private void deactivate() {
    active = false;
    wanted = Optional.empty();
    applied = Optional.empty();
    deviceTimeoutSeconds = 0;
    resetDelay = Optional.empty();
    fault = Optional.empty();
    outbox.addBeforeExitOrRejoin(new Action.EndSelfFence());
  }

  private boolean isFeedWithheld() {
    return !feedWithheldSince.equals(Moment.NEVER);
  }

  private Moment nextFeedAt() {
    return isFeedWithheld()
        ? Moment.LONG_AGO
        : fedAt.plus(Durations.divide(feedTimeout(), FEEDS_PER_TIMEOUT));
  }

  /** The time within which the device needs a feed, without the extension for a restart. */
  private Duration feedTimeout() {
    int configuredSeconds = WatchdogTiming.of(policy.get().timing()).timeoutSeconds();
    int seconds =
        deviceTimeoutSeconds > 0
            ? Math.min(deviceTimeoutSeconds, configuredSeconds)
            : configuredSeconds;
    return Duration.ofSeconds(seconds);
  }

  public Moment wakeAt() {
    if (!active) {
      return Moment.NEVER;
    }
    return Moment.earlier(isFeedWithheld() ? rebootAt() : nextFeedAt(), feedOverdueAt());
  }

  /** Groups may be running, so the device must stay armed if the daemon ends now. */
  public boolean mustStayArmed() {
    return active && heldGroups.holdsAny();
  }

  // ---- ownership ----

  @Override
  public Optional<String> unarmedReason() {
    if (!isEnabled()) {
      return Optional.empty();
    }
    return fault.map(reason -> "this node has no armed watchdog: " + reason);
  }

  @Override
  public Optional<String> acquisitionObstacle(Moment now, Electorate electorate, ClaimState claim) {
    if (!isEnabled()) {
      return Optional.empty();
    }
    if (!isArmed() || isFeedWithheld() || !isCoveredByVotes(now, electorate, claim)) {
      return Optional.of("waiting for watchdog protection");
    }
    boolean accountedFor =
        claim.stance() == Stance.FOUND || electorate.incomingHandover(claim.name()).isPresent();
    Optional<String> peerObstacle =
        accountedFor ? Optional.empty() : peerWatchdogs.acquisitionObstacle(now, electorate, claim);
    // A feed that was requested while this node held no group has no deadline.
    return peerObstacle.isEmpty() && feeds.isUnconfirmedSinceBefore(now)
        ? Optional.of("waiting for a feed of the watchdog")
        : peerObstacle;
  }

  /** Whether a majority reserves the group for this node until its watchdog would have reset it. */
  private boolean isCoveredByVotes(Moment now, Electorate electorate, ClaimState claim) {
    return applied
        .filter(it -> permitsFeed(it, now, HeldGroups.majorityVotedAt(electorate, claim)))
        .isPresent();
  }

  @Override
  public boolean mayKeepWithoutOwnVote(
      Moment now, Moment foundAt, Electorate electorate, ClaimState claim) {
    return isCoveredByVotes(now, electorate, claim)
        && !now.hasReached(foundAt.plus(electorate.longestVoteTimeout()));
  }

  @Override
  public boolean lacksWatchdog(Optional<PeerOwnershipState> member) {
    if (member.isEmpty()) {
      return state() == SelfFenceState.UNARMED;
    }
    return member.get().hasTwoWayContact()
        && member.get().peer().fencingState().selfFence() == SelfFenceState.UNARMED;
  }

  @Override
  public boolean needsManualFenceConfirm(PeerOwnershipState member) {
    return isEnabled() && PeerWatchdogs.isSilentWithoutWatchdog(member);
  }

  // ---- planned restarts ----

  /** Extends the timeout by the time that a planned restart may take; zero cancels that. */
  public void extendTimeoutForRestart(Duration within) {
    restartSeconds = Math.toIntExact(within.toSeconds());
  }

  /**
   * Whether the device's timeout is long enough for the next daemon to start and collect its votes.
   */
  public boolean isTimeoutEnoughForRestart() {
    return !mustStayArmed()
        || (isArmed()
            && feeds.isConfirmed()
            && !isFeedWithheld()
            && deviceTimeoutSeconds >= wantedTiming().timeoutSeconds());
  }

  // ---- what peers and the next daemon learn ----

  public SelfFenceState state() {
    if (!policy.get().quorum().selfFence() || arming) {
      return SelfFenceState.OFF;
    }
    return isEnabled() && fault.isEmpty() ? SelfFenceState.ARMED : SelfFenceState.UNARMED;
  }

  @Override
  public Duration advertisedTakeoverWait() {
    if (!active) {
      return Duration.ZERO;
    }
    int actual = isArmed() || heldGroups.holdsAny() ? deviceTimeoutSeconds : 0;
    Duration wait = wantedTiming().withTimeoutAtLeast(actual).takeoverWait();
    if (applied.isPresent()) {
      wait =
          Durations.longer(wait, applied.get().timing().withTimeoutAtLeast(actual).takeoverWait());
    }
    // The device still runs with the timeout that the former daemon set.
    return deviceTimeoutSeconds == 0 && heldGroups.holdsAny()
        ? Durations.longer(wait, peerWatchdogs.inheritedTakeoverWait())
        : wait;
  }

  @Override
  public Duration initialTakeoverWait(NodeName peer) {
    return peerWatchdogs.initialTakeoverWait(policy.get(), peer);
  }

  /** The value of the last {@link Action.StoreTakeoverWait}. */
  public TakeoverWaits storedTakeoverWait() {
    return peerWatchdogs.storedTakeoverWait();
  }
}
