package heartbeat4j.linux.database.settings;

import heartbeat4j.linux.database.cluster.ConnectionStrings;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Maintains the block of pg_hba.conf that admits the replication role from the nodes only. */
public final class AccessRules {
  private static final String ROLE = ConnectionStrings.ROLE;
  private static final String BEGIN = "# BEGIN heartbeat; changes in this block are overwritten.\n";
  private static final String END = "# END heartbeat\n";
  private static final Pattern BLOCK =
      Pattern.compile("(?s)%s.*?%s\\r?\\n".formatted(BEGIN.strip(), END.strip()));
  private static final Pattern NODE =
      Pattern.compile("(?m)^host replication,postgres " + ROLE + " (\\S+)/[0-9]+ scram-sha-256$");

  /** The groups are the type, databases, users, address with any mask, and method. */
  private static final Pattern RULE =
      Pattern.compile(
          "(?m)^\\h*(host\\w*)\\h+(\\S+)\\h+(\\S+)\\h+(\\S+(?:\\h+\\S*[.:]\\S*)?)\\h+(\\w+)");

  private static final String TLS_ONLY = "hostnossl replication,postgres " + ROLE + " %s reject\n";

  private AccessRules() {}

  /** The addresses that the block admits; none if the block has been removed. */
  public static List<String> addressesIn(String rules) {
    return NODE.matcher(rules).results().map(it -> it.group(1)).toList();
  }

  /** The first rule that matches applies, so a new block comes first. A former one is not moved. */
  public static String withManagedBlock(String rules, List<String> addresses, boolean ssl)
      throws IOException {
    String operators = BLOCK.matcher(rules).replaceAll("");
    // Turning ssl off by mistake must not end the encryption.
    boolean usesTls = ssl || rules.contains(TLS_ONLY.formatted("all").strip());
    StringBuilder text = new StringBuilder(BEGIN).append(encryptionRules(operators, usesTls));
    for (String address : addresses.stream().distinct().toList()) {
      text.append("host replication,postgres %s %s scram-sha-256\n".formatted(ROLE, host(address)));
    }
    text.append("host replication,all %s all reject\n".formatted(ROLE));
    text.append("local replication,all %s reject\n".formatted(ROLE));
    int start = Math.max(0, rules.indexOf(BEGIN.strip()));
    return operators.substring(0, start) + text + END + operators.substring(start);
  }

  /**
   * Repeats the rejections without TLS. Rules with hostssl imply one, unless the role is exempt.
   */
  private static String encryptionRules(String operators, boolean usesTls) {
    StringBuilder text = new StringBuilder();
    boolean exempt = false;
    for (Matcher rule = RULE.matcher(operators); rule.find(); ) {
      boolean coversRole =
          rule.group(2).matches("(.*,)?(all|replication|postgres)(,.*)?")
              && rule.group(3).matches("(.*,)?(all|" + ROLE + ")(,.*)?")
              && !rule.group(4).matches("(127\\.|::1\\b|localhost).*");
      if (!rule.group(5).equals("reject")) {
        exempt |= coversRole && !rule.group(1).equals("hostssl");
      } else if (coversRole && rule.group(1).equals("hostnossl")) {
        text.append(TLS_ONLY.formatted(rule.group(4)));
      }
    }
    boolean implied = usesTls && !exempt && operators.matches("(?ms).*^\\h*hostssl\\h.*");
    return implied ? TLS_ONLY.formatted("all") : text.toString();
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
