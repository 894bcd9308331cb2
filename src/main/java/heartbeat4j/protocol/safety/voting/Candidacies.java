package heartbeat4j.protocol.safety.voting;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.resources.ResourceTable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The {@link Candidacy} of each bundle in haresources, and of removed ones until they stop. */
public final class Candidacies {
  private final ResourceTable resources;
  private final Function<ClaimState, Candidacy> factory;

  /** Keyed by bundle name, which is the name that nodes exchange. */
  private final Map<GroupName, Candidacy> byName = new LinkedHashMap<>();

  private final List<ClaimState> claims = new ArrayList<>();
  private Bundles bundles;
  private long revision = -1;

  public Candidacies(
      Policy policy, ResourceTable resources, Function<ClaimState, Candidacy> factory) {
    this.resources = resources;
    this.factory = factory;
    this.bundles = new Bundles(policy, List.of());
  }

  /** Applies the current haresources; returns true if its lines may have changed. */
  public boolean syncWithConfig(Moment now, Policy policy, Phase phase) {
    if (revision == resources.revision()) {
      return false;
    }
    revision = resources.revision();
    Bundles before = bundles;
    bundles = new Bundles(policy, resources.effectiveGroups());
    for (Bundle bundle : bundles.all()) {
      Candidacy candidacy = byName.computeIfAbsent(bundle.name(), _ -> newCandidacy(now, bundle));
      candidacy.replaceBundle(bundle);
      // A part that is split off must not be reported as idle, even for one heartbeat.
      if (before.isMergedIntoAnother(bundle.name()) && phase.isStable()) {
        candidacy.markFoundIfRegrouped(now);
      }
    }
    // A group that moved to another bundle is no longer tracked under the old name.
    all().stream()
        .filter(each -> !isConfigured(each))
        .forEach(each -> each.replaceBundle(each.bundle().withoutGroups(bundles::hasGroup)));
    return true;
  }

  private Candidacy newCandidacy(Moment now, Bundle bundle) {
    ClaimState claim = new ClaimState(now, bundle, resources);
    claims.add(claim);
    return factory.apply(claim);
  }

  /** Drops the removed bundles that have stopped; returns true if there was one. */
  public boolean dropRemovedBundles() {
    boolean dropped =
        all().removeIf(each -> !isConfigured(each) && each.claim().areAllGroupsStopped());
    if (dropped) {
      claims.removeIf(claim -> !byName.containsKey(claim.name()));
    }
    return dropped;
  }

  /** The claims of all candidacies, for the rules that only read them. */
  public List<ClaimState> claims() {
    return Collections.unmodifiableList(claims);
  }

  /** The bundles of the current haresources. */
  public Bundles bundles() {
    return bundles;
  }

  /** A live view of all candidacies. */
  public Collection<Candidacy> all() {
    return byName.values();
  }

  public Map<GroupName, Candidacy> byName() {
    return byName;
  }

  /** The candidacies by part name, since each part is voted on. */
  Map<GroupName, Candidacy> indexByPart() {
    return bundles.indexByPart(byName);
  }

  /** Looks up a candidacy by group name or bundle name. */
  public Optional<Candidacy> find(GroupName group) {
    return Optional.ofNullable(byName.get(bundles.bundleNameOf(group)));
  }

  boolean isConfigured(Candidacy candidacy) {
    return bundles.contains(candidacy.name());
  }

  /** The groups of the bundles that this node owns. */
  public List<GroupName> ownedGroups() {
    return all().stream()
        .filter(it -> it.stance() == Stance.OWNING)
        .flatMap(it -> it.bundle().groupNames().stream())
        .toList();
  }

  /** This node's stance and vote for each name, as its heartbeats report them. */
  List<OwnershipReport.Entry> buildReportEntries(
      Moment now, Voter voter, Phase phase, boolean pair) {
    List<OwnershipReport.Entry> entries = new ArrayList<>();
    Map<GroupName, Candidacy> byPart = indexByPart();
    for (GroupName group : voter.namesToVoteOn(byPart)) {
      Optional<Candidacy> candidacy = Optional.ofNullable(byPart.get(group));
      OwnershipReport.Entry entry =
          new OwnershipReport.Entry(
              group,
              candidacy.map(it -> it.reportedStance(phase, pair)).orElse(Stance.IDLE),
              voter.reportedVote(now, group),
              candidacy.flatMap(it -> it.claim().handover()));
      if (!entry.isEmpty() && entries.size() < OwnershipReport.ENTRIES_MAX) {
        entries.add(entry);
      }
    }
    return entries;
  }
}
