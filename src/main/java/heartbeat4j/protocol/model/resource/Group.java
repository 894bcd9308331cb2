package heartbeat4j.protocol.model.resource;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.NodeName;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A resource group: resources that run on the same node, started left to right and stopped right to
 * left.
 *
 * @param order the nodes of its haresources line, most preferred first; a single node is only a
 *     preference and excludes no other
 */
public record Group(GroupName name, List<NodeName> order, List<Resource> resources) {
  /** A manual move is cancelled if the group's disk is still held after this time. */
  public static final Duration HOLDER_WAIT = Duration.ofMinutes(1);

  public Group {
    order = List.copyOf(order);
    resources = List.copyOf(resources);
    check(!order.isEmpty(), "group %s has no node", name);
    check(!resources.isEmpty(), "group %s has no resource", name);
  }

  public Group(GroupName name, NodeName preferred, List<Resource> resources) {
    this(name, List.of(preferred), resources);
  }

  /** The node that should run it. */
  public NodeName preferredNode() {
    return order.getFirst();
  }

  /** The name in a pair's votes. Both nodes derive it even if their interface names differ. */
  public GroupName nameInPair() {
    Resource namingResource =
        resources.stream()
            .filter(it -> AddressArgument.of(it).isPresent())
            .findFirst()
            .orElse(resources.getFirst());
    return new GroupName(namingResource.key().what());
  }

  /** As a line of haresources. */
  public String toHaresourcesLine() {
    String texts = resources.stream().map(Resource::text).collect(Collectors.joining(" "));
    return preferredNode().text() + " " + texts;
  }

  /** Parses a line of haresources; empty if it is malformed. */
  public static Optional<Group> parse(GroupName name, String line) {
    List<String> words = Arrays.stream(line.strip().split("\\s+")).toList();
    boolean valid =
        words.size() > 1
            && NodeName.isValid(words.getFirst())
            && words.stream().noneMatch(word -> word.replace(":", "").isEmpty());
    return valid
        ? Optional.of(
            new Group(
                name,
                new NodeName(words.getFirst()),
                words.stream().skip(1).map(Resource::parse).toList()))
        : Optional.empty();
  }
}
