package heartbeat4j.sim.trace;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.MemberList;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.sim.checks.Violation;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** One daemon generation's view of all its peers, with the conditions that several rules share. */
final class ModelView {
  private final Generation generation;
  private final Map<NodeName, ModelPeer> peers = new LinkedHashMap<>();

  /** The senders that ha.cf does not list; a former member may back this node. */
  private final Map<NodeName, ModelPeer> others = new LinkedHashMap<>();

  private Policy policy;
  private Moment now;

  ModelView(Moment now, Policy policy, Generation generation) {
    this.now = now;
    this.policy = policy;
    this.generation = generation;
    policy.peers().forEach(name -> peers.put(name, new ModelPeer(name, now, policy)));
  }

  /**
   * Not in the models: a planned restart passes on what is known about absent peers, which is the
   * same as losing all packets meanwhile.
   */
  void inherit(ModelView previous) {
    for (ModelPeer peer : previous.peers()) {
      boolean absent = peer.isOff() || peer.hasTimedOut(previous.now, previous.policy);
      if (absent && peers.replace(peer.name(), peer) != null) {
        peer.latchTimeout(previous.now, previous.policy);
        peer.inherit();
      }
    }
  }

  void setNow(Moment moment) {
    now = moment;
  }

  void setPolicy(Policy changed) {
    peers().forEach(it -> it.latchTimeout(now, policy));
    policy = changed;
  }

  Moment now() {
    return now;
  }

  Policy policy() {
    return policy;
  }

  NodeName self() {
    return policy.self();
  }

  Generation generation() {
    return generation;
  }

  Collection<ModelPeer> peers() {
    return peers.values();
  }

  Optional<ModelPeer> peer(NodeName name) {
    return Optional.ofNullable(peers.get(name));
  }

  /** The view of any node, whether or not ha.cf lists it. */
  ModelPeer sender(NodeName name) {
    ModelPeer peer = peers.get(name);
    return peer != null
        ? peer
        : others.computeIfAbsent(name, _ -> new ModelPeer(name, now, policy));
  }

  /** The guard of the model's {@code release}. */
  boolean isGone(ModelPeer peer) {
    return peer.isOff()
        || peer.hasTimedOutUnderFormerSettings()
        || (peer.hasTimedOut(now, policy) && !needsFencing(peer));
  }

  /**
   * With a fence device, silence frees nothing. A witness runs nothing; with {@code quorum off},
   * the votes of the nodes that still reach a peer protect its groups.
   */
  private boolean needsFencing(ModelPeer peer) {
    return policy.fenceDevice().isPresent()
        && !isWitness(peer)
        && (policy.requiresMajority() || peers().stream().noneMatch(other -> other.reaches(peer)));
  }

  private boolean isWitness(ModelPeer peer) {
    return policy.quorum().witnesses().contains(peer.name());
  }

  /** Rule 6: a peer that has not reported to this generation, and is not gone. */
  Optional<NodeName> unreported() {
    return unreportedPeers().map(ModelPeer::name).findFirst();
  }

  /**
   * Rule 6 for a vote. Without quorum, a peer that is still probing is protected by its own vote.
   */
  Optional<NodeName> unreportedToVoter() {
    return unreportedPeers()
        .filter(it -> policy.requiresMajority() || !it.isProbing() || !it.hasTimedOut(now, policy))
        .map(ModelPeer::name)
        .findFirst();
  }

  private Stream<ModelPeer> unreportedPeers() {
    return peers().stream().filter(it -> !it.hasReported() && !isWitness(it) && !isGone(it));
  }

  /** Rule 2: a peer that may run the group. */
  Optional<NodeName> conflictingPeer(GroupName group) {
    return occupants(group).map(ModelPeer::name).findFirst();
  }

  /** Rule 7: a peer other than the candidate that may run the group. */
  Optional<NodeName> conflictingPeerForVote(GroupName group, NodeName candidate) {
    return occupants(group).map(ModelPeer::name).filter(it -> !it.equals(candidate)).findFirst();
  }

  private Stream<ModelPeer> occupants(GroupName group) {
    return peers().stream().filter(it -> it.occupies(group) && !isGone(it));
  }

  /** Rules M1 and M5: silence clears a foreign peer only where nothing would stop it. */
  Optional<NodeName> foreignPeer() {
    MemberList own = MemberList.of(policy);
    boolean guarded = policy.fenceDevice().isPresent() || policy.quorum().selfFence();
    return peers().stream()
        .filter(it -> it.isForeign(own) && !it.isOff())
        .filter(it -> !it.hasSelfFencedUnderFormerSettings())
        .filter(it -> guarded || !it.hasTimedOut(now, policy))
        .map(ModelPeer::name)
        .findFirst();
  }

  Violation violation(String rule, String format, Object... values) {
    return new Violation("model, rule %s: %s %s".formatted(rule, self(), format.formatted(values)));
  }
}
