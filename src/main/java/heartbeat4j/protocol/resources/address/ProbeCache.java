package heartbeat4j.protocol.resources.address;

import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.resource.GroupName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Batches conflict probes, sends them ahead of an expected takeover, and expires their results. */
final class ProbeCache {
  /** An older result does not permit a start, unless the host is too slow to use one in time. */
  private static final Duration VALIDITY = Duration.ofSeconds(1);

  /** One expired result can be due to a single stall; this many in a row show a slow host. */
  private static final int EXPIRIES_OF_A_SLOW_HOST = 2;

  /** A prefetch ends this long before its result is needed. */
  private static final Duration MARGIN = Duration.ofMillis(20);

  private static final Duration SHORT_PROBE = Duration.ofMillis(15);

  /** If the owner takes longer to stop the group, a full probe adds little to the outage. */
  private static final Duration SHORT_PROBE_WINDOW = Duration.ofSeconds(5);

  private record Cached(ProbeResult result, Moment at) {}

  /** The probes that one start has sent since it last got results. */
  static final class Attempts {
    private int count;
    private Duration validity = VALIDITY;
  }

  private final AddressContext context;
  private final Map<String, Cached> results = new LinkedHashMap<>();
  private final Set<String> inFlight = new LinkedHashSet<>();
  private final Map<GroupName, Moment> shortUntil = new TreeMap<>();
  private final Map<GroupName, Moment> prefetchAt = new TreeMap<>();
  private final Map<Duration, List<Vip>> batches = new TreeMap<>();

  ProbeCache(AddressContext context) {
    this.context = context;
  }

  /**
   * Schedules a probe of the group's addresses so that the results are ready at {@code neededAt}.
   */
  void schedulePrefetch(GroupName group, Moment neededAt) {
    if (context.addressPolicy.probe().isPresent() && !context.vipsToAdd(group).isEmpty()) {
      prefetchAt.put(
          group,
          neededAt.plus(Durations.multiply(context.addressPolicy.probe().get().plus(MARGIN), -1)));
    }
  }

  /** The group's next probe may be short, because a conflict would have been seen already. */
  void allowShortProbe(Moment now, GroupName group) {
    shortUntil.put(group, now.plus(SHORT_PROBE_WINDOW));
  }

  /** Begins a short probe, if one is allowed, without waiting for the group's start. */
  void beginShortProbe(Moment now, GroupName group) {
    if (context.addressPolicy.probe().isPresent()
        && !now.hasReached(shortUntil.getOrDefault(group, Moment.LONG_AGO))) {
      List<Vip> vips = context.vipsToAdd(group);
      // Their start is refused without consuming a result, which would then be stale.
      vips.removeIf(it -> context.host.interfaceDownReason(it).isPresent());
      enqueueProbes(now, group, vips, SHORT_PROBE);
    }
  }

  /**
   * Consumes a valid result for each address, or returns empty and has them probed, along with the
   * rest of their group. If one lacks a result all are probed, so they expire together.
   */
  Optional<List<ProbeResult>> takeResultsOrProbe(
      Moment now, GroupName group, List<Vip> vips, Duration time, Attempts attempts) {
    List<ProbeResult> found = new ArrayList<>();
    for (Vip vip : vips) {
      if (inFlight.contains(vip.id())) {
        return Optional.empty();
      }
      if (hasValidResult(now, vip, attempts.validity)) {
        found.add(results.get(vip.id()).result());
      }
    }
    vips.forEach(vip -> results.remove(vip.id()));
    if (found.size() == vips.size()) {
      attempts.count = 0;
      return Optional.of(found);
    }
    if (attempts.count++ >= EXPIRIES_OF_A_SLOW_HOST) {
      extendValidity(group, attempts);
    }
    enqueueProbes(
        now, group, Stream.concat(vips.stream(), context.vipsToAdd(group).stream()).toList(), time);
    return Optional.empty();
  }

  /**
   * An event loop that is always late would otherwise probe for ever. The limit is deadtime,
   * because the peers take over from a node that is later than that.
   */
  private void extendValidity(GroupName group, Attempts attempts) {
    Duration limit = context.policy.timing().deadtime();
    if (attempts.validity.compareTo(limit) >= 0) {
      return;
    }
    attempts.validity = Durations.shorter(Durations.multiply(attempts.validity, 2), limit);
    context.log(
        WARN,
        ("the address probes of group %s keep expiring before it can start; accepting results"
                + " that are up to %d ms old; check the load of this host")
            .formatted(group, attempts.validity.toMillis()));
  }

  private boolean hasValidResult(Moment now, Vip vip, Duration validity) {
    Cached cached = results.get(vip.id());
    return cached != null && !now.hasReached(cached.at().plus(validity));
  }

  private void enqueueProbes(Moment now, GroupName group, List<Vip> vips, Duration full) {
    Moment until = shortUntil.remove(group);
    Duration time = until == null || now.hasReached(until) ? full : SHORT_PROBE;
    for (Vip vip : vips) {
      if (!hasValidResult(now, vip, VALIDITY) && inFlight.add(vip.id())) {
        batches.computeIfAbsent(time, _ -> new ArrayList<>()).add(vip);
      }
    }
  }

  /** Emits the probes of this step. */
  void sendDueProbes(Moment now) {
    emitProbeBatches(AddressAction.Purpose.START);
    if (now.hasReached(wakeAt())) {
      prefetchAt.forEach((group, at) ->
          context
              .addressPolicy
              .probe()
              .filter(_ -> now.hasReached(at))
              .ifPresent(time -> enqueueProbes(now, group, context.vipsToAdd(group), time)));
      prefetchAt.values().removeIf(now::hasReached);
      emitProbeBatches(AddressAction.Purpose.PREFETCH);
    }
  }

  private void emitProbeBatches(AddressAction.Purpose purpose) {
    if (batches.isEmpty()) {
      return;
    }
    List<String> sources = new ArrayList<>();
    for (Peer peer : context.cluster.peers()) {
      if (peer.endpoints().macs().isEmpty()) {
        sources.addAll(peer.endpoints().sources());
      }
    }
    batches.forEach(
        (time, vips) -> context.emit(new AddressAction.Probe(purpose, vips, time, sources)));
    batches.clear();
  }

  void onProbed(AddressEvent.Probed event) {
    for (int i = 0; i < event.results().size(); i++) {
      String id = event.probe().vips().get(i).id();
      ProbeResult result = event.results().get(i);
      inFlight.remove(id);
      // A host that answers a prefetch may release the address before the start.
      if (result.hasFoundNoHost() || event.probe().purpose() == AddressAction.Purpose.START) {
        results.put(id, new Cached(result, event.at()));
      }
    }
  }

  Moment wakeAt() {
    Moment wake = Moment.NEVER;
    for (Moment at : prefetchAt.values()) {
      wake = Moment.earlier(wake, at);
    }
    return wake;
  }
}
