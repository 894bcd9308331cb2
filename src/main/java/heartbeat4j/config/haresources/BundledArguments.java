package heartbeat4j.config.haresources;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.protocol.model.resource.Resource;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the arguments with which a bundled script would fail to start on every node. */
final class BundledArguments {
  /** The words of the command "route", each with what "ip route" needs instead. */
  private static final Map<String, String> ROUTE_WORDS =
      Map.of(
          "gw", "write \"via\" instead",
          "netmask", "write the prefix as in 192.0.2.0/24",
          "-net", "remove it",
          "-host", "remove it",
          "add", "remove it",
          "proto", "remove it and its value",
          "protocol", "remove it and its value");

  /** The next word is a name, which may be any word. */
  private static final List<String> TAKES_A_NAME = List.of("dev", "iif", "oif", "table", "vrf");

  private BundledArguments() {}

  /** The cause and the remedy. */
  static Optional<String> findFault(Resource resource) {
    List<String> arguments = resource.arguments();
    return switch (resource.script()) {
      case "IProute" -> findRouteFault(arguments);
      case "Delay" ->
          unless(
              arguments.size() <= 2 && arguments.stream().allMatch(it -> it.matches("\\d+")),
              "write whole seconds, as in Delay::5, or Delay::5::0 for no delay of the stop");
      case "SendArp" ->
          unless(
              arguments.size() == 1 && arguments.getFirst().contains("/"),
              "write one address with its interface, as in SendArp::192.0.2.10/eth1");
      case "MailTo" ->
          unless(!arguments.isEmpty(), "name the recipient, as in MailTo::ops@example.org");
      case "drbddisk" ->
          unless(arguments.size() <= 1, "name one DRBD resource, as in drbddisk::r0");
      case "floatip" ->
          unless(arguments.size() <= 1, "the only argument is the path of its configuration file");
      default -> Optional.empty();
    };
  }

  private static Optional<String> findRouteFault(List<String> arguments) {
    List<String> words = arguments.stream().filter(it -> !it.startsWith("nodes=")).toList();
    String previous = "";
    for (String word : words) {
      if (ROUTE_WORDS.containsKey(word) && !TAKES_A_NAME.contains(previous)) {
        return Optional.of(
            "%s is no argument of this script; %s"
                .formatted(ConfigText.quoted(word), ROUTE_WORDS.get(word)));
      }
      previous = word;
    }
    if (words.isEmpty()) {
      return Optional.of("name the route, as in IProute::default::via::192.0.2.1");
    }
    return unless(
        !words.getFirst().equals("rule")
            || words.stream()
                .limit(words.size() - 1L)
                .anyMatch(BundledArguments::introducesPriority),
        "a rule needs a priority; append for example ::priority::100");
  }

  private static boolean introducesPriority(String word) {
    return List.of("preference", "pref", "order").contains(word)
        || (word.length() >= 2 && "priority".startsWith(word));
  }

  private static Optional<String> unless(boolean valid, String fault) {
    return valid ? Optional.empty() : Optional.of(fault);
  }
}
