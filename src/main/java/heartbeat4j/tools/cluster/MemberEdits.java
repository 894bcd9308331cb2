package heartbeat4j.tools.cluster;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Directive;
import heartbeat4j.tools.agent.NodeNetwork;
import heartbeat4j.tools.agent.NodeNetwork.Address;
import heartbeat4j.tools.cluster.HaCfText.Line;
import heartbeat4j.tools.remote.NodeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Adds a member to the text of the files, or removes one. A repeated edit changes nothing. */
final class MemberEdits {
  /** The node list and the first resource of a line of haresources that continues no other. */
  private static final Pattern GROUP =
      Pattern.compile("(?m)(?<!\\\\\r?\n)^(\\h*)([^#\\s\\\\]+)(?=[\\s\\\\]+([^\\s\\\\]+))");

  private MemberEdits() {}

  /** Adds the newcomer to the ha.cf of a node, and to each unicast link that can reach it. */
  static String add(String text, NodeNetwork node, NodeNetwork newcomer, boolean witness) {
    HaCfText file = HaCfText.of(text);
    if (!file.members().contains(newcomer.name())) {
      file =
          file.insertAfter(
              file.select(it -> it.is(Directive.NODE, Directive.WITNESS)).getLast(),
              new Line((witness ? "witness " : "node ") + newcomer.name()));
    }
    Predicate<Line> reaches = it -> it.isUnicast() && newcomer.isNamedBy(it.word(2));
    for (List<Line> link : file.unicastLinks()) {
      Line last = link.getLast();
      Optional<Address> address =
          node.onDevice(last.word(1), last.is(Directive.UCAST6))
              .flatMap(it -> newcomer.inSubnetOf(it.parsed()));
      if (address.isPresent() && link.stream().noneMatch(reaches)) {
        file = file.insertAfter(last, new Line(last.link() + " " + address.get().ip()));
      }
    }
    List<String> devices = file.namesOf(DirectiveKinds.SUBNET_LINKS);
    boolean inSharedSubnet =
        node.addresses().stream()
            .filter(it -> devices.contains(ConfigText.lowerCase(it.device())))
            .anyMatch(it -> newcomer.inSubnetOf(it.parsed()).isPresent());
    return (inSharedSubnet || !file.select(reaches).isEmpty()
            ? file
            : addRoutedLink(file, node, newcomer))
        .text();
  }

  private static HaCfText addRoutedLink(HaCfText file, NodeNetwork node, NodeNetwork newcomer) {
    for (List<Line> link : file.unicastLinks()) {
      Line last = link.getLast();
      Optional<Address> address = newcomer.routedAddress(last.is(Directive.UCAST6));
      if (address.isPresent()
          && node.routedAddress(last.is(Directive.UCAST6))
              .filter(it -> it.device().equals(last.word(1)))
              .isPresent()) {
        return file.insertAfter(last, new Line(last.link() + " " + address.get().ip()));
      }
    }
    throw new NodeException(
        ("%s: no link in ha.cf reaches %s; add a ucast line for each member, and run"
                + " the command again")
            .formatted(node.name(), newcomer.name()));
  }

  /** Lists the successor after the member, also in the checks that are limited to some nodes. */
  static String listAlongside(String text, String member, String successor) {
    HaCfText file = HaCfText.of(text);
    boolean listed = file.members().contains(successor);
    List<Line> lines = new ArrayList<>();
    for (Line line : file.lines()) {
      if (line.is(Directive.NODE, Directive.WITNESS) && !listed) {
        lines.add(line.withNames(insertAfter(line.names(), member, successor)));
      } else if (line.limitedTo().contains(member) && !line.limitedTo().contains(successor)) {
        lines.add(line.withLimit(insertAfter(line.limitedTo(), member, successor)));
      } else {
        lines.add(line);
      }
    }
    return new HaCfText(lines).text();
  }

