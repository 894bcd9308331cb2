package heartbeat4j.protocol.ownership;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.placement.BundlePlacement;
import heartbeat4j.protocol.placement.HealthComparison;
import heartbeat4j.protocol.placement.PlacementContext;
import heartbeat4j.protocol.placement.PlacementFactory;
import heartbeat4j.protocol.placement.Ranking;
import heartbeat4j.protocol.safety.voting.Bundles;
import heartbeat4j.protocol.safety.voting.Candidacies;
import heartbeat4j.protocol.safety.voting.Candidacy;
import heartbeat4j.protocol.safety.voting.ClaimState;
import heartbeat4j.protocol.safety.voting.Electorate;
import heartbeat4j.protocol.safety.voting.Voting;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Gives each bundle its candidacy, its placement and its log, and combines them for the status. */
public final class BundleTable {
  private final RuleContext context;
  private final Voting voting;
  private final Electorate electorate;
  private final PlacementFactory factory;
  private final PlacementContext placementContext;
  private final Candidacies candidacies;
  private final Map<GroupName, BundlePlacement> placements = new LinkedHashMap<>();

  public BundleTable(
      CurrentPolicy policy, Collection<Peer> peers, PlacementFactory factory, RuleContext context) {
    LocalCondition local = context.condition();
    this.context = context;
    this.factory = factory;
    this.voting =
        new Voting(
            policy,
            peers,
            context.consistency(),
            context.transmitter(),
            local.memberChange(),
            local.admin(),
            local.selfFence());
    this.electorate = voting.electorate();
    this.placementContext =
        new PlacementContext(
            voting,
            new HealthComparison(electorate, local.checks(), local.health()),
            local.failbackSchedule(),
            context.outbox());
    this.candidacies = new Candidacies(policy.get(), context.resources(), this::newCandidacy);
  }

  private Candidacy newCandidacy(ClaimState claim) {
    BundlePlacement placement = factory.create(claim, placementContext);
    placements.put(claim.name(), placement);
    return new Candidacy(
        claim,
        voting,
        context.resources(),
        placement,
        new OwnershipLog(claim, placement, electorate, context.outbox()));
  }

  /** Drops the bundles that haresources no longer has, once they have stopped. */
  void dropRemovedBundles() {
    if (candidacies.dropRemovedBundles()) {
      placements.keySet().retainAll(candidacies.byName().keySet());
    }
  }

  public Voting voting() {
    return voting;
  }

  public Candidacies candidacies() {
    return candidacies;
  }

  public PlacementContext placementContext() {
    return placementContext;
  }

  Ranking ranking() {
    return placementContext.ranking();
  }

  BundlePlacement placementOf(Candidacy candidacy) {
    return placements.get(candidacy.name());
  }

  CandidacyExplanation explanationOf(Candidacy candidacy) {
    return new CandidacyExplanation(candidacy, placementOf(candidacy), placementContext);
  }

  Map<GroupName, List<NodeName>> ownersByGroup(Moment now) {
    Map<GroupName, List<NodeName>> owners = new LinkedHashMap<>();
    Map<GroupName, List<NodeName>> byBundle = electorate.ownersByBundle(now, candidacies.claims());
    for (Candidacy candidacy : candidacies.all()) {
      List<NodeName> nodes = byBundle.getOrDefault(candidacy.name(), List.of());
      candidacy
          .bundle()
          .groups()
          .forEach(line ->
              owners.put(line.name(), ownersUnderAnyName(line, withoutBarred(line, nodes))));
    }
    return owners;
  }

  /** A node may own a bundle without running the groups whose required checks fail there. */
  private List<NodeName> withoutBarred(Group line, List<NodeName> owners) {
    return owners.stream()
        .filter(it -> !voting.adminRules().mustStopForRequiredCheck(it, line.name()))
        .toList();
  }

  /** A peer with another member list may own the line under a name that this node cannot read. */
  private List<NodeName> ownersUnderAnyName(Group line, List<NodeName> byName) {
    return electorate.memberChange().blocksStarts()
        ? Stream.concat(
                byName.stream(), context.consistency().peersRunningUnderAnotherName(line).stream())
            .distinct()
            .toList()
        : byName;
  }

  /** Adds each group's owner, its target node and the reason to the status. */
  List<Status.GroupView> withExplanations(Moment now, List<Status.GroupView> views) {
    Map<GroupName, List<NodeName>> owners = ownersByGroup(now);
    Map<GroupName, UnaryOperator<Status.GroupView>> annotations = new LinkedHashMap<>();
    Bundles bundles = candidacies.bundles();
    candidacies
        .byName()
        .forEach((name, each) ->
            annotations.put(name, explanationOf(each).groupViewAnnotator(now, owners)));
    return views.stream()
        .map(it ->
            bundles.hasGroup(it.name())
                ? annotations.get(bundles.bundleNameOf(it.name())).apply(it)
                : it)
        .toList();
  }
}
