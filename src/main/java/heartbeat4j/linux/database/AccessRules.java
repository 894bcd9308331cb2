package heartbeat4j.linux.database;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.List;
import java.util.regex.Pattern;

/** Maintains the block of pg_hba.conf that admits the replication role from the nodes only. */
final class AccessRules {
  private static final String BEGIN = "# BEGIN heartbeat; changes in this block are overwritten.\n";
  private static final String END = "# END heartbeat\n";
  private static final Pattern BLOCK =
      Pattern.compile(Pattern.quote(BEGIN) + ".*?" + Pattern.quote(END), Pattern.DOTALL);

  private AccessRules() {}

  /** The block comes first, because the first rule that matches applies. */
  static String withManagedBlock(String rules, List<String> addresses) throws IOException {
    String role = ConnectionStrings.ROLE;
    StringBuilder text = new StringBuilder(BEGIN);
    for (String address : addresses.stream().distinct().toList()) {
      text.append("host replication,postgres %s %s scram-sha-256\n".formatted(role, host(address)));
    }
    text.append("host replication,all %s all reject\n".formatted(role));
    text.append("local replication,all %s reject\n".formatted(role));
    return text + END + BLOCK.matcher(rules).replaceAll("");
  }

  private static String host(String address) throws IOException {
    String literal = address.replaceFirst("%.*", "");
    try {
      return literal + (InetAddress.ofLiteral(literal) instanceof Inet4Address ? "/32" : "/128");
    } catch (IllegalArgumentException e) {
      throw new IOException("\"" + address + "\" is not an IP address", e);
    }
  }
}
