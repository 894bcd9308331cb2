package heartbeat4j.director.nft;

import heartbeat4j.core.Moment;
import heartbeat4j.director.model.DirectorFile;
import heartbeat4j.director.model.ServiceAddress;
import heartbeat4j.director.model.VirtualService;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Tracks which files have their virtual IPs on this node, and flushes the connections of the
 * others: when the addresses return, a new connection could match a stale entry.
 */
final class FileOwnership {
    /** Most neighbours learn of a move at once. */
    private static final Duration FIRST_FLUSH = Duration.ofSeconds(1);

    /** Packets keep arriving until all neighbours have learned of it. */
    private static final Duration LAST_FLUSH = Duration.ofSeconds(5);

    /** The virtual IPs of one file, which move together. */
    private static final class Addresses {
        Set<ServiceAddress> services = Set.of();
        boolean active;
        Moment nextFlush;

        /** The first flush is done; only a few stray packets can have come since. */
        boolean flushed;

        Addresses(Moment nextFlush) {
            this.nextFlush = nextFlush;
        }
    }

    private final Map<String, Addresses> files = new HashMap<>();
    private final Consumer<Set<ServiceAddress>> flush;

    /** Starts without files; {@code flush} deletes the connections of services. */
    FileOwnership(Consumer<Set<ServiceAddress>> flush) {
        this.flush = flush;
    }

    void configure(Moment now, Map<String, DirectorFile> next) {
        files.keySet().retainAll(next.keySet());
        next.forEach(
                (name, file) -> {
                    Addresses its =
                            files.computeIfAbsent(name, _ -> new Addresses(now.plus(FIRST_FLUSH)));
                    its.services =
                            file.services().stream()
                                    .map(VirtualService::virtual)
                                    .collect(Collectors.toSet());
                });
    }

    boolean isActive(ServiceAddress service) {
        return files.values().stream().anyMatch(it -> it.active && it.services.contains(service));
    }

    boolean anyActive() {
        return files.values().stream().anyMatch(it -> it.active);
    }

    void timePassed(Moment now) {
        for (Addresses its : files.values()) {
            if (!its.active && now.reached(its.nextFlush)) {
                flush(now, its);
            }
        }
    }

    /** Keeps the connections, which an earlier daemon balanced. */
    void adopt(String file) {
        files.get(file).active = true;
        files.get(file).nextFlush = Moment.NEVER;
    }

    /** Flushes now, since after the move a flush would hit connections that have just begun. */
    void prepare(Moment now) {
        for (Addresses its : files.values()) {
            if (!its.active && !its.nextFlush.equals(Moment.NEVER)) {
                if (!its.flushed) {
                    flush(now, its);
                }
                its.nextFlush = now.plus(LAST_FLUSH);
            }
        }
    }

    void activate(Moment now, String file) {
        Addresses its = files.get(file);
        if (!its.flushed && !its.nextFlush.equals(Moment.NEVER)) {
            flush(now, its);
        }
        adopt(file);
    }

    void deactivate(Moment now, String file) {
        Addresses its = files.get(file);
        its.active = false;
        its.flushed = false;
        its.nextFlush = now.plus(FIRST_FLUSH);
    }

    private void flush(Moment now, Addresses its) {
        its.nextFlush = its.flushed ? Moment.NEVER : now.plus(LAST_FLUSH);
        its.flushed = true;
        flush.accept(its.services);
    }
}
