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
