package heartbeat4j.tools.migrate;

import heartbeat4j.tools.migrate.keepalived.KeepalivedConfig;
import heartbeat4j.tools.migrate.keepalived.VrrpInstance;
import heartbeat4j.tools.migrate.syntax.Remarks;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** Matches the VRRP instances of several hosts that are the same instance, and numbers them. */
final class InstanceMatcher {
  /**
   * Matching rules, most reliable first. Two instances match if a rule gives them a common key.
   * VRRP identifies an instance by its router ID, whatever each host calls it.
   */
  private static final List<Function<VrrpInstance, List<String>>> RULES =
      List.of(
          it -> withRouterId(it, List.of(it.name)),
          it -> withRouterId(it, addressesOf(it, it.device)),
          it -> addressesOf(it, ""),
          it -> withRouterId(it, List.of(it.device)));

  private InstanceMatcher() {}

  static void assignIdentities(List<KeepalivedConfig> hosts, Remarks remarks) {
    List<VrrpInstance> known = new ArrayList<>();
    for (KeepalivedConfig host : hosts) {
      RULES.forEach(rule -> match(host, known, rule, remarks));
      matchWithoutRouterId(host, known);
      for (VrrpInstance instance : host.instances) {
        if (instance.identity == 0) {
          known.add(instance);
          host.assignIdentity(instance, known.size());
        }
      }
    }
  }

  private static List<String> withRouterId(VrrpInstance instance, List<String> keys) {
    String prefix = instance.virtualRouterId + (instance.isIpv6() ? " IPv6 " : " IPv4 ");
    return instance.virtualRouterId == 0
        ? List.of()
        : keys.stream().map(key -> prefix + key).toList();
  }

  private static List<String> addressesOf(VrrpInstance instance, String device) {
    return instance.addresses.stream().map(it -> it.address().text() + " " + device).toList();
  }

  private static void match(
      KeepalivedConfig host,
      List<VrrpInstance> known,
      Function<VrrpInstance, List<String>> rule,
      Remarks remarks) {
    Map<String, Deque<VrrpInstance>> byKey = new HashMap<>();
    for (VrrpInstance other : known) {
      rule.apply(other)
          .forEach(key -> byKey.computeIfAbsent(key, _ -> new ArrayDeque<>()).add(other));
    }
    for (VrrpInstance instance : host.instances) {
      if (instance.identity == 0) {
        rule.apply(instance).stream()
            .map(byKey::get)
            .filter(Objects::nonNull)
            .flatMap(candidates -> firstUnmatched(candidates, host).stream())
            .min(Comparator.comparingInt(other -> other.identity))
            .ifPresent(other -> recordMatch(host, instance, other, remarks));
      }
    }
  }

  /** Two instances of one host never match the same one. */
  private static Optional<VrrpInstance> firstUnmatched(
      Deque<VrrpInstance> candidates, KeepalivedConfig host) {
    while (!candidates.isEmpty() && host.sameInstanceAs(candidates.peek()).isPresent()) {
      candidates.remove();
    }
    return Optional.ofNullable(candidates.peek());
  }

  /** If one of two instances has no router ID, the name decides. */
  private static void matchWithoutRouterId(KeepalivedConfig host, List<VrrpInstance> known) {
    Map<String, VrrpInstance> byName = new HashMap<>();
    known.stream()
        .filter(other -> host.sameInstanceAs(other).isEmpty())
        .forEach(other -> byName.putIfAbsent(other.name, other));
    for (VrrpInstance instance : host.instances) {
      VrrpInstance other = byName.get(instance.name);
      if (instance.identity == 0
          && other != null
          && (instance.virtualRouterId == 0 || other.virtualRouterId == 0)) {
        host.assignIdentity(instance, other.identity);
      }
    }
  }

  private static void recordMatch(
      KeepalivedConfig host, VrrpInstance instance, VrrpInstance other, Remarks remarks) {
    host.assignIdentity(instance, other.identity);
    if (instance.virtualRouterId != other.virtualRouterId
        && instance.virtualRouterId != 0
        && other.virtualRouterId != 0) {
      remarks.reportDifferent(
          instance.place,
          "%s has virtual_router_id %d here but %d on line %d of %s, so both hosts held"
              + " the virtual IP at once; now only one does",
          instance.name,
          instance.virtualRouterId,
          other.virtualRouterId,
          other.place.line(),
          other.place.file());
    }
  }
}
