package heartbeat4j.balancer.nft;

import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.TrafficDistribution;
import heartbeat4j.balancer.model.TrafficDistribution.Member;
import heartbeat4j.balancer.model.VirtualService;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;

/**
 * Approximates least-connection scheduling: a real server with more open connections for its weight
 * gets a smaller share of new ones. The kernel picks servers at random; this class repeatedly
 * adjusts the probabilities until the loads are equal.
 */
final class LeastConnections {
  /** The sum of the kernel weights, large enough to represent small adjustments. */
  private static final int WEIGHT_SUM = 10_000;

  /** The busiest server keeps this fraction of an equal share, so that its recovery shows. */
  private static final double SHARE_MIN = 0.02;

  /** The kernel is updated only if a weight changes by more than this fraction. */
  private static final double STEP_MIN = 0.1;

  private final Map<Endpoint, Double> fractions = new HashMap<>();
  private Optional<TrafficDistribution> last = Optional.empty();

  static boolean appliesTo(VirtualService service) {
    return List.of("lc", "wlc", "sed", "nq", "twos").contains(service.scheduler());
  }

  /**
   * Computes the next weights.
   *
   * @param openConnections gives a server's current number of connections
   */
  TrafficDistribution adjustWeights(
      TrafficDistribution distribution, ToIntFunction<Endpoint> openConnections) {
    List<Member> candidates = distribution.members().stream().filter(m -> m.weight() > 0).toList();
    fractions.keySet().retainAll(candidates.stream().map(Member::endpoint).toList());
    if (candidates.size() < 2 || distribution.fallback().isPresent()) {
      return distribution;
    }
    boolean weighted = !distribution.service().scheduler().equals("lc");
    double mean =
        candidates.stream()
                .mapToDouble(m -> connectionsPerWeight(m, openConnections, weighted))
                .sum()
            / candidates.size();
    double weights = candidates.stream().mapToDouble(m -> effectiveWeight(m, weighted)).sum();
    double sum = 0;
    for (Member candidate : candidates) {
      double equal = effectiveWeight(candidate, weighted) / weights;
      double before = fractions.getOrDefault(candidate.endpoint(), equal);
      double next =
          before * Math.sqrt(mean / connectionsPerWeight(candidate, openConnections, weighted));
      fractions.put(candidate.endpoint(), next);
      sum += next;
    }
    double minFraction = SHARE_MIN / candidates.size();
    List<Member> members = new ArrayList<>();
    for (Member member : distribution.members()) {
      if (member.weight() > 0) {
        double fraction = Math.max(minFraction, fractions.get(member.endpoint()) / sum);
        fractions.put(member.endpoint(), fraction);
        int weight = (int) Math.max(1, Math.round(fraction * WEIGHT_SUM));
        members.add(new Member(member.endpoint(), member.forward(), weight));
      } else {
        members.add(member);
      }
    }
    TrafficDistribution next =
        new TrafficDistribution(distribution.service(), members, distribution.fallback());
    last = last.filter(before -> hasSimilarWeights(before, next)).or(() -> Optional.of(next));
    return last.get();
  }

  private static boolean hasSimilarWeights(TrafficDistribution before, TrafficDistribution next) {
    if (before.members().size() != next.members().size()) {
      return false;
    }
    for (int i = 0; i < next.members().size(); i++) {
      Member one = before.members().get(i);
      Member other = next.members().get(i);
      if (!one.endpoint().equals(other.endpoint())
          || (one.weight() == 0) != (other.weight() == 0)
          || Math.abs(one.weight() - other.weight()) > STEP_MIN * one.weight()) {
        return false;
      }
    }
    return before.service().equals(next.service());
  }

  /** Counts the next connection too, so that the load is never 0. */
  private static double connectionsPerWeight(
      Member member, ToIntFunction<Endpoint> openConnections, boolean weighted) {
    return (openConnections.applyAsInt(member.endpoint()) + 1) / effectiveWeight(member, weighted);
  }

  private static double effectiveWeight(Member member, boolean weighted) {
    return weighted ? member.weight() : 1;
  }
}
