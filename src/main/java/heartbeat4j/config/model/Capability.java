package heartbeat4j.config.model;

import heartbeat4j.protocol.model.resource.AddressArgument;
import heartbeat4j.protocol.model.resource.Resource;
import java.util.List;

/** A Linux capability that resources need; containers and hardened units often lack them. */
public enum Capability {
  NET_ADMIN(12, "change addresses, routes or firewall rules"),
  NET_RAW(13, "announce addresses, so clients keep sending to the previous owner"),
  SYS_ADMIN(21, "mount file systems or activate volumes");

  private final int bit;
  private final String purpose;

  Capability(int bit, String purpose) {
    this.bit = bit;
    this.purpose = purpose;
  }

  /** Whether a capability set, as in /proc/PID/status, has it. */
  public boolean isIn(long set) {
    return (set >>> bit & 1) != 0;
  }

  /** Empty if the resource's name does not imply a capability. */
  public static List<Capability> neededBy(Resource resource) {
    if (AddressArgument.of(resource).isPresent()) {
      return List.of(NET_ADMIN, NET_RAW);
    }
    List<String> arguments = resource.arguments();
    boolean agent = resource.script().equals("OCF") && arguments.size() >= 2;
    return switch (agent ? arguments.get(arguments.size() - 2) : resource.script()) {
      case "IPaddr", "IPaddr2", "IPv6addr" -> List.of(NET_ADMIN, NET_RAW);
      case "director", "ldirectord", "IPsrcaddr", "Route", "portblock" -> List.of(NET_ADMIN);
      case "Filesystem", "LVM", "LVM-activate", "Raid1" -> List.of(SYS_ADMIN);
      default -> List.of();
    };
  }

  /** The message for a missing capability, with cause and fix. */
  public String missingMessage() {
    return ("without the capability CAP_%s this node cannot %s;"
            + " grant it to the container or service")
        .formatted(name(), purpose);
  }
}
