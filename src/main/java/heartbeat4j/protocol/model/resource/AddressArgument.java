package heartbeat4j.protocol.model.resource;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The argument of an address resource, split as the scripts IPaddr, IPaddr2 and IPv6addr split it;
 * the haresources manual page lists the forms. The parts are not validated, and an omitted part is
 * empty.
 *
 * @param v6 the address is to be read as IPv6
 * @param mask a prefix length or a dotted netmask
 * @param label what follows the colon after the interface
 */
public record AddressArgument(
    boolean v6, String address, String mask, String interfaceName, String label, String broadcast) {
  private static final List<String> SCRIPTS = List.of("IPaddr", "IPaddr2");
  private static final String SCRIPT_V6 = "IPv6addr";
  private static final Pattern SLASHES = Pattern.compile("/+");
  private static final Pattern MASK_V4 = Pattern.compile("[\\d.]*");
  private static final Pattern MASK_V6 = Pattern.compile("\\d*");
  private static final Pattern DOTTED = Pattern.compile("\\d+(\\.\\d+){3}");

  /** Empty for other resource types, and if those scripts would reject surplus arguments. */
  public static Optional<AddressArgument> of(Resource resource) {
    List<String> arguments = resource.arguments();
    boolean v4Script = SCRIPTS.contains(resource.script());
    if (arguments.isEmpty() || !(v4Script || resource.script().equals(SCRIPT_V6))) {
      return Optional.empty();
    }
    // haresources splits "2001:db8::10" into two arguments at the "::".
    boolean v6 = !v4Script || SLASHES.split(arguments.getFirst(), 2)[0].contains(":");
    return v6 ? Optional.of(splitV6(String.join("::", arguments))) : parseV4(arguments);
  }

  /** Returns a copy with another interface. */
  public AddressArgument withInterface(String otherInterface) {
    return new AddressArgument(v6, address, mask, otherInterface, label, broadcast);
  }

  /** Files that Heartbeat accepts may have "::" before the broadcast address. */
  private static Optional<AddressArgument> parseV4(List<String> arguments) {
    List<String> parts =
        arguments.stream().flatMap(word -> Arrays.stream(word.split("::"))).toList();
    boolean valid =
        parts.size() == 1 || (parts.size() == 2 && DOTTED.matcher(parts.getLast()).matches());
    return valid ? Optional.of(splitV4(String.join("/", parts))) : Optional.empty();
  }

  private static AddressArgument splitV4(String text) {
    Deque<String> parts = new ArrayDeque<>(List.of(SLASHES.split(text)));
    String address = takeNextPart(parts);
    String mask = takeMaskIfPresent(parts, MASK_V4);
    // A broadcast address may take the place of the interface; it is then the last part.
    boolean device = parts.isEmpty() || !DOTTED.matcher(parts.getFirst()).matches();
    String[] interfaceAndLabel = (device ? takeNextPart(parts) : "").split(":", 2);
    return new AddressArgument(
        /* v6= */ false,
        address,
        mask,
        interfaceAndLabel[0],
        interfaceAndLabel.length > 1 ? interfaceAndLabel[1] : "",
        takeNextPart(parts));
  }

  private static AddressArgument splitV6(String text) {
    Deque<String> parts = new ArrayDeque<>(List.of(SLASHES.split(text)));
    String address = takeNextPart(parts);
    String mask = takeMaskIfPresent(parts, MASK_V6);
    String[] interfaceAndLabel = takeNextPart(parts).split(":", 2);
    return new AddressArgument(
        /* v6= */ true,
        address,
        mask,
        interfaceAndLabel[0],
        interfaceAndLabel.length > 1 ? interfaceAndLabel[1] : "",
        "");
  }

  private static String takeMaskIfPresent(Deque<String> parts, Pattern masks) {
    // "address/eth0": the mask may be left out altogether.
    boolean masked = !parts.isEmpty() && masks.matcher(parts.getFirst()).matches();
    return masked ? takeNextPart(parts) : "";
  }

  private static String takeNextPart(Deque<String> parts) {
    return parts.isEmpty() ? "" : parts.removeFirst();
  }
}
