package heartbeat4j.balancer.nft;

import heartbeat4j.linux.HelperProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the filter tables of other programs, from nftables and legacy iptables. */
final class FirewallRules {
  /** Further lines of a table are ignored: the daemon's heap is small. */
  private static final int LINES_MAX = 5_000;

  private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(10);

  private static final Pattern TABLE = Pattern.compile("table (inet|ip|ip6) (\\S+) \\{.*");
  private static final Pattern CHAIN = Pattern.compile("chain (\\S+) \\{.*");
  private static final Pattern HOOK =
      Pattern.compile("type filter hook (input|forward|output) .*?(policy drop;)?");
  private static final Pattern COMMENT = Pattern.compile(" (comment|prefix) \"[^\"]*\"");
  private static final Pattern VERDICT =
      Pattern.compile(
          "(?<![\\w\"-])(accept|queue|drop|reject|return|(?:jump|goto) ([\\w./-]+))\\b");
  private static final Pattern TARGET = Pattern.compile("-A (\\S+)(.*) -[jg] (\\S+).*");

  enum Verdict {
    ACCEPT,
    DROP,
    RETURN,
    JUMP
  }

  /**
   * One verdict of a rule; a verdict map yields several.
   *
   * @param condition the text before the verdict; empty if it applies to all packets
   * @param target the chain of a jump
   */
  record Rule(String condition, Verdict verdict, String target) {}

  /** A chain; {@code hook} is empty unless it is a base chain. */
  static final class Chain {
    String hook = "";
    boolean policyDrop;
    final List<Rule> rules = new ArrayList<>();
  }

  /**
   * A table and its chains.
   *
   * @param family inet, ip or ip6
   * @param name as shown to operators
   */
  record Table(String family, String name, Map<String, Chain> chains) {
    Chain getOrCreateChain(String chain) {
      return chains.computeIfAbsent(chain, _ -> new Chain());
    }
  }

  private FirewallRules() {}

  /** Tables that cannot be listed, for example without root, are left out. */
  static List<Table> readTables() {
    List<Table> tables = new ArrayList<>();
    for (String table : listTablesOfOtherPrograms()) {
      String[] name = table.split(" ");
      List<String> lines =
          readCommandOutput(_ -> true, "nft", "-s", "-t", "list", "table", name[0], name[1]);
      tables.add(parseNft(name[0], name[1], lines));
    }
    for (String family : List.of("ip", "ip6")) {
      if (hasLegacyTable(family)) {
        tables.add(
            parseIptables(
                family, readCommandOutput(_ -> true, family + "tables-legacy", "-w", "-S")));
      }
    }
    return tables;
  }

  private static Set<String> listTablesOfOtherPrograms() {
    Set<String> tables = new LinkedHashSet<>();
    // "list tables" would make nft 1.0.6 fetch the elements of all sets.
    for (String line : readCommandOutput(TABLE.asMatchPredicate(), "nft", "list", "chains")) {
      Matcher table = TABLE.matcher(line);
      if (table.matches()
          && !Set.of(NftTable.NAME, ForwardingGuard.TABLE).contains(table.group(2))) {
        tables.add(table.group(1) + " " + table.group(2));
      }
    }
    return tables;
  }

  static boolean hasLegacyTables() {
    return hasLegacyTable("ip") || hasLegacyTable("ip6");
  }

  /** Listing a table that does not exist would create it. */
  private static boolean hasLegacyTable(String family) {
    try {
      return Files.readAllLines(Path.of("/proc/net/" + family + "_tables_names"))
          .contains("filter");
    } catch (IOException _) {
      return false;
    }
  }

