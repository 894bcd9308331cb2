package heartbeat4j.tools.migrate.syntax;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An IP address.
 *
 * @param text uncompressed, because "::" separates arguments in haresources
 */
public record IpAddress(String text, boolean v4) {
  private static final Pattern ZEROS = Pattern.compile("\\b0(?::0\\b)+");

  /** Accepts what inet_pton(3) does: no leading zeros in IPv4, and no zone in IPv6. */
  public static Optional<IpAddress> parse(String text) {
    if (!text.matches(
        "(0|[1-9]\\d{0,2})(\\.(0|[1-9]\\d{0,2})){3}|\\p{XDigit}*+:[\\p{XDigit}:.]*")) {
      return Optional.empty();
    }
    try {
      InetAddress address = InetAddress.ofLiteral(text);
      return Optional.of(new IpAddress(address.getHostAddress(), address instanceof Inet4Address));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /** Returns the next higher address. */
  public IpAddress next() {
    byte[] bytes = bytes();
    for (int i = bytes.length - 1; i >= 0 && ++bytes[i] == 0; i--) {
      // Carry into the next byte.
    }
    List<String> parts = new ArrayList<>();
    for (int i = 0; i < bytes.length; i += v4 ? 1 : 2) {
      int part = v4 ? bytes[i] & 0xff : ((bytes[i] & 0xff) << 8) | (bytes[i + 1] & 0xff);
      parts.add(v4 ? "" + part : Integer.toHexString(part));
    }
    return new IpAddress(String.join(v4 ? "." : ":", parts), v4);
  }

  /** Returns the usual notation, with "::" for the longest run of zeros. */
  public String compressed() {
    if (v4) {
      return text;
    }
    String best = "";
    Matcher zeros = ZEROS.matcher(text);
    while (zeros.find()) {
      best = zeros.group().length() > best.length() ? zeros.group() : best;
    }
    return best.isEmpty()
        ? text
        : text.replaceFirst("(^|:)" + best + "(:|$)", "::").replaceFirst("^:::", "::");
  }

  byte[] bytes() {
    return InetAddress.ofLiteral(text).getAddress();
  }
}
