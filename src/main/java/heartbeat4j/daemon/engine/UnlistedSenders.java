package heartbeat4j.daemon.engine;

import heartbeat4j.protocol.membership.PeerVersion;
import heartbeat4j.protocol.membership.VersionFloor;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.wire.Envelope;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;

/**
 * Answers hosts that may be removed nodes. The unicast links no longer send to such a node, so it
 * would consider this one dead and take its groups.
 *
 * <p>A source address can be forged. A host therefore gets at most one answer for each heartbeat of
 * this node, and only if it has sent a packet since the previous one. A recording can be resent
 * too, so only a node's newest heartbeat is answered, once and at one address.
 */
final class UnlistedSenders {
  /** For each kind of answer; beyond it, names are forgotten and other hosts get no answer. */
  private static final int SENDERS_MAX = 16;

  /** Shows a host without the key that this one is alive, and reveals nothing else. */
  private static final byte[] SIGN_OF_LIFE = Envelope.unverifiable();

  private static final Comparator<Message.Header> HEARTBEAT_ORDER =
      Comparator.comparing(Message.Header::generation).thenComparingLong(Message.Header::sequence);

  private record Sender(LinkName link, String address) {}

  private final SequencedMap<NodeName, Message.Header> newestHeartbeats = new LinkedHashMap<>();
  private final Map<NodeName, Sender> authenticated = new LinkedHashMap<>();
  private final Set<Sender> rejected = new LinkedHashSet<>();

  /** Set by the heartbeat of a node that cannot decrypt, and cleared by the answer. */
  private boolean needsPlainAnswer;

  /** Notes a heartbeat of a node that lists this one, but is not listed here (rule M7). */
  void onMessage(Policy policy, Message message, LinkName link, String address) {
    if (message.body() instanceof Body.Status status
        && !policy.nodes().contains(message.header().source())
        && status.members().filter(it -> !it.omitsMember(policy.self())).isPresent()
        && isNewest(message.header())) {
      NodeName node = message.header().source();
      newestHeartbeats.putLast(node, message.header());
      authenticated.put(node, new Sender(link, address));
      needsPlainAnswer |= VersionFloor.cannotDecrypt(PeerVersion.of(message, status));
      if (newestHeartbeats.size() > SENDERS_MAX) {
        authenticated.remove(newestHeartbeats.pollFirstEntry().getKey());
      }
    }
  }

  private boolean isNewest(Message.Header header) {
    Message.Header known = newestHeartbeats.get(header.source());
    return known == null || HEARTBEAT_ORDER.compare(header, known) > 0;
  }

  /** Notes a packet that has failed authentication (rule M8). */
  void onBadSignature(byte[] packet, LinkName link, String address) {
    // An answer is thus shorter than its cause, and two hosts do not answer each other forever.
    if (packet.length > SIGN_OF_LIFE.length && rejected.size() < SENDERS_MAX) {
      rejected.add(new Sender(link, address));
    }
  }

  boolean needsPlainAnswer() {
    return needsPlainAnswer;
  }

  /** Sends the pending answers; called with the datagrams of each new heartbeat. */
  void answer(List<byte[]> heartbeat, Effects effects) {
    for (Sender sender : authenticated.values()) {
      heartbeat.forEach(it -> effects.transmitToUnlisted(sender.link(), sender.address(), it));
    }
    for (Sender sender : rejected) {
      effects.transmitToUnlisted(sender.link(), sender.address(), SIGN_OF_LIFE);
    }
    authenticated.clear();
    rejected.clear();
    needsPlainAnswer = false;
  }
}
