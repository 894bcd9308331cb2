package heartbeat4j.tools.migrate.keepalived;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.tools.migrate.syntax.IpAddress;
import heartbeat4j.tools.migrate.syntax.Remarks;
import heartbeat4j.tools.migrate.syntax.Statement;
import heartbeat4j.tools.migrate.syntax.StatementValues;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Translates a line of virtual_routes or virtual_rules into the syntax of the ip command. */
final class VirtualRouteReader {
  private static final String ALL_V6 = "0:0:0:0:0:0:0:0/0";
  private static final String TYPES =
      "local|broadcast|multicast|anycast|blackhole|unreachable|prohibit|throw";

  /** The options of a route that take a value. */
  private static final String ROUTE_OPTIONS =
      "via|dev|src|from|table|metric|priority|preference|scope|tos|dsfield|realms"
          + "|mtu|advmss|rtt|rttvar|rto_min|reordering|window|cwnd|initcwnd|initrwnd"
          + "|ssthresh|hoplimit|features|quickack|congctl|pref|fastopen_no_cookie";

  /** Words of a route that keepalived knows, but IProute does not. */
  private static final String UNSUPPORTED = "as|encap|expires|ttl-propagate|vrf|nat|xresolve";

  /** The options of a rule that take a value, other than its priority. */
  private static final String RULE_OPTIONS =
      "from|to|tos|dsfield|fwmark|table|lookup|realms|goto|dev|iif|oif|uidrange|ipproto"
          + "|sport|dport|suppress_prefixlength|suppress_ifgroup|type";

  private final Statement line;
  private final StatementValues values;
  private final Remarks remarks;
  private final Deque<String> words = new ArrayDeque<>();

  /** Each option, with its value if it has one. */
  private final List<List<String>> options = new ArrayList<>();

  private final boolean tracked;
  private final boolean v6;

  /** The first reason why the line cannot be imported. */
  private Optional<String> obstacle = Optional.empty();

  /** Why keepalived ignores the line. */
  private Optional<String> defect = Optional.empty();

  private VirtualRouteReader(Statement line, StatementValues values, Remarks remarks) {
    this.line = line;
    this.values = values;
    this.remarks = remarks;
    line.consumeAllWords().forEach(word -> words.add(word.text()));
    tracked = !words.contains("no_track");
    v6 = words.stream().anyMatch(word -> word.matches("inet6|default6|.*:.*:.*"));
    words.removeIf(word -> word.matches("no_track|inet6?"));
  }

  static Optional<VirtualRoute> readRoute(Statement line, StatementValues values, Remarks remarks) {
    return new VirtualRouteReader(line, values, remarks).route();
  }

  static Optional<VirtualRoute> readRule(
      Statement line, GlobalDefs globals, StatementValues values, Remarks remarks) {
    return new VirtualRouteReader(line, values, remarks).rule(globals);
  }

  /** keepalived accepts the destination anywhere in the line; IProute needs it first. */
  private Optional<VirtualRoute> route() {
    List<String> head = new ArrayList<>(words.remove("append") ? List.of("append") : List.of());
    List<String> destinations = new ArrayList<>();
    boolean hasType = false;
    while (isImportable() && !words.isEmpty() && !words.element().equals("nexthop")) {
      String word = words.remove();
      if (word.matches(TYPES)) {
        head.add(word);
        hasType = true;
      } else if (word.matches("default6?|any|all")) {
        destinations.add(v6 ? ALL_V6 : "default");
      } else if (addressOf(word).isPresent()) {
        destinations.add(readDestination(word));
      } else {
        readRouteOption(word);
      }
    }
    // keepalived does not track the interfaces of next hops.
    List<String> devices = tracked ? valuesOf("dev") : List.of();
    readNextHops();
    chooseDestination(destinations).ifPresent(head::add);
    if (!hasType && valuesOf("via").isEmpty() && valuesOf("dev").isEmpty()) {
      refuse("a route needs a gateway or an interface");
    }
    return result(head, !devices.isEmpty(), devices);
  }

  private String readDestination(String word) {
    IpAddress address = addressOf(word).orElseThrow();
    String[] parts = word.split("/", 2);
    int max = address.v4() ? 32 : 128;
    return Stream.of(parts)
        .skip(1)
        .flatMap(it -> values.parseNumber(line, it, 0, max, "the prefix length is " + max).stream())
        .map(length -> address.text() + "/" + length)
        .findFirst()
        .orElse(address.text());
  }

  private void readRouteOption(String word) {
    switch (word) {
      case "to", "add", "prepend", "unicast" -> {}
      case "gw" -> replaceOption("via");
      case "oif" -> replaceOption("dev");
      case "onlink" -> options.add(List.of(word));
      case "protocol" -> skipProtocol();
      case "or" -> refuse("\"or\" is not supported; use nexthop via ADDRESS for each gateway");
      case String _ when word.matches(ROUTE_OPTIONS) -> replaceOption(word);
      case String _ when word.matches(UNSUPPORTED) -> refuseWord(word);
      default ->
          defect =
              Optional.of(
                  ConfigText.quoted(word) + " is neither a destination nor an option of a route");
    }
  }

