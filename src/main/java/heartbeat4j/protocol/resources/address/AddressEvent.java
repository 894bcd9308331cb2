package heartbeat4j.protocol.resources.address;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.resource.GroupName;
import java.util.List;
import java.util.Map;

/** What the kernel and the network report to {@link AddressMachine}. */
public sealed interface AddressEvent {
  /**
   * A probe has ended.
   *
   * @param at when, which after a stall is long before the event is handled
   * @param results in the order of the probe's addresses
   */
  record Probed(AddressAction.Probe probe, Moment at, List<ProbeResult> results)
      implements AddressEvent {}

  /**
   * A renewal has ended; addresses that it skipped are in neither list.
   *
   * @param refused the kernel's error by {@link Vip#id()}
   */
  record Renewed(Moment at, List<Vip> renewed, List<Vip> missing, Map<String, String> refused)
      implements AddressEvent {}

  /** These are no longer configured on that interface. */
  record Removed(List<Vip> vips, String from) implements AddressEvent {}

  /**
   * The previous daemon left these configured.
   *
   * @param expiring at least one has a lifetime
   */
  record Adopted(GroupName group, List<Vip> vips, boolean expiring) implements AddressEvent {}

  /** An rc.d/status hook for a dead node has ended. */
  record StatusHookEnded() implements AddressEvent {}
}
