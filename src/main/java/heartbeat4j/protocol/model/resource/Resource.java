package heartbeat4j.protocol.model.resource;

import static heartbeat4j.protocol.model.Invariants.check;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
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

  /** Whether it is a well-formed virtual IP. The key of any other resource has an empty place. */
  public boolean isVirtualIp() {
    return !key.place().isEmpty();
  }

  /** The address of a virtual IP, else the script; other arguments can hold passwords. */
  public String publicName() {
    if (!isVirtualIp()) {
      return script;
    }
    // The key has all eight parts of an IPv6 address; operators expect it as they wrote it.
    return key.what().contains(":")
        ? AddressArgument.of(this).orElseThrow().address().toLowerCase(Locale.ROOT)
        : key.what();
  }

  /** Whether it is a replicated database. */
  public boolean isDatabase() {
    return text.startsWith("primary::postgresql::");
  }

  /**
   * Whether it is a replicated database, and the name is one part or both of postgresql::15/main.
   */
  public boolean isDatabaseCalled(String name) {
    return isDatabase() && (text + "::").contains("::" + name + "::");
  }

  /** Spells the replicated databases in a text for people as {@code ha replica init} does. */
  public static String shortenDatabases(String text) {
    return text.replace("primary::postgresql::", "postgresql::");
  }

  @Override
  public String toString() {
    return text;
  }
}
