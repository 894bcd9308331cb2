package heartbeat4j.protocol.model.resource;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The canonical form of a resource: {@code 192.0.2.10/24/eth0} and {@code
 * IPaddr2::192.0.2.10/255.255.255.0/eth0:1} have the same key.
 *
 * @param what the part that may run on one node only: an address, or a script with its arguments
 * @param place an address's mask and interface; if they change, the address is added again
 */
public record ResourceKey(String what, String place) {
  private static final Pattern V4 = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}");
  private static final Pattern V6 = Pattern.compile("[0-9a-fA-F:]*:[0-9a-fA-F:]*");
  private static final Pattern NUMBER = Pattern.compile("\\d{1,3}");
  private static final int V6_PARTS = 8;

  static ResourceKey of(Resource resource) {
    return AddressArgument.of(resource).flatMap(ResourceKey::of).orElse(resource.key());
  }

  /** The key of a resource that is not an address. */
  static ResourceKey ofScript(String script, List<String> arguments) {
    return new ResourceKey(script + "::" + String.join("::", arguments), "");
  }

  /** The label and the broadcast address are ignored. */
  private static Optional<ResourceKey> of(AddressArgument written) {
    String place = prefixLength(written.mask()) + "/" + written.interfaceName();
    return (written.v6() ? canonicalV6(written.address()) : canonicalV4(written.address()))
        .map(address -> new ResourceKey(address, place));
  }

  private static Optional<String> canonicalV4(String text) {
    return V4.matcher(text).matches()
        ? Optional.of(
            Arrays.stream(text.split("\\."))
                .map(part -> "" + Integer.parseInt(part))
                .collect(Collectors.joining(".")))
        : Optional.empty();
  }

  /** All eight parts, without leading zeros. */
  private static Optional<String> canonicalV6(String text) {
    if (!V6.matcher(text).matches()) {
      return Optional.empty();
    }
    int gap = text.indexOf("::");
    List<String> all = new ArrayList<>(normalizedHextets(gap < 0 ? text : text.substring(0, gap)));
    List<String> tail = normalizedHextets(gap < 0 ? "" : text.substring(gap + 2));
    // Parsing the resource has dropped the trailing "::" of "2001:db8::".
    IntStream.range(0, V6_PARTS - all.size() - tail.size()).forEach(_ -> all.add("0"));
    all.addAll(tail);
    return all.size() == V6_PARTS ? Optional.of(String.join(":", all)) : Optional.empty();
  }

  private static List<String> normalizedHextets(String text) {
    return text.isEmpty()
        ? List.of()
        : Arrays.stream(text.split(":"))
            .map(part -> part.toLowerCase(Locale.ROOT))
            .map(part -> part.replaceFirst("^0+(?=.)", ""))
            .toList();
  }

  /** Converts a dotted netmask to a prefix length. */
  private static String prefixLength(String mask) {
    if (!V4.matcher(mask).matches()) {
      return NUMBER.matcher(mask).matches() ? "" + Integer.parseInt(mask) : mask;
    }
    return ""
        + Arrays.stream(mask.split("\\."))
            .mapToInt(part -> Integer.bitCount(Integer.parseInt(part)))
            .sum();
  }
}
