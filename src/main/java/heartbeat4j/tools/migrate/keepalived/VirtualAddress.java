package heartbeat4j.tools.migrate.keepalived;

import heartbeat4j.config.diagnostics.SourcePosition;
import heartbeat4j.tools.migrate.syntax.IpAddress;
import java.util.Optional;

/**
 * A virtual IP of a VRRP instance.
 *
 * @param place its position in the input
 * @param device the interface to which it is added
 * @param explicitDevice whether the line names the interface explicitly
 * @param label name of the alias, as {@code eth0:1}; may be absent
 * @param broadcast may be absent
 * @param tracked whether the instance fails with the interface
 */
public record VirtualAddress(
    SourcePosition place,
    IpAddress address,
    int prefix,
    String device,
    boolean explicitDevice,
    Optional<String> label,
    Optional<String> broadcast,
    boolean tracked) {
  /** The kernel's limit for an interface name or label. */
  static final int NAME_BYTES_MAX = 15;

  /** Whether both have the same options; the instances' interface names may differ by host. */
  public boolean hasSameOptions(VirtualAddress other) {
    boolean sameDevice = device.equals(other.device) || (!explicitDevice && !other.explicitDevice);
    return sameDevice
        && prefix == other.prefix
        && label.equals(other.label)
        && broadcast.equals(other.broadcast);
  }

  /** The resource in haresources syntax. */
  public String toResourceText() {
    if (!address.v4()) {
      return "IPv6addr::" + address.text() + "/" + prefix + "/" + device;
    }
    String deviceOrLabel = label.orElse(device);
    String end = broadcast.map(b -> "/" + b).orElse("");
    return address.text() + "/" + prefix + "/" + deviceOrLabel + end;
  }
}
