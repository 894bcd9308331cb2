package heartbeat4j.protocol.model.message;

import java.util.OptionalInt;

/**
 * What a heartbeat reports about the sender's handling of virtual IPs.
 *
 * @param lease the lifetime of its addresses in seconds; empty if they are permanent
 * @param probes the sender adds an address only when no host answers its probes, or when the
 *     previous owner's lease has certainly expired
 */
public record AddressReport(OptionalInt lease, boolean probes) {
  /** The value for a node that sends no such report. */
  public static final AddressReport NONE =
      new AddressReport(OptionalInt.empty(), /* probes= */ false);
}
