package heartbeat4j.linux.database.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.Requirement;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;

/** Maps nodes to application names, and requirements to synchronous_standby_names. */
public final class ReplicaNames {
  /** No node has this application name, because it contains a space. */
  public static final String BLOCKED = "heartbeat (blocked)";

  /**
   * Matches each {@link #slotName}, in Java and in SQL. Such a name is reserved for the cluster.
   */
  public static final String SLOT_PATTERN = "heartbeat_node_[a-z0-9_]+_[0-9a-f]{8}";

  /** The server cuts an application name off after 63 bytes, and replaces unusual characters. */
  private static final Pattern PLAIN = Pattern.compile("[a-z0-9._-]{1,63}");

  private static final int PREFIX_LENGTH_MAX = 26;

  private ReplicaNames() {}

  public static String applicationName(NodeName node) {
    if (PLAIN.matcher(node.text()).matches()) {
      return node.text();
    }
    String prefix = node.text().replaceAll("[^a-z0-9._-]", "_");
    return prefix.substring(0, Math.min(prefix.length(), PREFIX_LENGTH_MAX))
        + "~"
        + UUID.nameUUIDFromBytes(node.text().getBytes(UTF_8));
  }

  /** The slot through which a node streams if PostgreSQL synchronises logical slots. */
  public static String slotName(NodeName node) {
    return slotName(applicationName(node));
  }

  /** A slot's name permits fewer characters, so a hash keeps similar names apart. */
  public static String slotName(String applicationName) {
    String plain = applicationName.replaceAll("[^a-z0-9]", "_");
    return "heartbeat_node_%s_%.8s"
        .formatted(
            plain.substring(0, Math.min(plain.length(), PREFIX_LENGTH_MAX)),
            UUID.nameUUIDFromBytes(applicationName.getBytes(UTF_8)));
  }

  public static String format(Requirement requirement) {
    return switch (requirement) {
      case Requirement.Nobody _ -> "";
      case Requirement.Blocked _ -> quote(BLOCKED);
      case Requirement.Replica(NodeName node) -> quote(applicationName(node));
      case Requirement.Foreign(String value) -> value;
    };
  }

  public static Requirement parse(String value, List<NodeName> nodes) {
    if (value.isEmpty()) {
      return Requirement.NOBODY;
    }
    if (value.equals(quote(BLOCKED))) {
      return Requirement.BLOCKED;
    }
    for (NodeName node : nodes) {
      if (value.equals(quote(applicationName(node)))) {
        return new Requirement.Replica(node);
      }
    }
    // The record may still name a node that has left the configuration.
    String name = value.replace("\"", "");
    return value.equals(quote(name)) && PLAIN.matcher(name).matches()
        ? new Requirement.Replica(new NodeName(name))
        : new Requirement.Foreign(value);
  }

  private static String quote(String name) {
    return '"' + name + '"';
  }
}
