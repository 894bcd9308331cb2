package heartbeat4j.protocol.membership;

import static heartbeat4j.protocol.model.Notice.Level.ERROR;
import static heartbeat4j.protocol.model.Notice.Level.INFO;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.step.Outbox;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The member list, which {@code hb_addnode} and {@code hb_delnode} change at run time; a restart
 * resets it to ha.cf. An added node owns no resources, and the ownership protocol ignores it.
 */
public final class Roster {
  /** As in Heartbeat; further nodes are refused. */
  private static final int NODES_MAX = 100;

  private static final int DEFAULT_WEIGHT = 100;
  private static final List<String> TYPES = List.of("addnode", "delnode", "setweight", "setsite");

  private final Membership membership;
  private final NodeName self;
  private final Outbox outbox;
  private final List<NodeName> nodes;
  private final TreeSet<NodeName> deleted = new TreeSet<>();
  private final Map<NodeName, Integer> weights = new TreeMap<>();
  private final Map<NodeName, String> sites = new TreeMap<>();

  public Roster(Policy policy, Membership membership, Outbox outbox) {
    this.membership = membership;
    this.self = policy.self();
    this.nodes = new ArrayList<>(policy.nodes());
    this.outbox = outbox;
  }

  /** Messages of these types change the roster, whoever sends them. */
  public static boolean isRosterChange(String type) {
    return TYPES.contains(type);
  }

  /** The answer to {@code reqnodes}. */
  public Body.ReplyNodes nodeListReply() {
    return new Body.ReplyNodes(
        nodes.stream().map(NodeName::text).toList(), deleted.stream().map(NodeName::text).toList());
  }

  public int weight(NodeName node) {
    return weights.getOrDefault(node, DEFAULT_WEIGHT);
  }

  public String site(NodeName node) {
    return sites.getOrDefault(node, "");
  }

  public void applyChange(Moment now, String type, List<Message.Text> texts) {
    switch (type) {
      case "addnode" -> add(now, parseNodeList(type, texts));
      case "delnode" -> delete(parseNodeList(type, texts));
      case "setweight" ->
          findMember(texts)
              .ifPresent(
                  node -> setWeight(node, Message.findFieldValue(texts, "weight").orElse("")));
      case "setsite" ->
          findMember(texts)
              .ifPresent(node -> sites.put(node, Message.findFieldValue(texts, "site").orElse("")));
      default -> throw new IllegalArgumentException(type);
    }
  }

  private List<NodeName> parseNodeList(String type, List<Message.Text> texts) {
    List<NodeName> names = new ArrayList<>();
    for (String word : Message.findFieldValue(texts, "nodelist").orElse("").split("[ \t]+")) {
      if (NodeName.isValid(word)) {
        names.add(NodeName.of(word));
      } else if (!word.isEmpty()) {
        outbox.log(ERROR, "%s: \"%s\" is not a valid node name".formatted(type, word));
      }
    }
    if (names.isEmpty()) {
      outbox.log(ERROR, type + ": node not found in msg");
    }
    return names;
  }

  private void add(Moment now, List<NodeName> names) {
    for (NodeName name : names) {
      outbox.log(INFO, "hb_add_one_node: Adding new node[%s] to configuration.".formatted(name));
      if (nodes.contains(name) || nodes.size() == NODES_MAX) {
        String reason = nodes.contains(name) ? "already exists" : "exceeds the node limit";
        outbox.log(ERROR, "hb_add_one_node: node(%s) %s".formatted(name, reason));
        outbox.log(ERROR, "Add node %s failed".formatted(name));
      } else {
        nodes.add(name);
        deleted.remove(name);
        membership.addPeer(now, name);
        outbox.logDecision(
            INFO,
            "node %s is a member that owns no resources".formatted(name),
            "it was added at run time; only the nodes in ha.cf run resources");
      }
    }
  }

  private void delete(List<NodeName> names) {
    for (NodeName name : names) {
      if (name.equals(self) || membership.isAlive(name)) {
        outbox.log(WARN, "deletion failed: node %s is not dead".formatted(name));
        return;
      }
    }
    for (NodeName other : nodes) {
      if (!other.equals(self) && !names.contains(other) && !membership.isAlive(other)) {
        outbox.log(
            ERROR,
            "deletion failed. We don't have all required nodes alive (%s is dead)"
                .formatted(other));
        return;
      }
    }
    names.forEach(this::delete);
  }

  private void delete(NodeName name) {
    outbox.log(INFO, "Removing node [%s] from configuration.".formatted(name));
    if (nodes.remove(name)) {
      deleted.add(name);
      membership.removeOrIgnorePeer(name);
    } else {
      outbox.log(ERROR, "hb_remove_one_node: node %s not found in config".formatted(name));
    }
  }

  private Optional<NodeName> findMember(List<Message.Text> texts) {
    String word = Message.findFieldValue(texts, "node").orElse("");
    Optional<NodeName> node =
        Optional.of(word).filter(NodeName::isValid).map(NodeName::of).filter(nodes::contains);
    if (node.isEmpty()) {
      outbox.log(ERROR, "there is no node \"%s\" in the cluster".formatted(word));
    }
    return node;
  }

  private void setWeight(NodeName node, String word) {
    if (word.matches("\\d{1,9}")) {
      weights.put(node, Integer.parseInt(word));
    } else {
      outbox.log(ERROR, "weight \"%s\" of node %s is not a number".formatted(word, node));
    }
  }
}
