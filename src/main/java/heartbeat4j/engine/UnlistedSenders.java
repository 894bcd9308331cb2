package heartbeat4j.engine;

import heartbeat4j.core.LinkName;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.message.Message;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.wire.Envelope;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Answers hosts that may be removed nodes. The unicast links no longer send to such a node, so it
 * would consider this one dead and take its groups.
 *
 * <p>A source address can be forged. A host therefore gets at most one answer for each heartbeat of
 * this node, and only if it has sent a packet since the previous one.
 */
final class UnlistedSenders {
    /** For each kind of answer; further hosts get none until the next heartbeat. */
    private static final int SENDERS_MAX = 16;

    /** Shows a host without the key that this one is alive, and reveals nothing else. */
    private static final byte[] SIGN_OF_LIFE = Envelope.unverifiable();

    private record Sender(LinkName link, String address) {}

    private final Set<Sender> authenticated = new LinkedHashSet<>();
    private final Set<Sender> rejected = new LinkedHashSet<>();

    /** Notes a heartbeat of a node that lists this one, but is not listed here (rule M7). */
    void onMessage(Policy policy, Message message, LinkName link, String address) {
        if (message.body() instanceof Body.Status status
                && !policy.nodes().contains(message.header().source())
                && status.members().filter(it -> !it.omitsMember(policy.self())).isPresent()) {
            addIfRoom(authenticated, new Sender(link, address));
        }
    }

    /** Notes a packet that has failed authentication (rule M8). */
    void onBadSignature(byte[] packet, LinkName link, String address) {
        // An answer is thus shorter than its cause, and two hosts do not answer each other forever.
        if (packet.length > SIGN_OF_LIFE.length) {
            addIfRoom(rejected, new Sender(link, address));
        }
    }

    private static void addIfRoom(Set<Sender> senders, Sender sender) {
        if (senders.size() < SENDERS_MAX) {
            senders.add(sender);
        }
    }

    /** Sends the pending answers; called with the datagrams of each new heartbeat. */
    void answer(List<byte[]> heartbeat, Effects effects) {
        for (Sender sender : authenticated) {
            heartbeat.forEach(
                    it -> effects.transmitToUnlisted(sender.link(), sender.address(), it));
        }
        for (Sender sender : rejected) {
            effects.transmitToUnlisted(sender.link(), sender.address(), SIGN_OF_LIFE);
        }
        authenticated.clear();
        rejected.clear();
    }
}
