package heartbeat4j.balancer.model;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** How packets are forwarded to a real server. */
public enum ForwardingMethod {
  /** Direct routing: only the MAC address changes; the real server also has the virtual IP. */
  GATE,
  /** NAT: the destination is rewritten, and replies return through the load balancer. */
  MASQ,
  /** IP-in-IP tunnelling. */
  IPIP;

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  private static final List<String> WORDS =
      Arrays.stream(values()).map(ForwardingMethod::word).toList();

  public static List<String> words() {
    return WORDS;
  }

  public static ForwardingMethod parse(String word) {
    return valueOf(word.toUpperCase(Locale.ROOT));
  }
}
