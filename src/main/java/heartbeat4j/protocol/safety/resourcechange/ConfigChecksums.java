package heartbeat4j.protocol.safety.resourcechange;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.ConfigDigest;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.policy.Quorum;
import heartbeat4j.protocol.model.policy.Timing;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Checksums of the settings that must match on all nodes. Comments, line order, the spelling of an
 * address and node-local settings do not affect them.
 */
public final class ConfigChecksums {
  /** Base64 characters per checksum: enough for a few thousand resources. */
  private static final int LENGTH = 6;

  /** The modes by checksum; precomputed, because every step needs them. */
  private static final Map<String, GroupMoves> MOVES = new LinkedHashMap<>();

  static {
    for (GroupMoves each : GroupMoves.values()) {
      MOVES.put(checksum(each.name()), each);
    }
  }

  private ConfigChecksums() {}

  static SortedMap<String, String> of(Policy policy) {
    SortedMap<String, String> checksums = new TreeMap<>();
    checksums.put(ConfigDigest.GROUPS, checksum(new TreeSet<>(lineChecksums(policy)).toString()));
    Timing timing = policy.timing();
    checksums.put(
        "times",
        checksum("%s %s %s".formatted(timing.keepalive(), timing.deadtime(), timing.initdead())));
    // With more than two nodes, their order determines the successor.
    List<NodeName> nodes =
        policy.nodes().size() > 2 ? policy.nodes() : policy.nodes().stream().sorted().toList();
    checksums.put("nodes", checksum(nodes.toString()));
    checksums.put("auto_failback", checksum(policy.failback().name()));
    if (policy.nodes().size() > 2) {
      checksums.put("quorum", checksum(canonicalText(policy.quorum())));
    } else {
      checksums.put("tiebreaker", checksum(policy.tiebreaker().toString()));
    }
    if (policy.moves() != GroupMoves.AS_HEARTBEAT) {
      checksums.put(ConfigDigest.MOVES, checksum(policy.moves().advertisedMode().name()));
    }
    if (policy.nodes().size() > 2 && keepsGroupsColocated(policy)) {
      // Nodes spread groups only while all checksums match, and 4.5.0 sends this one too.
      checksums.put("colocation", checksum(policy.moves().name()));
    }
    return checksums;
  }

  /** Whether only one of the nodes is configured as a pair, whose lines have other checksums. */
  public static boolean differInClusterSize(ConfigDigest one, ConfigDigest other) {
    return one.sums().containsKey("quorum") != other.sums().containsKey("quorum");
  }

  /** The mode of moving groups that the checksums advertise. */
  static GroupMoves groupMovesIn(ConfigDigest files) {
    return MOVES.getOrDefault(files.sums().get(ConfigDigest.MOVES), GroupMoves.AS_HEARTBEAT);
  }

  /** A peer that runs 4.5.0 hashes exactly this text. */
  private static String canonicalText(Quorum quorum) {
    return "Quorum[required=%s, witnesses=%s]".formatted(quorum.required(), quorum.witnesses())
        + (quorum.selfFence() ? " self_fence" : "");
  }

  private static boolean keepsGroupsColocated(Policy policy) {
    List<String> keys =
        policy.groups().stream()
            .flatMap(line -> ResourceIdentity.colocationKeys(line).stream())
            .toList();
    boolean shared = new TreeSet<>(keys).size() < keys.size();
    return policy.moves() == GroupMoves.LINKED || (policy.moves() == GroupMoves.ALONE && shared);
  }

  private static List<String> lineChecksums(Policy policy) {
    return policy.groups().stream().map(group -> lineChecksum(policy, group)).toList();
  }

  /** With more than two nodes, votes name a group as written, so its spelling counts. */
  static String lineChecksum(Policy policy, Group group) {
    String nodes = group.order().stream().map(NodeName::text).collect(Collectors.joining(","));
    String name = policy.nodes().size() > 2 ? group.name().text() : "";
    return checksum(
        nodes + " " + name + " " + group.resources().stream().map(Resource::key).toList());
  }

  /** Of the name by which votes refer to the group when it moves alone. */
  static String nameChecksum(Policy policy, Group group) {
    return checksum((policy.nodes().size() > 2 ? group.name() : group.nameInPair()).text());
  }

  public static String checksum(String text) {
    byte[] bytes = new byte[2 * text.length()];
    for (int i = 0; i < text.length(); i++) {
      bytes[2 * i] = (byte) (text.charAt(i) >> Byte.SIZE);
      bytes[2 * i + 1] = (byte) text.charAt(i);
    }
    try {
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(bytes);
      return Base64.getUrlEncoder().encodeToString(digest).substring(0, LENGTH);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("the JVM lacks SHA-256", e);
    }
  }
}