  static Table parseNft(String family, String name, List<String> lines) {
    Table table = new Table(family, family + " " + name, new LinkedHashMap<>());
    // Lines outside chains, such as those of sets, go to this one and are discarded.
    Chain chain = new Chain();
    for (String indented : lines) {
      String line = indented.strip();
      Matcher begin = CHAIN.matcher(line);
      Matcher hook = HOOK.matcher(line);
      if (line.matches("flags .*dormant.*")) {
        break;
      } else if (begin.matches()) {
        chain = table.getOrCreateChain(begin.group(1));
      } else if (line.equals("}")) {
        chain = new Chain();
      } else if (hook.matches()) {
        chain.hook = hook.group(1);
        chain.policyDrop = hook.group(2) != null;
      } else if (!line.startsWith("type ")) {
        parseNftRuleInto(COMMENT.matcher(" " + line).replaceAll(""), chain);
      }
    }
    return table;
  }

  private static void parseNftRuleInto(String line, Chain chain) {
    String rule =
        line.replace("xt target \"REJECT\"", "reject").replace("xt target \"NFQUEUE\"", "queue");
    if (rule.contains(" vmap @")) {
      chain.rules.add(new Rule(rule.strip(), Verdict.ACCEPT, ""));
    }
    int map = rule.indexOf("vmap {");
    Matcher verdict = VERDICT.matcher(rule);
    while (verdict.find()) {
      String before = rule.substring(0, verdict.start());
      if (map >= 0 && map < verdict.start()) {
        int key = Math.max(before.lastIndexOf(','), before.lastIndexOf('{')) + 1;
        before = rule.substring(0, map) + before.substring(key).replace(" :", "").strip();
      }
      String condition =
          before.replaceAll("\\b(counter( packets \\d+ bytes \\d+)?|log)\\b", "").strip();
      chain.rules.add(
          verdict.group(2) == null
              ? ruleForTarget(condition, verdict.group(1))
              : new Rule(condition, Verdict.JUMP, verdict.group(2)));
      if (verdict.group(1).startsWith("goto")) {
        chain.rules.add(new Rule(condition, Verdict.RETURN, ""));
      }
    }
  }

  static Table parseIptables(String family, List<String> lines) {
    Table table = new Table(family, family + "tables-legacy", new LinkedHashMap<>());
    for (String line : lines) {
      String[] fields = line.split(" ");
      Matcher rule = TARGET.matcher(line.replaceAll(" -m comment --comment (\".*?\"|\\S+)", ""));
      if (fields.length == 3 && fields[0].equals("-P")) {
        table.getOrCreateChain(fields[1]).hook = fields[1].toLowerCase(Locale.ROOT);
        table.getOrCreateChain(fields[1]).policyDrop = fields[2].equals("DROP");
      } else if (rule.matches()) {
        table
            .getOrCreateChain(rule.group(1))
            .rules
            .add(ruleForTarget(rule.group(2).strip(), rule.group(3)));
        if (line.contains(" -g ")) {
          table
              .getOrCreateChain(rule.group(1))
              .rules
              .add(ruleForTarget(rule.group(2).strip(), "return"));
        }
      }
    }
    return table;
  }

  private static Rule ruleForTarget(String condition, String target) {
    return switch (target.toLowerCase(Locale.ROOT)) {
      case "accept", "queue", "nfqueue" -> new Rule(condition, Verdict.ACCEPT, "");
      case "drop", "reject" -> new Rule(condition, Verdict.DROP, "");
      case "return" -> new Rule(condition, Verdict.RETURN, "");
      default -> new Rule(condition, Verdict.JUMP, target);
    };
  }

  /** Empty if the command cannot be run, or its output is too long to draw conclusions from. */
  private static List<String> readCommandOutput(Predicate<String> wanted, String... command) {
    List<String> lines = new ArrayList<>();
    Consumer<String> keep =
        line -> {
          if (lines.size() <= LINES_MAX && wanted.test(line)) {
            lines.add(line);
          }
        };
    boolean ran = HelperProcess.of(command).forEachLine(keep).query(COMMAND_TIMEOUT).isPresent();
    return ran && lines.size() <= LINES_MAX ? lines : List.of();
  }
}
