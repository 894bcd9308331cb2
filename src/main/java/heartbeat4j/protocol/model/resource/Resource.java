package heartbeat4j.protocol.model.resource;

import static heartbeat4j.protocol.model.Invariants.check;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * One resource of a group: a script and its arguments, as haresources writes them ({@code
 * Filesystem::/dev/sda1::/data}, or a bare IPv4 address for {@code IPaddr}).
 *
 * @param key its canonical form, independent of spelling
 */
public record Resource(String text, String script, List<String> arguments, ResourceKey key) {
  private static final Pattern BARE_ADDRESS = Pattern.compile("\\d+\\.\\d+\\.\\d+\\.\\d.*");

  public Resource {
    check(!text.isEmpty() && !script.isEmpty(), "empty resource \"%s\"", text);
    arguments = List.copyOf(arguments);
  }

  /** Splits at {@code ::}; empty arguments vanish, as in Heartbeat's ResourceManager. */
  public static Resource parse(String text) {
    if (BARE_ADDRESS.matcher(text).matches()) {
      return of(text, "IPaddr", List.of(text));
    }
    List<String> parts = Arrays.stream(text.split("::")).filter(p -> !p.isEmpty()).toList();
    check(!parts.isEmpty(), "resource \"%s\" names no script", text);
    return of(text, parts.getFirst(), parts.subList(1, parts.size()));
  }

  private static Resource of(String text, String script, List<String> arguments) {
    ResourceKey plain = ResourceKey.ofScript(script, arguments);
    Resource written = new Resource(text, script, arguments, plain);
    return new Resource(text, script, arguments, ResourceKey.of(written));
  }

  /** Compares the canonical forms, which include an address's mask and interface. */
  public boolean isSameAs(Resource other) {
    return key.equals(other.key);
  }

  @Override
  public String toString() {
    return text;
  }
}
