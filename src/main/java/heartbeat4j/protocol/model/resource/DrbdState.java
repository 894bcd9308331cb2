package heartbeat4j.protocol.model.resource;

import java.util.List;
import java.util.stream.Stream;

/**
 * A DRBD resource as this host's kernel sees it, in DRBD's words. Nodes that have no disk by design
 * are left out.
 *
 * @param groups those that need it
 * @param role Primary, Secondary or {@link #DOWN}
 * @param disks the local state of each volume
 * @param peerDisks the state of each volume on each peer
 * @param reachesPrimary it is connected to a Primary
 */
public record DrbdState(
    String name,
    List<GroupName> groups,
    String role,
    List<String> disks,
    List<String> peerDisks,
    boolean reachesPrimary) {
  public static final String SCRIPT = "drbddisk";
  public static final String DOWN = "down";
  private static final String UP_TO_DATE = "UpToDate";

  public DrbdState {
    groups = List.copyOf(groups);
    disks = List.copyOf(disks);
    peerDisks = List.copyOf(peerDisks);
  }

  public boolean isDown() {
    return role.equals(DOWN);
  }

  public boolean isRedundant() {
    return !peerDisks.isEmpty()
        && Stream.concat(disks.stream(), peerDisks.stream()).allMatch(UP_TO_DATE::equals);
  }

  /** Whether DRBD does not know of any write that this disk lacks. */
  public boolean mayBeCurrent() {
    return disks.stream().allMatch(it -> it.equals(UP_TO_DATE) || it.equals("Consistent"));
  }

  /** Whether another node may write without DRBD noticing that this disk falls behind. */
  public boolean mayMissWrites() {
    return !role.equals("Primary")
        && !reachesPrimary
        && mayBeCurrent()
        && peerDisks.stream().allMatch("DUnknown"::equals);
  }

  /** Whether the other disks are known, and none of them is up to date. */
  public boolean hasOnlyCopy() {
    return !peerDisks.isEmpty()
        && !peerDisks.contains(UP_TO_DATE)
        && !peerDisks.contains("DUnknown");
  }

  /** For example "Secondary, Outdated/DUnknown". */
  public String describe() {
    return isDown() ? DOWN : "%s, %s/%s".formatted(role, join(disks), join(peerDisks));
  }

  private static String join(List<String> states) {
    return states.isEmpty() ? "none" : String.join("+", states.stream().distinct().toList());
  }
}
