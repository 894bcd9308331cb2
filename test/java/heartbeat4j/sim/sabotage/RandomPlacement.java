package heartbeat4j.sim.sabotage;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.step.OwnershipReason;
import heartbeat4j.protocol.placement.BundlePlacement;
import heartbeat4j.protocol.placement.PlacementContext;
import heartbeat4j.protocol.safety.voting.ClaimState;
import heartbeat4j.protocol.safety.voting.Electorate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * A deliberately senseless placement, whose advice differs between nodes and changes at any time.
 */
final class RandomPlacement extends BundlePlacement {
  /** The advice lasts for up to this many keepalive intervals, so that elections can finish. */
  private static final int PERIOD_KEEPALIVES_MAX = 12;

  /** The advice for one period. */
  private record Draw(
      List<NodeName> nodes, boolean requests, boolean yields, boolean retries, Moment until) {}

  private final ClaimState claim;
  private final Electorate electorate;
  private final Random random;
  private final Runnable onRelease;
  private Draw draw;

  /** Given once in each period. */
  private Advice pending = new Advice.Keep();

  /**
   * Creates the placement of one bundle on one node.
   *
   * @param onRelease runs whenever an owner is advised to release its bundle
   */
  RandomPlacement(ClaimState claim, PlacementContext context, Random random, Runnable onRelease) {
    super(claim, context);
    this.claim = claim;
    this.electorate = context.voting().electorate();
    this.random = random;
    this.onRelease = onRelease;
    this.draw = newDraw(claim.stanceEnteredAt());
  }

  /** The nodes include this one, witnesses, and nodes that are dead or in standby. */
  private Draw newDraw(Moment now) {
    List<NodeName> nodes = new ArrayList<>(electorate.policy().nodes());
    Collections.shuffle(nodes, random);
    Duration period =
        electorate.policy().timing().keepaliveIntervals(1 + random.nextInt(PERIOD_KEEPALIVES_MAX));
    return new Draw(
        nodes,
        random.nextInt(4) > 0,
        random.nextInt(6) == 0,
        random.nextBoolean(),
        now.plus(period));
  }

  @Override
  public void beginEvaluation(Moment now, boolean occupied) {
    super.beginEvaluation(now, occupied);
    if (now.hasReached(draw.until())) {
      draw = newDraw(now);
      pending =
          switch (random.nextInt(6)) {
            case 0 ->
                new Advice.HandOver(
                    draw.nodes().getLast(), OwnershipReason.FAILBACK, "random advice");
            case 1 -> new Advice.LeaveToOthers();
            default -> new Advice.Keep();
          };
    }
  }

  @Override
  public List<NodeName> ownersByPriority() {
    return claim.bundle().order().stream()
        .sorted(Comparator.comparingInt(draw.nodes()::indexOf))
        .toList();
  }

  @Override
  public boolean shouldRequestVotes(Moment now) {
    return draw.requests();
  }

  @Override
  public boolean shouldYieldToBetterNode(Moment now) {
    return draw.yields();
  }

  @Override
  public Advice adviseOwner(Moment now) {
    Advice advice = pending;
    pending = new Advice.Keep();
    if (!(advice instanceof Advice.Keep)) {
      onRelease.run();
    }
    return advice;
  }

  @Override
  public Optional<NodeName> successor(Moment now) {
    return Optional.of(draw.nodes().getLast());
  }

  @Override
  public boolean shouldRetryFailedStart(Moment now) {
    return draw.retries();
  }

  @Override
  public boolean mayChangeOnAnyHeartbeat() {
    return draw.yields();
  }

  @Override
  public Moment wakeAt(Moment now) {
    return draw.until();
  }
}
