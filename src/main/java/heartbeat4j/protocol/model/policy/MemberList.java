package heartbeat4j.protocol.model.policy;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.NodeName;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The settings that decide whose votes a group needs. Their order in ha.cf does not matter.
 *
 * @param nodes all members, witnesses included
 * @param quorum an owner needs a majority; false in a pair and with {@code quorum off}
 */
public record MemberList(SortedSet<NodeName> nodes, SortedSet<NodeName> witnesses, boolean quorum) {
  private static final Pattern FLAG = Pattern.compile("[01]");
  private static final Pattern COUNT = Pattern.compile("\\d{1,3}");

  public MemberList {
    nodes = Collections.unmodifiableSortedSet(new TreeSet<>(nodes));
    witnesses = Collections.unmodifiableSortedSet(new TreeSet<>(witnesses));
    check(!nodes.isEmpty() && nodes.containsAll(witnesses), "%s of %s", witnesses, nodes);
  }

  public static MemberList of(Policy policy) {
    return new MemberList(
        new TreeSet<>(policy.nodes()),
        new TreeSet<>(policy.quorum().witnesses()),
        policy.requiresMajority());
  }

  /** Reads the result of {@link #encode}; empty if the text is malformed. */
  public static Optional<MemberList> parse(String text) {
    List<String> words = List.of(text.split(" ", -1));
    if (words.size() < 3
        || !FLAG.matcher(words.get(0)).matches()
        || !COUNT.matcher(words.get(1)).matches()) {
      return Optional.empty();
    }
    int witnesses = Integer.parseInt(words.get(1));
    List<String> names = words.subList(2, words.size());
    if (witnesses > names.size() || !names.stream().allMatch(NodeName::isValid)) {
      return Optional.empty();
    }
    List<NodeName> nodes = names.stream().map(NodeName::of).toList();
    return Optional.of(
        new MemberList(
            new TreeSet<>(nodes),
            new TreeSet<>(nodes.subList(0, witnesses)),
            words.get(0).equals("1")));
  }

  /**
   * The form in heartbeats and on disk: 1 or 0 for quorum, the number of witnesses, the witnesses
   * and the other nodes, as in "1 1 carol alice bob".
   */
  public String encode() {
    StringBuilder text = new StringBuilder(quorum ? "1 " : "0 ").append(witnesses.size());
    for (NodeName witness : witnesses) {
      text.append(' ').append(witness.text());
    }
    for (NodeName node : nodes) {
      if (!witnesses.contains(node)) {
        text.append(' ').append(node.text());
      }
    }
    return text.toString();
  }

  /** Whether the node is a member that may run groups. */
  public boolean mayOwnGroups(NodeName node) {
    return nodes.contains(node) && !witnesses.contains(node);
  }

  /** The number of members that is more than half. */
  public int majoritySize() {
    return Quorum.majoritySize(nodes.size());
  }

  /** Whether these nodes include more than half of the members. */
  public boolean isMajority(Collection<NodeName> some) {
    return nodes.stream().filter(some::contains).count() >= majoritySize();
  }

  // Every step compares member lists, and the sets' own equals would look up each name.
  @Override
  public boolean equals(Object other) {
    return other == this
        || (other instanceof MemberList that
            && quorum == that.quorum
            && Arrays.equals(nodes.toArray(), that.nodes.toArray())
            && Arrays.equals(witnesses.toArray(), that.witnesses.toArray()));
  }

  @Override
  public int hashCode() {
    return Objects.hash(nodes, witnesses, quorum);
  }

  /** The list as directives of ha.cf, as in "node alice bob, witness carol". */
  @Override
  public String toString() {
    return "node "
        + joinNames(nonWitnessNodes())
        + (witnesses.isEmpty() ? "" : ", witness " + joinNames(witnesses))
        + (quorum || nodes.size() <= 2 ? "" : ", quorum off");
  }

  private List<NodeName> nonWitnessNodes() {
    return nodes.stream().filter(this::mayOwnGroups).toList();
  }

  private static String joinNames(Collection<NodeName> some) {
    return some.stream().map(NodeName::text).collect(Collectors.joining(" "));
  }
}
