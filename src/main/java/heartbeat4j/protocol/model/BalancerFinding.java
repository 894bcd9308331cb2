package heartbeat4j.protocol.model;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** A problem or note of the load balancer, with the code that scripts match. */
public record BalancerFinding(String code, String text) {
  /** The names are the codes in JSON: add, but never rename. */
  public enum Note {
    FIREWALL_BYPASSED,
    FIREWALL_MAY_DROP,
    NFTABLES_FALLBACK,
    SYNC_FOREIGN,
    SYNC_OFF,
    SYNC_ON;

    public BalancerFinding of(String text) {
      return new BalancerFinding(name().toLowerCase(Locale.ROOT), text);
    }
  }

  /** The problems, under the code that they have in the verdict, and then the notes. */
  public static List<BalancerFinding> listOf(List<String> problems, List<BalancerFinding> notes) {
    String code = "load_balancer_failed";
    return Stream.concat(problems.stream().map(it -> new BalancerFinding(code, it)), notes.stream())
        .toList();
  }

  public static List<String> textsOf(List<BalancerFinding> findings) {
    return findings.stream().map(BalancerFinding::text).toList();
  }
}
