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
                    (one, other) -> sameName(one, other) && sameRouter(one, other),
                    (one, other) -> sameRouter(one, other) && sharesAddress(one, other),
                    InstanceMatcher::sharesAddress,
                    InstanceMatcher::sameRouter,
                    (one, other) -> sameName(one, other) && (one.router == 0 || other.router == 0));

    private InstanceMatcher() {}

    static void number(List<KeepalivedConfig> hosts, Remarks remarks) {
        List<VrrpInstance> known = new ArrayList<>();
        for (KeepalivedConfig host : hosts) {
            List<VrrpInstance> free = new ArrayList<>(known);
            for (BiPredicate<VrrpInstance, VrrpInstance> rule : RULES) {
                for (VrrpInstance instance : host.instances) {
                    if (instance.identity == 0) {
                        free.stream()
                                .filter(other -> rule.test(instance, other))
                                .findFirst()
                                .ifPresent(other -> join(instance, other, free, remarks));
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

    private static void join(
            VrrpInstance instance, VrrpInstance other, List<VrrpInstance> free, Remarks remarks) {
        instance.identity = other.identity;
        free.remove(other);
        if (instance.router != other.router && instance.router != 0 && other.router != 0) {
            remarks.different(
                    instance.place,
                    "%s has virtual_router_id %d here but %d on line %d of %s, so both hosts held"
                            + " the virtual IP at once; now only one does",
                    instance.name,
                    instance.router,
                    other.router,
                    other.place.line(),
                    other.place.file());
        }
    }

    private static boolean sameName(VrrpInstance one, VrrpInstance other) {
        return one.name.equals(other.name);
    }

    /** VRRP identifies an instance by its router ID, whatever each host calls it. */
    private static boolean sameRouter(VrrpInstance one, VrrpInstance other) {
        return one.router != 0
                && one.router == other.router
                && (one.device.equals(other.device) || sameName(one, other))
                && v4(one) == v4(other);
    }

    private static boolean v4(VrrpInstance instance) {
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