  private static List<String> insertAfter(List<String> words, String anchor, String word) {
    return words.stream()
        .flatMap(it -> it.equalsIgnoreCase(anchor) ? Stream.of(it, word) : Stream.of(it))
        .toList();
  }

  /** Gives the successor the member's place in each line of haresources. */
  static String renameOwner(String text, String member, String successor) {
    return GROUP
        .matcher(text)
        .replaceAll(line ->
            Matcher.quoteReplacement(
                Stream.of(line.group(2).split(",", -1))
                    .map(it -> it.equalsIgnoreCase(member) ? successor : it)
                    .distinct()
                    .collect(Collectors.joining(",", line.group(1), ""))));
  }

  /**
   * Removes a member from a node's ha.cf, with the links, checks and fence devices that are only
   * its own.
   *
   * @param departing has no addresses if it is unreachable
   * @param remaining all other members
   */
  static String remove(
      String text, NodeNetwork node, NodeNetwork departing, List<NodeNetwork> remaining) {
    String name = departing.name();
    HaCfText file = HaCfText.of(text);
    for (List<Line> link : file.unicastLinks()) {
      List<Line> unknown =
          link.stream()
              .filter(line -> remaining.stream().noneMatch(it -> it.isNamedBy(line.word(2))))
              .toList();
      // If the link lists every other peer, the one address left over is that of the dead
      // node.
      boolean leftOver =
          departing.addresses().isEmpty()
              && file.members().contains(name)
              && unknown.size() == 1
              && remaining.stream().allMatch(it -> it.equals(node) || isDestination(it, link));
      HaCfText shorter =
          file.without(it -> unknown.contains(it) && (leftOver || departing.isNamedBy(it.word(2))));
      // Even a single node needs one link.
      file = remaining.size() == 1 && shorter.unicastLinks().isEmpty() ? file : shorter;
    }
    return new HaCfText(
            file.lines().stream().flatMap(it -> withoutName(it, name).stream()).toList())
        .text();
  }

  private static boolean isDestination(NodeNetwork node, List<Line> link) {
    return link.stream().anyMatch(it -> node.isNamedBy(it.word(2)));
  }

  /** Empty if the line concerns no other node. */
  static Optional<Line> withoutName(Line line, String name) {
    Predicate<String> other = it -> !it.equalsIgnoreCase(name);
    if (line.is(Directive.NODE, Directive.WITNESS)) {
      List<String> names = line.names().stream().filter(other).toList();
      return names.isEmpty() ? Optional.empty() : Optional.of(line.withNames(names));
    }
    if (line.limitedTo().contains(name)) {
      List<String> nodes = line.limitedTo().stream().filter(other).toList();
      return nodes.isEmpty() ? Optional.empty() : Optional.of(line.withLimit(nodes));
    }
    String host = line.word(line.word(1).startsWith("timeout=") ? 2 : 1);
    return Optional.of(line)
        .filter(it -> !it.is(DirectiveKinds.FENCE_DEVICES_WITH_NODE) || other.test(host));
  }

  /**
   * Removes a node from haresources.
   *
   * @param heir gives the node for a group that preferred the departing one, if one is known
   * @param fallback gets a group that has no heir and lists no other node
   * @param allowsLists false for a pair, whose lines name one node
   */
  static String reassign(
      String text,
      String departing,
      Function<String, Optional<String>> heir,
      String fallback,
      boolean allowsLists) {
    return GROUP
        .matcher(text)
        .replaceAll(line -> {
          List<String> order = new ArrayList<>(List.of(line.group(2).split(",", -1)));
          if (order.getFirst().equalsIgnoreCase(departing)) {
            heir.apply(line.group(3))
                .ifPresent(owner -> {
                  order.removeIf(owner::equalsIgnoreCase);
                  order.addFirst(owner);
                });
          }
          order.removeIf(departing::equalsIgnoreCase);
          String nodes =
              order.isEmpty() ? fallback : allowsLists ? String.join(",", order) : order.getFirst();
          return Matcher.quoteReplacement(line.group(1) + nodes);
        });
  }
}
