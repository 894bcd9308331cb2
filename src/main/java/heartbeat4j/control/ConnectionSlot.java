package heartbeat4j.control;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** A client that occupies one of the limited connections of a socket that anyone may connect to. */
public interface ConnectionSlot {
    int ROOT = 0;

    /** The user's number, as the kernel says. */
    int uid();

    /** When it last said something, by {@link System#nanoTime}. */
    long lastHeardNanos();

    /**
     * Who has to leave, when all places are taken, for whoever comes: of the user who has most, the
     * one that has been silent longest. So nobody can keep others out. Root's guests stay.
     */
    static <G extends ConnectionSlot> Optional<G> toLeave(Collection<G> guests) {
        Map<Integer, Integer> places = new HashMap<>();
        guests.forEach(guest -> places.merge(guest.uid(), 1, Integer::sum));
        long now = System.nanoTime();
        return guests.stream()
                .filter(guest -> guest.uid() != ROOT)
                .max(
                        Comparator.comparingInt((G guest) -> places.get(guest.uid()))
                                .thenComparingLong(guest -> now - guest.lastHeardNanos()));
    }
}
