package heartbeat4j.linux.database.settings;

import java.util.List;
import java.util.stream.Stream;

/** The value of PostgreSQL's setting {@code listen_addresses}. */
public record ListenAddresses(List<String> entries) {
  private static final List<String> WILDCARDS = List.of("*", "0.0.0.0", "::");
  private static final List<String> LOCAL = List.of("", "localhost", "127.0.0.1", "::1");

  /** Commas separate the entries, each of which may be in double quotes. */
  public static ListenAddresses parse(String value) {
    return new ListenAddresses(
        Stream.of(value.split(",")).map(it -> it.replace("\"", "").strip()).toList());
  }

  public boolean hasWildcard() {
    return entries.stream().anyMatch(WILDCARDS::contains);
  }

  /** The entries that limit the server to some of the addresses that other hosts can reach. */
  public List<String> limitingEntries() {
    return hasWildcard() ? List.of() : entries.stream().filter(it -> !LOCAL.contains(it)).toList();
  }

  public boolean isLocalOnly() {
    return LOCAL.containsAll(entries);
  }

  /**
   * Whether the server certainly listens on none of these addresses. A name or an IPv6 address may
   * be another spelling of one of them.
   */
  public boolean excludes(List<String> nodes) {
    if (hasWildcard() || entries.stream().anyMatch(nodes::contains)) {
      return false;
    }
    return isLocalOnly()
        || (!nodes.isEmpty() && limitingEntries().stream().allMatch(it -> it.matches("[0-9.]+")));
  }
}
