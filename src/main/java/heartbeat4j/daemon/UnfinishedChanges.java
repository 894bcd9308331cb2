package heartbeat4j.daemon;

import heartbeat4j.config.KeyRotationMarker;
import heartbeat4j.config.model.AuthKeys;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.MemberList;
import heartbeat4j.protocol.model.policy.Protection;
import heartbeat4j.protocol.model.status.HelperStatus;
import heartbeat4j.protocol.model.status.StatusDocument.Helper;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds the changes on disk that all nodes must make together. If a node booted with one of them,
 * it would disagree with its peers, and no group would start. Other edits can wait.
 */
final class UnfinishedChanges {
  private UnfinishedChanges() {}

  /**
   * One status row for each unfinished change.
   *
   * @param authkeys the text from which the stored keys were read
   */
  static List<Helper> find(Configuration loaded, Configuration stored, String authkeys) {
    List<Helper> rows = new ArrayList<>();
    describeMemberChange(loaded, stored)
        .map(it ->
            Helper.failed(
                Code.MEMBERS_NOT_LOADED, "member configuration", HelperStatus.NOT_LOADED, it))
        .ifPresent(rows::add);
    findKeyChange(loaded.keys(), stored.keys(), authkeys).ifPresent(rows::add);
    return rows;
  }

  private static Optional<String> describeMemberChange(Configuration loaded, Configuration stored) {
    MemberList before = MemberList.of(loaded.policy());
    MemberList after = MemberList.of(stored.policy());
    List<NodeName> added = without(stored.nodes(), loaded.nodes());
    List<NodeName> removed = without(loaded.nodes(), stored.nodes());
    String difference = "ha.cf has \"%s\", but the daemon has \"%s\"; ".formatted(after, before);
    String remedy = "to complete the change, run ";
    if (added.size() == 1 && removed.size() == 1) {
      return Optional.of(
          difference + remedy + "ha node replace " + removed.getFirst() + " " + added.getFirst());
    }
    if (added.size() + removed.size() > 1) {
      return Optional.of(difference + "undo that, and change one member at a time");
    }
    if (!added.isEmpty()) {
      NodeName node = added.getFirst();
      String option = after.witnesses().contains(node) ? " --witness" : "";
      return Optional.of(difference + remedy + "ha node add " + node + option);
    }
    if (!removed.isEmpty()) {
      return Optional.of(difference + remedy + "ha node remove " + removed.getFirst());
    }
    if (!before.equals(after)) {
      return Optional.of(difference + remedy + "ha apply");
    }
    return Protection.of(loaded.policy()).equals(Protection.of(stored.policy()))
        ? Optional.empty()
        : Optional.of("ha.cf turns fencing or self_fence on or off; " + remedy + "ha apply");
  }

  private static List<NodeName> without(List<NodeName> nodes, List<NodeName> others) {
    return nodes.stream().filter(it -> !others.contains(it)).toList();
  }

  private static Optional<Helper> findKeyChange(AuthKeys loaded, AuthKeys stored, String text) {
    Optional<AuthKeys.Key> marked = KeyRotationMarker.findKey(text, stored);
    if (marked.isPresent() && (stored.keys().size() > 1 || !stored.equals(loaded))) {
      String reason = "key %d has not replaced the old key yet".formatted(marked.get().number());
      return Optional.of(
          Helper.failed(
              Code.KEY_ROTATION_UNFINISHED, "key rotation", HelperStatus.UNFINISHED, reason));
    }
    return stored.equals(loaded)
        ? Optional.empty()
        : Optional.of(
            Helper.failed(
                Code.KEYS_NOT_LOADED,
                "authkeys",
                HelperStatus.NOT_LOADED,
                "the file has other keys than the daemon, or signs with another"));
  }
}
