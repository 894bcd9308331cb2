package heartbeat4j.protocol.heartbeat3;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.placement.BundlePlacement;
import heartbeat4j.protocol.placement.Move;
import heartbeat4j.protocol.placement.PlacementContext;
import heartbeat4j.protocol.placement.RequestSchedule;
import heartbeat4j.protocol.safety.voting.ClaimState;
import java.util.Map;

/**
 * Places a bundle when the peer uses Heartbeat 3's protocol. Such a peer takes only what it has
 * agreed to take, so a move is first offered, and an unowned bundle is not left to it.
 */
final class LegacyPlacement extends BundlePlacement {
  private final GroupName name;
  private final Map<GroupName, Move> offers;

  /**
   * Creates the placement of one bundle.
   *
   * @param offers receives the move that is due, until the bundle's next evaluation
   */
  LegacyPlacement(ClaimState claim, PlacementContext context, Map<GroupName, Move> offers) {
    super(claim, context);
    this.name = claim.name();
    this.offers = offers;
  }

  @Override
  public void beginEvaluation(Moment now, boolean mayRunOnPeer) {
    offers.remove(name);
    super.beginEvaluation(now, mayRunOnPeer);
  }

  @Override
  protected Moment earliestRequestAt(Moment now, RequestSchedule requests) {
    return requests.unownedSince();
  }

  @Override
  protected Advice beginMove(Move move) {
    offers.put(name, move);
    return new Advice.Keep();
  }
}
