package heartbeat4j.core.groups;

import heartbeat4j.core.resource.Resource;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The addresses of a running group that the cluster's own rules took away: a lease expired, or the
 * interface was dead. Maintenance puts these back, but not one that an operator has removed.
 */
final class WithdrawnAddresses {
    private final GroupLine line;
    private final Set<Resource> withdrawn = new LinkedHashSet<>();

    WithdrawnAddresses(GroupLine line) {
        this.line = line;
    }

    void onLost(List<Resource> addresses, boolean expired) {
        addresses.forEach(expired ? withdrawn::add : withdrawn::remove);
    }

    void markAllWithdrawn() {
        line.addressIndexes().forEach(at -> withdrawn.add(line.current().resources().get(at)));
    }

    void clear() {
        withdrawn.clear();
    }

    /** The index of the leftmost one; each is returned once. */
    Optional<Integer> pollIndexToRestore() {
        for (int at = 0; !withdrawn.isEmpty() && at < line.current().resources().size(); at++) {
            if (withdrawn.remove(line.current().resources().get(at))) {
                return Optional.of(at);
            }
        }
        return Optional.empty();
    }
}
