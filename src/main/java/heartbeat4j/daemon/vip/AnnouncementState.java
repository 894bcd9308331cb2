package heartbeat4j.daemon.vip;

import heartbeat4j.linux.address.AddressResource;
import heartbeat4j.linux.address.NeighbourCheck;
import heartbeat4j.linux.netlink.AddressText;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.OpenEnum;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.VipStatus;
import java.net.InetAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The announcements sent for one virtual IP and the neighbours' reaction to them; confined to one
 * thread.
 */
final class AnnouncementState {
  /** The delay before each initial round; most neighbours need one, a busy switch several. */
  private static final List<Duration> FIRST_ROUNDS =
      List.of(
          Duration.ZERO,
          Duration.ofMillis(100),
          Duration.ofMillis(200),
          Duration.ofMillis(700),
          Duration.ofSeconds(1),
          Duration.ofSeconds(2),
          Duration.ofSeconds(4));

  /** The initial round that is repeated while nothing can be sent. */
  private static final int RETRY_ROUND = 4;

  /** The status before the first announcement. */
  static final View STARTING =
      new View("", VipStatus.STARTING, "the address is being added", false);

  /**
   * The status of the address in {@code ha status}.
   *
   * @param iface the interface; empty while it is on none
   * @param attention the status is a problem
   */
  record View(String iface, VipStatus state, String reason, boolean attention) {
    /** The status when lease renewal fails, which overrides any other. */
    View withRenewalError(String renewalError) {
      return new View(iface, VipStatus.NOT_KEPT, "cannot renew the lease: " + renewalError, true);
    }

    StatusDocument.Address toStatusRow(
        AddressResource address, GroupName group, Optional<StatusDocument.Lease> lease) {
      return new StatusDocument.Address(
          address.toString(), group.text(), iface, OpenEnum.of(state), reason, attention, lease);
    }
  }

  private final AddressResource resource;
  private final Map<InetAddress, NeighbourCheck.Answer> answers = new LinkedHashMap<>();
  private String iface = "";
  private long count;
  private int round;
  private Moment firstAnnouncedAt = Moment.NEVER;
  private Optional<Duration> confirmedAfter = Optional.empty();
  private String error = "";
  private String conflictingMac = "";
  private boolean duplicate;
  private boolean checking;

  AnnouncementState(AddressResource resource) {
    this.resource = resource;
  }

  AddressResource resource() {
    return resource;
  }

  /** Restarts the initial rounds, as after a takeover. */
  void restartInitialRounds() {
    round = 0;
    firstAnnouncedAt = Moment.NEVER;
    confirmedAfter = Optional.empty();
    answers.clear();
  }

  /** How long to wait for the next announcement; empty when there is none. */
  Optional<Duration> nextDelay(Optional<Duration> refresh) {
    return round < FIRST_ROUNDS.size() ? Optional.of(FIRST_ROUNDS.get(round)) : refresh;
  }

  /** Conflict probes start with the last initial round, so the old owner has time to stop. */
  boolean shouldProbeForConflict() {
    return round >= FIRST_ROUNDS.size() - 1;
  }

  /** Records an announcement; returns whether it was the very first. */
  boolean recordAnnouncement(Moment now, String interfaceName) {
    if (firstAnnouncedAt.equals(Moment.NEVER)) {
      firstAnnouncedAt = now;
    }
    iface = interfaceName;
    count++;
    round++;
    error = "";
    duplicate = false;
    return count == 1;
  }

  /** Records a round in which the address could not be announced. */
  void recordFailure(String reason) {
    round++;
    error = reason;
    duplicate = false;
  }

  /** Records a round that failed for lack of a socket or buffer; it is repeated until it works. */
  void recordSendFailure(String reason) {
    recordFailure(reason);
    round = Math.min(round, RETRY_ROUND);
  }

  /** Records that the kernel detected a duplicate; returns whether that is new. */
  boolean recordDuplicate(String reason) {
    boolean isNew = !duplicate;
    recordFailure(reason);
    duplicate = true;
    return isNew;
  }

