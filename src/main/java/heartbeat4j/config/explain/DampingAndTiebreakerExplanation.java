package heartbeat4j.config.explain;

import static heartbeat4j.config.model.ConfigText.formatDuration;

import heartbeat4j.config.model.Configuration;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.FlapLimit;
import heartbeat4j.protocol.model.policy.Tiebreaker;
import java.util.ArrayList;
import java.util.List;

/** Describes flap damping, and what a tie-breaker guarantees for two nodes. */
final class DampingAndTiebreakerExplanation {
  private DampingAndTiebreakerExplanation() {}

  static List<String> of(Configuration configuration) {
    List<String> lines = new ArrayList<>();
    lines.add(describeDamping(configuration.flaps()));
    if (configuration.tiebreaker().isConfigured() && configuration.nodes().size() == 2) {
      lines.addAll(describeTiebreaker(configuration));
    }
    return lines;
  }

  private static String describeDamping(FlapLimit flaps) {
    return flaps.isOff()
        ? "flap_damping: off, groups may move any number of times"
        : "flap_damping: a group that moved %d times in %s is not moved automatically"
                .formatted(flaps.moves(), formatDuration(flaps.period().toMillis()))
            + " for a while, unless it or its node fails; manual moves do not count";
  }

  private static List<String> describeTiebreaker(Configuration configuration) {
    Tiebreaker tiebreaker = configuration.tiebreaker();
    long hold = configuration.policy().voteHoldTime().toMillis();
    long wait = configuration.policy().enforcedVoteTimeout().toMillis();
    List<String> addresses = tiebreaker.addresses().stream().map(NodeName::text).toList();
    return List.of(
        "tiebreaker %s: a silent node's groups are taken over %s after"
                .formatted(String.join(", ", addresses), formatDuration(wait))
            + " its last heartbeat, if %d of %d reply; a node that reaches"
                .formatted(tiebreaker.repliesNeeded(), addresses.size())
            + " neither its peer nor any of these for %s stops its groups"
                .formatted(formatDuration(hold)),
        "in a partition, if only one node reaches the tie-breaker, only that node runs"
            + " groups; if both do, both run all groups unless fencing or the address"
            + " conflict probe prevents it; if neither does, nothing runs; a Heartbeat"
            + " 3 node ignores the tie-breaker and does not stop");
  }
}
