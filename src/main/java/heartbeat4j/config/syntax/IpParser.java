package heartbeat4j.config.syntax;

import heartbeat4j.config.model.HostFacts;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Optional;
import java.util.regex.Pattern;

/** Parses IP addresses without a DNS lookup. */
public final class IpParser {
  private static final String NAME = "[A-Za-z0-9_.\\-]*[A-Za-z][A-Za-z0-9_.\\-]*";
  private static final String DOTTED_QUAD = "\\d{1,3}(\\.\\d{1,3}){3}";

  /** More digits than 32 bits need; the JDK would accept any number of leading zeros. */
  private static final Pattern OVERLONG_PART = Pattern.compile("[xX]\\w{9}|\\d{13}");

  private IpParser() {}

  /** A name or an address, the classic short and octal forms included. */
  public static Optional<Inet4Address> resolveV4(String host, HostFacts hostFacts) {
    Optional<Inet4Address> literal = parseInetAton(host);
    boolean name = host.matches(NAME);
    return literal.isPresent() || !name ? literal : hostFacts.resolveHostName(host);
  }

  /** Whether a name service could know the text; false for a mistyped address. */
  public static boolean isHostName(String text) {
    return text.matches(NAME) && !text.matches("(\\d+\\.){3}[^.]*");
  }

  /** Four decimal parts and nothing else. */
  public static Optional<Inet4Address> parseDottedQuad(String text) {
    return text.matches(DOTTED_QUAD) ? parseInetAton(text) : Optional.empty();
  }

  /** Four decimal numbers as scripts read them: a leading zero does not mean octal. */
  public static Optional<Inet4Address> parseDecimal(String text) {
    return parseDottedQuad(text.matches(DOTTED_QUAD) ? text.replaceAll("\\b0+(?=\\d)", "") : text);
  }

  /** The syntax of inet_aton(3): one to four parts, of which the last fills the remaining bytes. */
  public static Optional<Inet4Address> parseInetAton(String text) {
    if (OVERLONG_PART.matcher(text).find()) {
      return Optional.empty();
    }
    try {
      return Optional.of(Inet4Address.ofPosixLiteral(text));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /** A literal without a zone. */
  public static Optional<Inet6Address> parseV6(String text) {
    if (text.contains("%") || !text.contains(":") || text.startsWith("[")) {
      return Optional.empty();
    }
    try {
      return InetAddress.ofLiteral(text) instanceof Inet6Address v6
          ? Optional.of(v6)
          : Optional.empty();
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}
