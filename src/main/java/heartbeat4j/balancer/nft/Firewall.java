package heartbeat4j.balancer.nft;

import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.ForwardingMethod;
import heartbeat4j.balancer.model.VirtualService;
import heartbeat4j.balancer.nft.FirewallRules.Chain;
import heartbeat4j.balancer.nft.FirewallRules.Rule;
import heartbeat4j.balancer.nft.FirewallRules.Table;
import heartbeat4j.balancer.nft.FirewallRules.Verdict;
import heartbeat4j.protocol.model.BalancerFinding;
import heartbeat4j.protocol.model.BalancerFinding.Note;
import heartbeat4j.protocol.model.ControlCharacters;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Finds firewall chains that drop traffic of the nftables data plane, or that this traffic
 * bypasses. Rules are not fully evaluated: a chain counts as blocking only if it has no rule that
 * could accept a new connection.
 */
public final class Firewall {
  /** Conditions that a new balanced connection does not meet, in nft or iptables syntax. */
  private static final Pattern NEVER_MATCHES =
      Pattern.compile(
          "(ct state|(?<!! )--(ct)?state) (?![^-]*\\b(new|untracked|dnat)\\b)(\\{ )?"
              + "(established|related|invalid)"
              + "|(l4proto|protocol|nexthdr|(?<!! )-p) (ipv6-)?icmp|\\bicmp(v6)? type"
              + "|([io]if(name)?|(?<!! )-[io]) \"?lo\"?( |$)",
          Pattern.CASE_INSENSITIVE);

  private static final Pattern ALL_DNAT =
      Pattern.compile("ct status dnat|-m conntrack --ctstate \\S*DNAT\\S*");

  /**
   * The findings, as sentences.
   *
   * @param blocks chains that drop all balanced connections
   * @param notes chains that may drop some, or that have no effect on them
   */
  public record Report(List<String> blocks, List<BalancerFinding> notes) {
    public Report {
      blocks = List.copyOf(blocks);
      notes = List.copyOf(notes);
    }
  }

  /** What a base chain and the chains below it can do with a new connection. */
  private static final class Outcomes {
    boolean mayAccept;
    boolean mayDrop;

    /** An unconditional verdict was reached. */
    boolean decided;

    final Set<String> visited = new HashSet<>();
  }

  private Firewall() {}

  /** Inspects this host's firewall; finds nothing without the right to list it. */
  public static Report inspect(DirectorFile file) {
    return inspect(file, FirewallRules.readTables());
  }

  static Report inspect(DirectorFile file, List<Table> tables) {
    List<String> blocks = new ArrayList<>();
    List<BalancerFinding> notes = new ArrayList<>();
    for (Table table : tables) {
      List<VirtualService> services =
          file.services().stream()
              .filter(it -> !table.family().equals(it.virtual().v6() ? "ip" : "ip6"))
              .toList();
      table
          .chains()
          .forEach((name, chain) -> {
            if (isHookRelevant(chain.hook, services)) {
              inspectChain(table, name, blocks, notes);
            }
          });
    }
    return new Report(blocks, notes);
  }

  /** Direct routing sends a copy of each packet, which counts as locally generated. */
  private static boolean isHookRelevant(String hook, List<VirtualService> services) {
    return switch (hook) {
      case "input" -> !services.isEmpty();
      case "forward" -> hasNonLoopbackServerUsing(services, ForwardingMethod.MASQ);
      case "output" -> hasNonLoopbackServerUsing(services, ForwardingMethod.GATE);
      default -> false;
    };
  }

  private static boolean hasNonLoopbackServerUsing(
      List<VirtualService> services, ForwardingMethod method) {
    return services.stream()
        .flatMap(service -> service.servers().stream())
        .anyMatch(it -> it.forward() == method && !it.endpoint().address().isLoopbackAddress());
  }

  private static void inspectChain(
      Table table, String name, List<String> blocks, List<BalancerFinding> notes) {
    Chain chain = table.chains().get(name);
    Outcomes outcomes = new Outcomes();
    collectChainOutcomes(table, name, true, chain.hook.equals("forward"), outcomes);
    if (!outcomes.decided) {
      outcomes.mayDrop |= chain.policyDrop;
      outcomes.mayAccept |= !chain.policyDrop;
    }
    if (!outcomes.mayDrop) {
      return;
    }
    String subject = ControlCharacters.toSpaces("firewall chain " + table.name() + " " + name);
    if (chain.hook.equals("input")) {
      notes.add(
          Note.FIREWALL_BYPASSED.of(
              subject
                  + " does not filter load-balanced clients: they bypass the input hook."
                  + " Filter them in a prerouting chain with priority raw, or set"
                  + " dataplane = ipvs"));
      return;
    }
    String remedy =
        chain.hook.equals("forward")
            ? "traffic to and from the masq servers"
            : "untracked packets to the virtual IPs of gate services";
    if (outcomes.mayAccept) {
      notes.add(
          Note.FIREWALL_MAY_DROP.of(
              subject + " may drop load-balanced traffic; it must accept " + remedy));
    } else {
      blocks.add(subject + " drops all load-balanced traffic; make it accept " + remedy);
    }
  }

  /**
   * Follows the rules that can match.
   *
   * @param certain every new connection reaches this chain
   * @param dnat the connections have been translated
   */
  private static void collectChainOutcomes(
      Table table, String name, boolean certain, boolean dnat, Outcomes outcomes) {
    Chain chain = table.chains().get(name);
    if (chain == null || !outcomes.visited.add(name)) {
      return;
    }
    boolean reached = certain;
    for (Rule rule : chain.rules) {
      String condition = rule.condition();
      if (outcomes.decided || NEVER_MATCHES.matcher(condition).find()) {
        continue;
      }
      boolean always = condition.isEmpty() || (dnat && ALL_DNAT.matcher(condition).matches());
      switch (rule.verdict()) {
        case ACCEPT -> outcomes.mayAccept = true;
        case DROP -> outcomes.mayDrop = true;
        case JUMP -> collectChainOutcomes(table, rule.target(), reached && always, dnat, outcomes);
        case RETURN -> reached = false;
      }
      if (always && rule.verdict() != Verdict.JUMP) {
        outcomes.decided = reached;
        return;
      }
    }
  }
}
