package heartbeat4j.protocol.replication.model;

import heartbeat4j.protocol.model.NodeName;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The copies of the record that count towards a majority, each as a member and the identifier of
 * its {@link StoredCopy}. A member that has lost its copy gets another identifier, so it counts
 * again only after a change of the voters, like a new member.
 *
 * @param former during a change, the previous voters, of which a majority is needed too; otherwise
 *     empty
 */
public record Voters(SortedMap<NodeName, Long> current, SortedMap<NodeName, Long> former) {
  public Voters {
    current = Collections.unmodifiableSortedMap(new TreeMap<>(current));
    former = Collections.unmodifiableSortedMap(new TreeMap<>(former));
  }

  public static Voters of(Map<NodeName, Long> copies) {
    return new Voters(new TreeMap<>(copies), new TreeMap<>());
  }

  public boolean isChanging() {
    return !former.isEmpty();
  }

  /** Whether these copies are a majority of the current voters, and of any former ones. */
  public boolean isMajority(Map<NodeName, Long> copies) {
    return isMajorityOf(current, copies) && (!isChanging() || isMajorityOf(former, copies));
  }

  private static boolean isMajorityOf(Map<NodeName, Long> voters, Map<NodeName, Long> copies) {
    long count = copies.entrySet().stream().filter(voters.entrySet()::contains).count();
    return 2 * count > voters.size();
  }
}
