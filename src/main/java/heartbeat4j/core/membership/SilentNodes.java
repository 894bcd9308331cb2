package heartbeat4j.core.membership;

import static heartbeat4j.core.Notice.Level.WARN;

import heartbeat4j.core.Durations;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.message.Message;
import heartbeat4j.core.policy.Timing;
import heartbeat4j.core.step.HostEvidence;
import heartbeat4j.core.step.Outbox;

import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Says why a node may not be heard although its host is there, or does not hear this one. */
public final class SilentNodes {
    /** A sign is looked for again every few seconds; so long one counts. */
    private static final Duration FRESH = Duration.ofSeconds(20);

    /** So many heartbeats may be missed without a word. */
    private static final int BEATS = 3;

    private static final String DEAF =
            "by its own heartbeats it does not hear this node: look at the firewall there, and at"
                    + " the way from here to there";

    private static final String IGNORES =
            "it has not responded since this node started: if this node was restored from a backup"
                    + " and the peer logs \"attempted replay attack\", write its curgen to"
                    + " /var/lib/heartbeat/hb_generation here (with hbgenmethod time, correct the"
                    + " clock) and restart; otherwise packets to it are lost";

    private record Seen(String detail, Moment at) {}

    private final Outbox outbox;
    private final RollbackDetector rollback;
    private final Map<NodeName, Map<HostEvidence, Seen>> signs = new TreeMap<>();
    private final Map<NodeName, String> said = new TreeMap<>();

    public SilentNodes(Outbox outbox, RollbackDetector rollback) {
        this.outbox = outbox;
        this.rollback = rollback;
    }

    /**
     * Something was seen of the host of a node.
     *
     * @param detail what the sentence of the sign names; may be empty
     */
    public void seen(Moment now, NodeName node, HostEvidence sign, String detail) {
        signs.computeIfAbsent(node, _ -> new EnumMap<>(HostEvidence.class))
                .put(sign, new Seen(detail, now));
    }

    /** Notes outdated heartbeats of a dead peer, which the replay filter has rejected. */
    public void rejected(Moment now, Message message, Collection<Peer> peers) {
        Message.Header header = message.header();
        for (Peer peer : peers) {
            if (peer.dead()
                    && peer.name().equals(header.source())
                    && message.body() instanceof Body.Status
                    // A second copy of its last heartbeat is not outdated.
                    && !peer.isNews(header.generation(), header.sequence() + 1)) {
                seen(now, peer.name(), HostEvidence.OLD_GENERATION, peer.generation().toString());
            }
        }
    }

    /** Tells each reason once, as long as it lasts. */
    public void settle(Moment now, Collection<Peer> peers, Timing timing) {
        for (Peer peer : peers) {
            Optional<String> words = words(now, peer, timing);
            if (words.isEmpty()) {
                said.remove(peer.name());
            } else if (!words.get().equals(said.put(peer.name(), words.get()))) {
                outbox.decide(
                        WARN,
                        peer.alive()
                                ? "Node %s does not hear this node.".formatted(peer.name())
                                : "Node %s is not heard.".formatted(peer.name()),
                        words.get());
            }
        }
    }

    private Optional<String> words(Moment now, Peer peer, Timing timing) {
        Duration patience = timing.keepalives(BEATS);
        if (rollback.suspects(now, peer, timing)) {
            return Optional.of(IGNORES);
        }
        if (peer.alive()) {
            return !rollback.undecided(peer)
                            && peer.deafFor(now, Durations.longer(patience, timing.deadtime()))
                    ? Optional.of(DEAF)
                    : Optional.empty();
        }
        if (!now.reached(peer.lastStatus().plus(patience))) {
            return Optional.empty();
        }
        return signs
                .getOrDefault(peer.name(), new EnumMap<>(HostEvidence.class))
                .entrySet()
                .stream()
                .filter(sign -> !peer.departed() || sign.getKey() == HostEvidence.OLD_GENERATION)
                .filter(sign -> counts(now, sign.getValue(), peer))
                .map(sign -> sign.getKey().words(sign.getValue().detail()))
                .findFirst();
    }

    /** What was seen before its last heartbeat tells nothing of the silence after it. */
    private static boolean counts(Moment now, Seen sign, Peer peer) {
        return !now.reached(sign.at().plus(FRESH)) && !peer.lastStatus().reached(sign.at());
    }

    /** By the name of the node, for operators. */
    public SortedMap<String, String> words() {
        SortedMap<String, String> words = new TreeMap<>();
        said.forEach((node, sentence) -> words.put(node.text(), sentence));
        return words;
    }
}