  /** Begins a neighbour check; returns empty while the previous one is running. */
  Optional<Moment> tryBeginNeighbourCheck() {
    if (checking) {
      return Optional.empty();
    }
    checking = true;
    return Optional.of(firstAnnouncedAt);
  }

  /**
   * Records the results of a neighbour check.
   *
   * @param roundsStartedAt the result of {@link #tryBeginNeighbourCheck}; a check from before a
   *     restart of the rounds is discarded
   */
  void recordNeighbourAnswers(
      Moment roundsStartedAt, Moment now, Map<InetAddress, NeighbourCheck.Answer> results) {
    checking = false;
    if (!roundsStartedAt.equals(firstAnnouncedAt)) {
      return;
    }
    answers.clear();
    answers.putAll(results);
    boolean confirmed =
        results.values().stream().anyMatch(NeighbourCheck.Answer.Confirmed.class::isInstance);
    if (!confirmed) {
      confirmedAfter = Optional.empty();
    } else if (confirmedAfter.isEmpty()) {
      confirmedAfter = Optional.of(now.since(firstAnnouncedAt));
    }
  }

  /** Records the conflicting MAC address, empty for none; returns whether it is a new one. */
  boolean recordConflict(String mac) {
    boolean isNew = !mac.isEmpty() && !mac.equals(conflictingMac);
    conflictingMac = mac;
    return isNew;
  }

  View currentStatus() {
    if (!error.isEmpty()) {
      return buildStatus(duplicate ? VipStatus.CONFLICT : VipStatus.NOT_ANNOUNCED, error, true);
    }
    if (!conflictingMac.isEmpty()) {
      return buildStatus(
          VipStatus.CONFLICT, "%s also answers for it".formatted(conflictingMac), true);
    }
    String times = "announced %dx".formatted(count);
    Optional<String> misdirected = neighboursWithAnswer(NeighbourCheck.Answer.Misdirected.class);
    if (misdirected.isPresent()) {
      String format = "%s, not confirmed: %s sends to another host";
      return buildStatus(VipStatus.NOT_CONFIRMED, format.formatted(times, misdirected.get()), true);
    }
    Optional<String> confirmed = neighboursWithAnswer(NeighbourCheck.Answer.Confirmed.class);
    if (confirmed.isPresent() && confirmedAfter.isPresent()) {
      String format = "%s, confirmed by %s after %d ms";
      long after = confirmedAfter.get().toMillis();
      return buildStatus(
          VipStatus.CONFIRMED, format.formatted(times, confirmed.get(), after), false);
    }
    return unconfirmedStatus(times);
  }

  private View unconfirmedStatus(String times) {
    Optional<String> silent = neighboursWithAnswer(NeighbourCheck.Answer.Silent.class);
    if (silent.isPresent()) {
      String format = "%s, not confirmed: %s does not answer";
      return buildStatus(VipStatus.NOT_CONFIRMED, format.formatted(times, silent.get()), true);
    }
    Optional<String> unproven = neighboursWithAnswer(NeighbourCheck.Answer.Unproven.class);
    if (unproven.isPresent()) {
      String format = "%s, not confirmed: %s does not answer pings";
      return buildStatus(VipStatus.NOT_CONFIRMED, format.formatted(times, unproven.get()), false);
    }
    for (NeighbourCheck.Answer answer : answers.values()) {
      if (answer instanceof NeighbourCheck.Answer.Failed(String reason)) {
        return buildStatus(VipStatus.NOT_CONFIRMED, times + ", not confirmed: " + reason, true);
      }
    }
    String suffix =
        checking
            ? ", checking the neighbours"
            : ", not confirmed: no gateway, ping node or live peer in its subnet";
    return buildStatus(VipStatus.ANNOUNCED, times + suffix, false);
  }

  private Optional<String> neighboursWithAnswer(Class<? extends NeighbourCheck.Answer> kind) {
    List<String> names =
        answers.entrySet().stream()
            .filter(answer -> kind.isInstance(answer.getValue()))
            .map(answer -> AddressText.of(answer.getKey()))
            .toList();
    return names.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", names));
  }

  private View buildStatus(VipStatus state, String reason, boolean attention) {
    return new View(iface, state, reason, attention);
  }
}
