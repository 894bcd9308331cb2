package heartbeat4j.tools.agent;

import java.util.List;
import java.util.Map;

/**
 * What a node remembers of the last cluster-wide change in which it took part.
 *
 * @param files this node's files after the change
 * @param previous this node's files before the change; empty if they are unknown
 * @param replaced checksums of this node's three files before this and earlier changes
 */
public record AppliedFiles(
    Change change,
    Map<String, NodeFile> files,
    Map<String, NodeFile> previous,
    List<Integer> replaced) {
  /**
   * The part that is the same on all nodes. Changes are ordered by their identifiers, because the
   * clocks of the nodes may differ.
   *
   * @param earlier the identifiers of the changes that this one supersedes, newest first
   * @param node where the command ran
   * @param time only for display
   * @param recipients the nodes that remember this change unless they have missed it
   */
  public record Change(
      String id,
      List<String> earlier,
      String node,
      String time,
      boolean undo,
      List<String> recipients) {
    @Override
    public String toString() {
      return "the change made on %s at %s".formatted(node, time);
    }
  }
}