  private void readNextHops() {
    while (isImportable() && !words.isEmpty()) {
      String word = words.remove();
      switch (word) {
        case "nexthop", "onlink" -> options.add(List.of(word));
        case "via", "dev", "weight", "realms" -> copyOption(word);
        default -> refuse(ConfigText.quoted(word) + " is not supported after nexthop");
      }
    }
  }

  /** keepalived only logs a route that the kernel rejects; here it would fail the start. */
  private Optional<String> chooseDestination(List<String> destinations) {
    if (destinations.isEmpty()) {
      refuse("a route needs exactly one destination");
      return Optional.empty();
    }
    if (v6 && !destinations.stream().allMatch(it -> it.contains(":"))) {
      refuse("an IPv4 route with an IPv6 address is not supported");
    } else if (hasHostBits(destinations.getLast())) {
      refuse("the kernel rejects a destination that is not the address of its network");
    }
    if (destinations.size() > 1) {
      reportRepeated("destination");
    }
    return Optional.of(destinations.getLast());
  }

  /** The kernel clears those of an IPv6 destination itself. */
  private static boolean hasHostBits(String destination) {
    String[] parts = destination.split("[./]");
    if (parts.length != 5) {
      return false;
    }
    long bits =
        Stream.of(parts).limit(4).mapToLong(Long::parseLong).reduce(0, (a, b) -> a << 8 | b);
    return Long.numberOfTrailingZeros(bits) < 32 - Integer.parseInt(parts[4]);
  }

  private Optional<VirtualRoute> rule(GlobalDefs globals) {
    while (!words.isEmpty()) {
      String word = words.remove();
      switch (word) {
        case "priority", "preference", "pref", "order" -> replaceOption("priority");
        case "not", "l3mdev", "nop", "blackhole", "unreachable", "prohibit" ->
            options.add(List.of(word));
        case "protocol" -> skipProtocol();
        case String _ when word.matches(RULE_OPTIONS) -> replaceOption(word);
        default -> refuseWord(word);
      }
    }
    if (valuesOf("priority").isEmpty()) {
      options.add(List.of("priority", Integer.toString(globals.nextRulePriority--)));
    }
    // IProute derives the address family from the addresses.
    boolean needsAddress = v6 && options.stream().noneMatch(it -> it.getLast().contains(":"));
    return result(
        needsAddress ? List.of("rule", "from", ALL_V6) : List.of("rule"), tracked, List.of());
  }

  private List<String> valuesOf(String name) {
    return options.stream().filter(it -> it.getFirst().equals(name)).map(List::getLast).toList();
  }

  private void replaceOption(String name) {
    if (options.removeIf(option -> option.getFirst().equals(name))) {
      reportRepeated(name);
    }
    copyOption(name);
  }

  private void reportRepeated(String name) {
    remarks.reportTolerated(
        line.place(), "%s: only the last %s counts, as in keepalived", line.printable(), name);
  }

  private void copyOption(String name) {
    List<String> option = new ArrayList<>(List.of(name));
    if ("lock".equals(words.peek())) {
      option.add(words.remove());
    }
    if (words.isEmpty()) {
      refuse(name + " needs a value");
    } else if (!isValid(name, words.element())) {
      defect =
          Optional.of(
              "%s is not valid after %s".formatted(ConfigText.quoted(words.remove()), name));
    } else {
      option.add(expand(words.remove()));
      options.add(option);
    }
  }

  private static boolean isValid(String option, String value) {
    return switch (option) {
      case "via", "src" -> IpAddress.parse(value).isPresent();
      case "metric", "priority", "preference", "weight" ->
          value.matches("\\+?(\\d+|0x\\p{XDigit}+)");
      default -> true;
    };
  }

  private void skipProtocol() {
    words.poll();
    remarks.reportDifferent(
        line.place(),
        "%s: the protocol is now 194, by which IProute recognises its"
            + " entries; adjust any routing daemon that filters on it",
        ConfigText.printable(line.textWithoutBlock()));
  }

  /** Writes an IPv6 address in full, because "::" separates the arguments of a resource. */
  private String expand(String word) {
    String length = word.substring(ConfigText.beforeAnyOf("/", word).length());
    String text = addressOf(word).map(address -> address.text() + length).orElse(word);
    if (!text.matches("[\\w./@-]+(:[\\w./@-]+)*")) {
      refuseWord(word);
    }
    return text;
  }

  private static Optional<IpAddress> addressOf(String prefix) {
    return IpAddress.parse(ConfigText.beforeAnyOf("/", prefix));
  }

  private void refuseWord(String word) {
    refuse(ConfigText.quoted(word) + " is not supported; add this entry with a resource script");
  }

  private void refuse(String reason) {
    obstacle = obstacle.or(() -> Optional.of(reason));
  }

  private boolean isImportable() {
    return obstacle.isEmpty() && defect.isEmpty();
  }

  private Optional<VirtualRoute> result(List<String> head, boolean restored, List<String> devices) {
    if (defect.isPresent()) {
      remarks.reportIgnored(line, defect.get());
      return Optional.empty();
    }
    if (obstacle.isPresent()) {
      remarks.reportOmitted(
          line.place(), "%s: %s", ConfigText.printable(line.textWithoutBlock()), obstacle.get());
      return Optional.empty();
    }
    List<String> arguments =
        Stream.concat(head.stream(), options.stream().flatMap(List::stream)).toList();
    return Optional.of(new VirtualRoute(line.place(), arguments, restored, devices));
  }
}
