package heartbeat4j.vip;

import heartbeat4j.control.status.OpenEnum;
import heartbeat4j.control.status.StatusDocument;
import heartbeat4j.control.status.VipStatus;
import heartbeat4j.core.Moment;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.host.address.AddressResource;
import heartbeat4j.host.address.NeighbourCheck;
import heartbeat4j.host.netlink.AddressText;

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

    /** The status before the first announcement. */
    static final View STARTING =
            new View("", VipStatus.STARTING, "the address is being added", false);

    /**
     * The status of the address in {@code ha status}.
     *
     * @param on the interface; empty while it is on none
     * @param attention the status is a problem
     */
    record View(String on, VipStatus state, String reason, boolean attention) {
        /** The status when lease renewal fails, which overrides any other. */
        View notRenewed(String why) {
            return new View(on, VipStatus.NOT_KEPT, "cannot renew the lease: " + why, true);
        }

        StatusDocument.Address row(
                AddressResource address, GroupName group, Optional<StatusDocument.Lease> lease) {
            return new StatusDocument.Address(
                    address.toString(),
                    group.text(),
                    on,
                    OpenEnum.of(state),
                    reason,
                    attention,
                    lease);
        }
    }

    private final AddressResource resource;
    private final Map<InetAddress, NeighbourCheck.Answer> answers = new LinkedHashMap<>();
    private String on = "";
    private long count;
    private int round;
    private Moment first = Moment.NEVER;
    private Optional<Duration> confirmedAfter = Optional.empty();
    private String error = "";
    private String conflict = "";
    private boolean duplicate;
    private boolean checking;

    AnnouncementState(AddressResource resource) {
        this.resource = resource;
    }

    AddressResource resource() {
        return resource;
    }

    /** Restarts the initial rounds, as after a takeover. */
    void restart() {
        round = 0;
        first = Moment.NEVER;
        confirmedAfter = Optional.empty();
        answers.clear();
    }

    /** How long to wait for the next announcement; empty when there is none. */
    Optional<Duration> pause(Optional<Duration> refresh) {
        return round < FIRST_ROUNDS.size() ? Optional.of(FIRST_ROUNDS.get(round)) : refresh;
    }

    /** Conflict probes start with the last initial round, so the old owner has time to stop. */
    boolean probesForConflict() {
        return round >= FIRST_ROUNDS.size() - 1;
    }

    /** Records an announcement; returns whether it was the very first. */
    boolean announced(Moment now, String interfaceName) {
        if (first.equals(Moment.NEVER)) {
            first = now;
        }
        on = interfaceName;
        count++;
        round++;
        error = "";
        duplicate = false;
        return count == 1;
    }

    /** Records a round in which the address could not be announced. */
    void failed(String why) {
        round++;
        error = why;
        duplicate = false;
    }

    /** Records that the kernel detected a duplicate; returns whether that is new. */
    boolean duplicate(String why) {
        boolean news = !duplicate;
        failed(why);
        duplicate = true;
        return news;
    }

    /** Begins a neighbour check; returns empty while the previous one is running. */
    Optional<Moment> beginCheck() {
        if (checking) {
            return Optional.empty();
        }
        checking = true;
        return Optional.of(first);
    }

    /**
     * @param asked the result of {@link #beginCheck}; a check from before a restart of the rounds
     *     is discarded
     */
    void checked(Moment asked, Moment now, Map<InetAddress, NeighbourCheck.Answer> results) {
        checking = false;
        if (!asked.equals(first)) {
            return;
        }
        answers.clear();
        answers.putAll(results);
        boolean confirmed =
                results.values().stream()
                        .anyMatch(NeighbourCheck.Answer.Confirmed.class::isInstance);
        if (!confirmed) {
            confirmedAfter = Optional.empty();
        } else if (confirmedAfter.isEmpty()) {
            confirmedAfter = Optional.of(now.since(first));
        }
    }

    /** Records the conflicting MAC address, empty for none; returns whether it is a new one. */
    boolean conflict(String mac) {
        boolean news = !mac.isEmpty() && !mac.equals(conflict);
        conflict = mac;
        return news;
    }

    View view() {
        if (!error.isEmpty()) {
            return of(duplicate ? VipStatus.CONFLICT : VipStatus.NOT_ANNOUNCED, error, true);
        }
        if (!conflict.isEmpty()) {
            return of(VipStatus.CONFLICT, "%s also answers for it".formatted(conflict), true);
        }
        String times = "announced %dx".formatted(count);
        Optional<String> elsewhere = names(NeighbourCheck.Answer.Misdirected.class);
        if (elsewhere.isPresent()) {
            String what = "%s, not confirmed: %s sends to another host";
            return of(VipStatus.NOT_CONFIRMED, what.formatted(times, elsewhere.get()), true);
        }
        Optional<String> confirmed = names(NeighbourCheck.Answer.Confirmed.class);
        if (confirmed.isPresent() && confirmedAfter.isPresent()) {
            String what = "%s, confirmed by %s after %d ms";
            long after = confirmedAfter.get().toMillis();
            return of(VipStatus.CONFIRMED, what.formatted(times, confirmed.get(), after), false);
        }
        return unconfirmed(times);
    }

    private View unconfirmed(String times) {
        Optional<String> silent = names(NeighbourCheck.Answer.Silent.class);
        if (silent.isPresent()) {
            String what = "%s, not confirmed: %s does not answer";
            return of(VipStatus.NOT_CONFIRMED, what.formatted(times, silent.get()), true);
        }
        Optional<String> unproven = names(NeighbourCheck.Answer.Unproven.class);
        if (unproven.isPresent()) {
            String what = "%s, not confirmed: %s does not answer pings";
            return of(VipStatus.NOT_CONFIRMED, what.formatted(times, unproven.get()), false);
        }
        for (NeighbourCheck.Answer answer : answers.values()) {
            if (answer instanceof NeighbourCheck.Answer.Failed(String reason)) {
                return of(VipStatus.NOT_CONFIRMED, times + ", not confirmed: " + reason, true);
            }
        }
        String why =
                checking
                        ? ", checking the neighbours"
                        : ", not confirmed: no gateway, ping node or live peer in its subnet";
        return of(VipStatus.ANNOUNCED, times + why, false);
    }

    private Optional<String> names(Class<? extends NeighbourCheck.Answer> kind) {
        List<String> names =
                answers.entrySet().stream()
                        .filter(answer -> kind.isInstance(answer.getValue()))
                        .map(answer -> AddressText.of(answer.getKey()))
                        .toList();
        return names.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", names));
    }

    private View of(VipStatus state, String reason, boolean attention) {
        return new View(on, state, reason, attention);
    }
}
