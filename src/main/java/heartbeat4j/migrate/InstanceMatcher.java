package heartbeat4j.migrate;

import heartbeat4j.migrate.keepalived.KeepalivedConfig;
import heartbeat4j.migrate.keepalived.VrrpInstance;
import heartbeat4j.migrate.syntax.Remarks;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;

/** Matches the VRRP instances of several hosts that are the same instance, and numbers them. */
final class InstanceMatcher {
    /** Matching rules, most reliable first. Two instances of one host never match. */
    private static final List<BiPredicate<VrrpInstance, VrrpInstance>> RULES =
            List.of(
                    (one, other) -> haveSameName(one, other) && haveSameRouterId(one, other),
                    (one, other) -> haveSameRouterId(one, other) && sharesAddress(one, other),
                    InstanceMatcher::sharesAddress,
                    InstanceMatcher::haveSameRouterId,
                    (one, other) ->
                            haveSameName(one, other)
                                    && (one.virtualRouterId == 0 || other.virtualRouterId == 0));

    private InstanceMatcher() {}

    static void assignIdentities(List<KeepalivedConfig> hosts, Remarks remarks) {
        List<VrrpInstance> known = new ArrayList<>();
        for (KeepalivedConfig host : hosts) {
            List<VrrpInstance> unmatched = new ArrayList<>(known);
            for (BiPredicate<VrrpInstance, VrrpInstance> rule : RULES) {
                for (VrrpInstance instance : host.instances) {
                    if (instance.identity == 0) {
                        unmatched.stream()
                                .filter(other -> rule.test(instance, other))
                                .findFirst()
                                .ifPresent(
                                        other -> recordMatch(instance, other, unmatched, remarks));
                    }
                }
            }
            for (VrrpInstance instance : host.instances) {
                if (instance.identity == 0) {
                    known.add(instance);
                    instance.identity = known.size();
                }
            }
        }
    }

    private static void recordMatch(
            VrrpInstance instance,
            VrrpInstance other,
            List<VrrpInstance> unmatched,
            Remarks remarks) {
        instance.identity = other.identity;
        unmatched.remove(other);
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

    private static boolean haveSameName(VrrpInstance one, VrrpInstance other) {
        return one.name.equals(other.name);
    }

    /** VRRP identifies an instance by its router ID, whatever each host calls it. */
    private static boolean haveSameRouterId(VrrpInstance one, VrrpInstance other) {
        return one.virtualRouterId != 0
                && one.virtualRouterId == other.virtualRouterId
                && (one.device.equals(other.device) || haveSameName(one, other))
                && isIpv4(one) == isIpv4(other);
    }

    private static boolean isIpv4(VrrpInstance instance) {
        return instance.addresses.isEmpty() || instance.addresses.getFirst().address().v4();
    }

    private static boolean sharesAddress(VrrpInstance one, VrrpInstance other) {
        return one.addresses.stream()
                .anyMatch(
                        address ->
                                other.addresses.stream()
                                        .anyMatch(a -> a.address().equals(address.address())));
    }
}
