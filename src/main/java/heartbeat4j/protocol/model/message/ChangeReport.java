package heartbeat4j.protocol.model.message;

import heartbeat4j.protocol.model.NodeName;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What a heartbeat reports about the changes that {@code ha apply} has made. A node that neither
 * has one nor has missed one sends no report, and neither do earlier releases.
 *
 * @param id the last change that the sender has
 * @param summary sent unless every member is known to have the same change
 * @param outdated present if the sender knows that it has missed a change
 */
public record ChangeReport(
    String id, Optional<ChangeSummary> summary, Optional<Outdated> outdated) {
  /**
   * The state of an outdated sender.
   *
   * @param newer a node that has the missed change
   * @param runnable checksums of the groups and whole resource sets that the sender may still run,
   *     or only {@link ChangeSummary#MANY}; the receiver may have groups that the sender does not
   *     know
   */
  public record Outdated(NodeName newer, SortedSet<String> runnable) {
    public Outdated {
      runnable = Collections.unmodifiableSortedSet(new TreeSet<>(runnable));
    }
  }
}
