package heartbeat4j.protocol.model.message;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.NodeName;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The newest heartbeat of this daemon that the sender of a message has received. An acknowledgement
 * of another generation of this node does not count.
 *
 * @param asPeer according to the sender's ownership protocol; empty if the sender receives no
 *     heartbeats of this daemon, or does not report on its groups yet
 * @param asMember according to its ownership report or its member report, which also covers nodes
 *     that its ha.cf does not list; 0 for none
 */
public record Acknowledgement(OptionalLong asPeer, long asMember) {
  public static final Acknowledgement NONE = new Acknowledgement(OptionalLong.empty(), 0);

  /** Finds the acknowledgement of that generation of this node. */
  public static Acknowledgement in(Body body, NodeName self, Generation generation) {
    if (body instanceof Body.ResourceReport report) {
      return new Acknowledgement(inClaim(report.claim(), generation), 0);
    }
    if (!(body instanceof Body.Status status)) {
      return NONE;
    }
    List<OwnershipReport.Echo> members =
        status.members().map(MemberReport::echoes).orElse(List.of());
    long asMember = inEchoes(members, self, generation).orElse(0);
    if (status.ownership().isPresent()) {
      OptionalLong asPeer = inEchoes(status.ownership().get().echoes(), self, generation);
      return new Acknowledgement(asPeer, Math.max(asMember, asPeer.orElse(0)));
    }
    // A claim names no node: it refers to the other node of the sender's pair.
    boolean omitsUs = status.members().filter(it -> it.omitsMember(self)).isPresent();
    return new Acknowledgement(
        omitsUs ? OptionalLong.empty() : inClaim(status.claim(), generation), asMember);
  }

  private static OptionalLong inClaim(Optional<Body.Claim> claim, Generation generation) {
    return claim.isPresent() && claim.get().heard().equals(generation)
        ? OptionalLong.of(claim.get().acknowledged())
        : OptionalLong.empty();
  }

  private static OptionalLong inEchoes(
      List<OwnershipReport.Echo> echoes, NodeName self, Generation generation) {
    for (OwnershipReport.Echo echo : echoes) {
      if (echo.node().equals(self) && echo.generation().equals(generation)) {
        return OptionalLong.of(echo.beat());
      }
    }
    return OptionalLong.empty();
  }

  /** Whether the sender has received any heartbeat of this daemon. */
  public boolean isPresent() {
    return asPeer.isPresent() || asMember > 0;
  }
}
