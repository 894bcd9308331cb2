package heartbeat4j.protocol.resources.address;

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
  /** An older result does not permit a start. */
  private static final Duration VALIDITY = Duration.ofSeconds(1);

  /** A prefetch ends this long before its result is needed. */
  private static final Duration MARGIN = Duration.ofMillis(20);

  private static final Duration SHORT_PROBE = Duration.ofMillis(15);

  /** If the owner takes longer to stop the group, a full probe adds little to the outage. */
  private static final Duration SHORT_PROBE_WINDOW = Duration.ofSeconds(5);

  private record Cached(ProbeResult result, Moment expires) {}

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
      Moment now, GroupName group, List<Vip> vips, Duration time) {
    List<ProbeResult> found = new ArrayList<>();
    for (Vip vip : vips) {
      if (inFlight.contains(vip.id())) {
        return Optional.empty();
      }
      if (hasValidResult(now, vip)) {
        found.add(results.get(vip.id()).result());
      }
    }
    vips.forEach(vip -> results.remove(vip.id()));
    if (found.size() == vips.size()) {
      return Optional.of(found);
    }
    enqueueProbes(
        now, group, Stream.concat(vips.stream(), context.vipsToAdd(group).stream()).toList(), time);
    return Optional.empty();
  }

  private boolean hasValidResult(Moment now, Vip vip) {
    Cached cached = results.get(vip.id());
    return cached != null && !now.hasReached(cached.expires());
  }

  private void enqueueProbes(Moment now, GroupName group, List<Vip> vips, Duration full) {
    Moment until = shortUntil.remove(group);
    Duration time = until == null || now.hasReached(until) ? full : SHORT_PROBE;
    for (Vip vip : vips) {
      if (!hasValidResult(now, vip) && inFlight.add(vip.id())) {
        batches.computeIfAbsent(time, _ -> new ArrayList<>()).add(vip);
      }
    }
  }

  /** Emits the probes of this step. */
  void sendDueProbes(Moment now) {
    emitProbeBatches(AddressAction.Purpose.START);
    if (now.hasReached(wakeAt())) {
      prefetchAt.forEach(
          (group, at) ->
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
        results.put(id, new Cached(result, event.at().plus(VALIDITY)));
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
