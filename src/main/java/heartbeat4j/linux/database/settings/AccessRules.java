package heartbeat4j.linux.database.settings;

import heartbeat4j.linux.database.cluster.ConnectionStrings;
import heartbeat4j.linux.database.settings.AccessFile.Word;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** Maintains the block of pg_hba.conf that admits the replication role from the nodes only. */
public final class AccessRules {
  private static final String ROLE = ConnectionStrings.ROLE;
  private static final String BEGIN = "# BEGIN heartbeat; changes in this block are overwritten.\n";
  private static final String END = "# END heartbeat\n";
  private static final Pattern BLOCK =
      Pattern.compile("(?s)%s.*?%s\\r?\\n".formatted(BEGIN.strip(), END.strip()));
  private static final Pattern NODE =
      Pattern.compile("(?m)^host replication,postgres " + ROLE + " (\\S+)/[0-9]+ scram-sha-256$");

  private static final String TLS_ONLY = "hostnossl replication,postgres " + ROLE + " %s reject\n";

  private AccessRules() {}

  /** The addresses that the block admits; none if the block has been removed. */
  public static List<String> addressesIn(String rules) {
    return NODE.matcher(rules).results().map(it -> it.group(1)).toList();
  }

  public static String withoutManagedBlock(String rules) {
    return BLOCK.matcher(rules).replaceAll("");
  }

  /** The first rule that matches applies, so a new block comes first. A former one is not moved. */
  public static String withManagedBlock(
      AccessFile file, String rules, List<String> addresses, boolean ssl) throws IOException {
    String operators = withoutManagedBlock(rules);
    // Turning ssl off by mistake must not end the encryption.
    Encryption encryption =
        new Encryption(ssl || rules.contains(TLS_ONLY.formatted("all").strip()));
    file.parse(operators, encryption::add);
    StringBuilder text = new StringBuilder(BEGIN).append(encryption.rules());
    for (String address : addresses.stream().distinct().toList()) {
      text.append("host replication,postgres %s %s scram-sha-256\n".formatted(ROLE, host(address)));
    }
    text.append("host replication,all %s all reject\n".formatted(ROLE));
    text.append("local replication,all %s reject\n".formatted(ROLE));
    int start = Math.max(0, rules.indexOf(BEGIN.strip()));
    return operators.substring(0, start) + text + END + operators.substring(start);
  }

  /** Collects what the operator's rules demand of the role's connections from other hosts. */
  private static final class Encryption {
    private final boolean usesTls;
    private final Set<String> rejections = new LinkedHashSet<>();

    /** The databases, of "replication" and "postgres", to which rules admit the role. */
    private final Set<String> encrypted = new HashSet<>();

    private final Set<String> plain = new HashSet<>();
    private boolean hasTlsRule;

    Encryption(boolean usesTls) {
      this.usesTls = usesTls;
    }

    void add(List<SequencedSet<Word>> fields) {
      String type = fields.getFirst().getFirst().text();
      if (fields.size() < 5 || !type.startsWith("host")) {
        return;
      }
      boolean masked = fields.size() > 5 && fields.get(4).getFirst().text().matches(".*[.:].*");
      String address = fields.get(3).getFirst() + (masked ? " " + fields.get(4).getFirst() : "");
      boolean rejects = fields.get(masked ? 5 : 4).getFirst().text().equals("reject");
      // A rejection counts in case of doubt, unless that would leave no way to connect.
      boolean inDoubt = rejects && usesTls;
      List<String> databases = new ArrayList<>();
      if (covers(fields.get(2), ROLE, inDoubt)
          && !address.matches("\"?(127\\.|::1\\b|localhost|samehost).*")) {
        if (fields.get(1).stream().anyMatch(it -> it.text().equals("replication"))) {
          databases.add("replication");
        }
        if (covers(fields.get(1), "postgres", inDoubt)) {
          databases.add("postgres");
        }
      }
      hasTlsRule |= type.equals("hostssl");
      if (!rejects && !type.equals("hostgssenc")) {
        (type.equals("hostssl") ? encrypted : plain).addAll(databases);
      } else if (rejects && type.equals("hostnossl") && !databases.isEmpty()) {
        rejections.add(TLS_ONLY.formatted(address));
      }
    }

    /** Only the server knows a group's members, and its regular expressions differ from Java's. */
    private static boolean covers(Set<Word> words, String name, boolean inDoubt) {
      return words.stream()
          .anyMatch(it ->
              it.text().equals(name)
                  || (!it.quoted() && List.of("all", "+" + name).contains(it.text()))
                  || (it.text().startsWith("/") && finds(it.text().substring(1), name))
                  || (inDoubt && it.text().matches("\\+.+|/.*(\\[\\[|\\\\|\\(\\?).*")));
    }

    private static boolean finds(String expression, String name) {
      try {
        return Pattern.compile(expression).matcher(name).find();
      } catch (PatternSyntaxException _) {
        return false;
      }
    }

    /** Repeats the rejections. Rules with hostssl imply one, unless the role is exempt. */
    String rules() {
      boolean implied = (hasTlsRule && plain.isEmpty()) || !plain.containsAll(encrypted);
      return usesTls && implied ? TLS_ONLY.formatted("all") : String.join("", rejections);
    }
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
