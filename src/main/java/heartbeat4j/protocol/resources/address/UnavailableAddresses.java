package heartbeat4j.protocol.resources.address;

import static heartbeat4j.protocol.model.Notice.Level.ERROR;
import static heartbeat4j.protocol.model.Notice.Level.INFO;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.step.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Watches addresses that could not be added and reports when they can be: those that block their
 * group's start, and those that it skipped under {@code dual_stack any}.
 */
final class UnavailableAddresses {
  /** Between two probes for a skipped address; each failed start doubles the next pause. */
  private static final Duration PAUSE = Duration.ofSeconds(10);

  private static final int DOUBLINGS_MAX = 3;

  /** The duration of a probe when ha.cf has {@code address_probe off}. */
  private static final Duration DEFAULT_PROBE = Duration.ofMillis(200);

  private record Blocker(Vip vip, AddressVerdict.Retry retry) {
    boolean inUse() {
      return retry != AddressVerdict.Retry.WHEN_INTERFACE_EXISTS;
    }
  }

  private static final class Skipped {
    private final Vip vip;
    private final GroupName group;
    private String reason = "";
    private int failures;
    private Moment nextProbe = Moment.NEVER;
    private boolean available;

    Skipped(Vip vip, GroupName group) {
      this.vip = vip;
      this.group = group;
    }
  }

  private final AddressContext context;
  private final Map<GroupName, Blocker> blockers = new TreeMap<>();
  private final Map<String, Skipped> skipped = new TreeMap<>();
  private int probesInFlight;

  UnavailableAddresses(AddressContext context) {
    this.context = context;
  }

  /** The group's start has failed because of this address. */
  void recordStartBlocker(GroupName group, Vip vip, AddressVerdict.Retry retry) {
    if (retry != AddressVerdict.Retry.LIKE_ANY_FAILED_START) {
      blockers.put(group, new Blocker(vip, retry));
    }
  }

  boolean isBlockedByUnseenPeer(GroupName group) {
    Blocker it = blockers.get(group);
    return it != null && it.retry() == AddressVerdict.Retry.WHEN_UNUSED_BY_UNSEEN_PEER;
  }

  void clearStartBlocker(GroupName group) {
    blockers.remove(group);
  }

  /** The start of this address has failed; returns whether its group continues without it. */
  boolean trySkipAddress(Moment now, GroupName group, Vip vip, ScriptResult result) {
    if (!context.addressPolicy.anyFamily()
        || result.timedOut()
        || !context.cluster.wantsGroup(group)
        || context.vipsOf(group).stream()
            .noneMatch(it -> it.isIpv6() != vip.isIpv6() && !skipped.containsKey(it.id()))) {
      return false;
    }
    Skipped it = skipped.computeIfAbsent(vip.id(), _ -> new Skipped(vip, group));
    it.reason =
        result.errorLine().isEmpty()
            ? "its script exited with code " + result.exitCode()
            : result.errorLine();
    it.nextProbe = now.plus(Durations.multiply(PAUSE, 1L << it.failures));
    it.failures = Math.min(it.failures + 1, DOUBLINGS_MAX);
    it.available = false;
    String line = "group %s continues without its address %s (ha.cf: dual_stack any): %s";
    context.log(ERROR, line.formatted(group, vip, it.reason));
    return true;
  }

  Optional<String> skipReason(Vip vip) {
    return Optional.ofNullable(skipped.get(vip.id())).map(it -> it.reason);
  }

  /**
   * Whether the address was skipped and still cannot be added, so that its absence does not count
   * as a failure of its group.
   */
  boolean isAbsenceTolerated(Vip vip) {
    Skipped it = skipped.get(vip.id());
    return it != null && !it.available;
  }

  void onAddressPresent(Vip vip) {
    Skipped it = skipped.remove(vip.id());
    if (it != null) {
      context.log(INFO, "group %s has its address %s again".formatted(it.group, vip));
    }
  }

  void onAddressStopping(Vip vip) {
    skipped.remove(vip.id());
  }

  void onGroupReleased(GroupName group) {
    skipped.values().removeIf(it -> it.group.equals(group));
  }

  /** Called with each heartbeat. */
  void sendRetryProbes(Moment now) {
    if (probesInFlight > 0 || (blockers.isEmpty() && skipped.isEmpty())) {
      return;
    }
    List<Vip> inUse = new ArrayList<>();
    List<Vip> withoutInterface = new ArrayList<>();
    blockers.forEach((group, it) -> {
      if (context.cluster.wantsGroup(group)
          && context.host.interfaceDownReason(it.vip()).isEmpty()) {
        (it.inUse() ? inUse : withoutInterface).add(it.vip());
      }
    });
    for (Skipped it : skipped.values()) {
      if (now.hasReached(it.nextProbe)) {
        it.nextProbe = now.plus(PAUSE);
        inUse.add(it.vip);
      }
    }
    probe(inUse, context.addressPolicy.probe().orElse(DEFAULT_PROBE));
    probe(withoutInterface, Duration.ZERO);
  }

  private void probe(List<Vip> vips, Duration time) {
    if (!vips.isEmpty()) {
      probesInFlight++;
      context.emit(new AddressAction.Probe(AddressAction.Purpose.RETRY, vips, time, List.of()));
    }
  }

  void onProbed(AddressEvent.Probed event) {
    probesInFlight--;
    for (int i = 0; i < event.results().size(); i++) {
      onProbed(event.probe().vips().get(i), event.results().get(i));
    }
  }

  private void onProbed(Vip vip, ProbeResult result) {
    blockers.forEach((group, it) -> {
      if (result.hasFoundNoHost() && it.vip().id().equals(vip.id())) {
        String reason =
            it.inUse()
                ? "no other host answers for its address %s any more".formatted(vip)
                : "an interface is now available for its address " + vip;
        context.reportToNode(new Event.StartUnblocked(group, reason));
      }
    });
    Skipped it = skipped.get(vip.id());
    if (it != null && (result.hasFoundNoHost() || result instanceof ProbeResult.Failed)) {
      it.available = true;
      String cause = "the group started without it, and it can now be added";
      context.reportToNode(
          new Event.AddressLost(it.group, vip.address(), cause, /* expired= */ false));
    }
  }
}
