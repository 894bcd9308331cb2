package heartbeat4j.protocol.replication.register;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.Ballot;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** What each member, this one included, has recently shown of the copy on its disk. */
public final class MemberCopies {
  /** How long a member's report counts; it sends one every second. */
  public static final Duration LIFETIME = Duration.ofMillis(3500);

  private record Shown(long id, Ballot accepted, Moment at) {}

  private final SortedMap<NodeName, Shown> byMember = new TreeMap<>();

  MemberCopies() {}

  /** A copy never returns to a lower ballot, so a message that says so has been delayed. */
  void record(Moment now, NodeName member, long id, Ballot accepted) {
    Shown known = byMember.get(member);
    if (known == null || known.id() != id || !known.accepted().isHigherThan(accepted)) {
      byMember.put(member, new Shown(id, accepted, now));
    }
  }

  void retain(List<NodeName> members) {
    byMember.keySet().retainAll(members);
  }

  void expire(Moment now) {
    byMember.values().removeIf(it -> now.hasReached(it.at().plus(LIFETIME)));
  }

  /** The identifier of each member's copy. */
  SortedMap<NodeName, Long> ids() {
    return idsWhere(_ -> true);
  }

  SortedMap<NodeName, Long> idsWhere(Predicate<Ballot> accepted) {
    SortedMap<NodeName, Long> ids = new TreeMap<>();
    byMember.forEach((member, shown) -> {
      if (accepted.test(shown.accepted())) {
        ids.put(member, shown.id());
      }
    });
    return ids;
  }

  /** The members whose copy is not one of these voters, or is older than the ballot. */
  SortedSet<NodeName> findLacking(Map<NodeName, Long> voters, Ballot ballot) {
    SortedSet<NodeName> lacking = new TreeSet<>();
    byMember.forEach((member, shown) -> {
      Long voter = voters.get(member);
      if (voter == null || voter != shown.id() || ballot.isHigherThan(shown.accepted())) {
        lacking.add(member);
      }
    });
    return lacking;
  }

  boolean hasAnyHigherThan(Ballot ballot) {
    for (Shown shown : byMember.values()) {
      if (shown.accepted().isHigherThan(ballot)) {
        return true;
      }
    }
    return false;
  }
}
