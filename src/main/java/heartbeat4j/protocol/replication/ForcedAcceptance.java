package heartbeat4j.protocol.replication;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.ReplicationAction;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.ReplicationRequest.AcceptLoss;
import heartbeat4j.protocol.replication.model.ReplicationRequest.Result;
import heartbeat4j.protocol.replication.register.Register;
import java.util.Optional;

/**
 * Accepts a loss like {@link LossAcceptance}, but without a majority: the operator vouches that the
 * missing members are off. It needs no proposal, so it runs alongside a start that waits for a
 * majority, and that start then continues with the new record.
 */
final class ForcedAcceptance {
  /**
   * The open request.
   *
   * @param lineage the number of the new lineage, once its record is being stored
   */
  private record Pending(long id, long shownVersion, Optional<Long> lineage) {}

  private final ReplicationContext context;
  private final TimelineStart timeline;
  private Optional<Pending> pending = Optional.empty();

  ForcedAcceptance(ReplicationContext context, TimelineStart timeline) {
    this.context = context;
    this.timeline = timeline;
  }

  boolean isNeededFor(AcceptLoss request) {
    return request.quorumOff() && lacksMajority();
  }

  private boolean lacksMajority() {
    return !context.register().isMajorityReporting() && !context.register().isMajorityLost();
  }

  void begin(long id, AcceptLoss request) {
    pending.ifPresent(_ -> end(Result.FAILED, "another ha replica accept-loss has replaced it"));
    pending = Optional.of(new Pending(id, request.version(), Optional.empty()));
    context.server().invalidate();
  }

  void cancel(long id) {
    pending = pending.filter(it -> it.id() != id);
  }

  void advance(Moment now) {
    if (pending.isEmpty()) {
      return;
    }
    Pending request = pending.get();
    if (request.lineage().isPresent()) {
      context
          .register()
          .chosen()
          .filter(it -> it.lineage().number() == request.lineage().get())
          .flatMap(_ -> timeline.ending(now))
          .ifPresent(it -> end(it.result(), it.text()));
    } else {
      context.server().current().ifPresent(observed -> decide(request, observed));
    }
  }

  private void decide(Pending request, ServerInspection observed) {
    Optional<String> refusal =
        LossAcceptance.findUnusableData(context, observed).or(() -> findRefusal(request));
    if (refusal.isPresent()) {
      end(Result.FAILED, refusal.get());
      return;
    }
    // The missing members may know later lineages. The clock gives a higher number than theirs.
    long known = Math.max(request.shownVersion(), context.peers().floorLineage());
    long version = Math.max(known + 1, context.wallSeconds());
    timeline.expect(version);
    context
        .register()
        .force(
            voters -> LossAcceptance.firstRecord(context, observed.state(), version, voters),
            context.wallSeconds());
    pending = Optional.of(new Pending(request.id(), request.shownVersion(), Optional.of(version)));
  }

  private Optional<String> findRefusal(Pending request) {
    Register register = context.register();
    long version = register.bestKnown().map(ReplicationRecord::version).orElse(0L);
    if (version != request.shownVersion() || !lacksMajority()) {
      return Optional.of(LossAcceptance.CHANGED);
    }
    return context.settings().members().stream()
        .filter(it -> !it.equals(context.self()))
        .flatMap(it -> findObjectionOf(it).stream())
        .findFirst();
  }

  private Optional<String> findObjectionOf(NodeName member) {
    PeerReports peers = context.peers();
    if (peers.isOffline(member)) {
      return Optional.empty();
    }
    if (!peers.isReporting(member)) {
      return Optional.of(
          "%s has not been declared dead; wait until ha status shows that".formatted(member));
    }
    if (peers.runsAsPrimary(member)) {
      return Optional.of("the primary runs on " + member);
    }
    return context
        .register()
        .newestShown()
        .filter(it -> it.names(member) && !it.names(context.self()))
        .map(_ ->
            ("%s is online, and the newest known record says that it has all commits; run this"
                    + " command there, or stop heartbeat there if its data is unusable")
                .formatted(member));
  }

  private void end(Result result, String text) {
    context.add(new ReplicationAction.Reply(pending.orElseThrow().id(), result, text));
    pending = Optional.empty();
  }
}
