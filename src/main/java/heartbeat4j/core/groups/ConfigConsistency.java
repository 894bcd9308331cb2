package heartbeat4j.core.groups;

import static heartbeat4j.core.Notice.Level.INFO;
import static heartbeat4j.core.Notice.Level.WARN;

import heartbeat4j.core.Generation;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.message.ConfigDigest;
import heartbeat4j.core.message.ConfigDigest.Held;
import heartbeat4j.core.message.Message;
import heartbeat4j.core.message.OwnershipReport;
import heartbeat4j.core.policy.GroupMoves;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.resource.Resource;
import heartbeat4j.core.resource.ResourceIdentity;
import heartbeat4j.core.step.Outbox;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Detects haresources mismatches between nodes, and holds back starts that are unsafe during one.
 * Resource sets and group names are comparable only when the files match, so during a mismatch each
 * node also advertises its possibly running and its desired resources. A resource may start only if
 * no peer may be running it and the peers have acknowledged the intent to start it.
 */
public final class ConfigConsistency {
    /**
     * The relevant part of a peer's last heartbeat.
     *
     * @param identical its checksums equal this node's; cached, because every step needs it
     */
    private record PeerDigest(
            Generation generation,
            ConfigDigest files,
            long acknowledgedSequence,
            Optional<OwnershipReport> report,
            boolean identical) {
        PeerDigest comparedWith(SortedMap<String, String> checksums) {
            return new PeerDigest(
                    generation,
                    files,
                    acknowledgedSequence,
                    report,
                    files.sums().equals(checksums));
        }
    }

    /** The format of a mismatch warning. */
    private static final String MISMATCH =
            "%s; this is expected only while a change is being rolled out";

    /** The modes by checksum; precomputed, because every step needs them. */
    private static final NavigableMap<String, GroupMoves> MOVES = movesByChecksum();

    /** How many groups a warning names; the rest are counted. */
    private static final int NAMED_MAX = 3;

    private final Collection<Peer> peers;
    private List<Peer> members = List.of();
    private final Generation ownGeneration;
    private final Map<NodeName, PeerDigest> peerDigests = new LinkedHashMap<>();
    private final Map<NodeName, Generation> generationsAtReload = new TreeMap<>();
    private final Set<String> formerlyForeign = new TreeSet<>();
    private final Map<String, Long> advertisedSince = new LinkedHashMap<>();
    private final Map<GroupName, String> lineChecksums = new LinkedHashMap<>();
    private final Map<String, List<String>> checksumCache = new LinkedHashMap<>();
    private List<String> loggedMismatches = List.of();
    private long lastSequence;
    private long sequenceAtReload;
    private Policy policy;
    private SortedMap<String, String> checksums;

    /**
     * The digest of {@link #resourceChecksums} alone; cached, because nearly every step reports it.
     */
    private ConfigDigest plainDigest;

    public ConfigConsistency(Policy policy, Collection<Peer> peers, Generation ownGeneration) {
        this.policy = policy;
        this.peers = peers;
        this.ownGeneration = ownGeneration;
        computeChecksums(policy);
    }

    /** Applies a reload. A peer without checksums may still run resources that were its own. */
    public void setPolicy(Policy changed) {
        Set<String> ownNow = localResourceChecksums(changed);
        formerlyForeign.retainAll(ownNow);
        foreignResourceChecksums(policy).stream()
                .filter(checksum -> changed.nodes().size() <= 2 && ownNow.contains(checksum))
                .forEach(formerlyForeign::add);
        sequenceAtReload = lastSequence;
        generationsAtReload.clear();
        peers.forEach(peer -> generationsAtReload.put(peer.name(), peer.generation()));
        policy = changed;
        checksumCache.clear();
        computeChecksums(changed);
    }

    private void computeChecksums(Policy changed) {
        members = peers.stream().filter(peer -> changed.nodes().contains(peer.name())).toList();
        checksums = ConfigChecksums.of(changed);
        plainDigest = new ConfigDigest(checksums, Optional.empty());
        peerDigests.replaceAll((_, digest) -> digest.comparedWith(checksums));
        lineChecksums.clear();
        changed.groups()
                .forEach(
                        line ->
                                lineChecksums.put(
                                        line.name(), ConfigChecksums.lineChecksum(changed, line)));
    }

    private SortedSet<String> localResourceChecksums(Policy policy) {
        return resourceChecksums(policy, group -> group.preferredNode().equals(policy.self()));
    }

    private SortedSet<String> foreignResourceChecksums(Policy policy) {
        return resourceChecksums(policy, group -> !group.preferredNode().equals(policy.self()));
    }

    private SortedSet<String> resourceChecksums(Policy policy, Predicate<Group> selected) {
        return resourceChecksums(
                policy.groups().stream()
                        .filter(selected)
                        .flatMap(group -> group.resources().stream())
                        .toList());
    }

    // ---- peers' reports ----

    /** Records a message if it is the peer's newest heartbeat. */
    public void onMessage(Peer peer, Message message) {
        if (message.body() instanceof Body.Status status
                && message.header().sequence() == peer.lastHeartbeatSequence()) {
            peerDigests.put(
                    peer.name(),
                    new PeerDigest(
                                    peer.generation(),
                                    status.files(),
                                    acknowledgedSequence(status),
                                    status.ownership(),
                                    /* identical= */ false)
                            .comparedWith(checksums));
        }
    }

    private long acknowledgedSequence(Body.Status status) {
        return status.claim()
                .filter(claim -> claim.heard().equals(ownGeneration))
                .map(Body.Claim::acknowledged)
                .or(
                        () ->
                                status.ownership()
                                        .flatMap(report -> report.findEcho(policy.self()))
                                        .filter(echo -> echo.generation().equals(ownGeneration))
                                        .map(OwnershipReport.Echo::beat))
                .orElse(0L);
    }

    private List<Peer> livePeers() {
        List<Peer> others = new ArrayList<>(members);
        others.removeIf(peer -> peer.isDead() || peer.isShuttingDown());
        return others;
    }

    /** Whether any live peer matches; called several times per step. */
    private boolean anyLivePeerMatches(Predicate<Peer> filter) {
        for (Peer peer : members) {
            if (!peer.isDead() && !peer.isShuttingDown() && filter.test(peer)) {
                return true;
            }
        }
        return false;
    }

    private Optional<PeerDigest> lastDigest(Peer peer) {
        PeerDigest digest = peerDigests.get(peer.name());
        return digest != null && digest.generation().equals(peer.generation())
                ? Optional.of(digest)
                : Optional.empty();
    }

    /** Whether the peer's last heartbeat reports a different haresources. */
    public boolean hasDifferentHaresources(Peer peer) {
        return lastDigest(peer)
                .filter(digest -> !digest.identical())
                .map(digest -> digest.files().sums())
                .filter(peerChecksums -> !peerChecksums.isEmpty())
                .filter(
                        peerChecksums ->
                                !peerChecksums
                                        .get(ConfigDigest.GROUPS)
                                        .equals(checksums.get(ConfigDigest.GROUPS)))
                .isPresent();
    }

    private boolean checksumDiffers(Map<String, String> peerChecksums, String kind) {
        return peerChecksums.containsKey(kind)
                && checksums.containsKey(kind)
                && !peerChecksums.get(kind).equals(checksums.get(kind));
    }

    /** The peer's mode of moving groups; absent before the first heartbeat of its generation. */
    public Optional<GroupMoves> groupMovesOf(Peer peer) {
        return lastDigest(peer)
                .map(
                        digest ->
                                Optional.ofNullable(digest.files().sums().get(ConfigDigest.MOVES))
                                        .map(MOVES::get)
                                        .orElse(GroupMoves.AS_HEARTBEAT));
    }

    private static NavigableMap<String, GroupMoves> movesByChecksum() {
        NavigableMap<String, GroupMoves> moves = new TreeMap<>();
        for (GroupMoves each : GroupMoves.values()) {
            moves.put(ConfigChecksums.checksum(each.name()), each);
        }
        return moves;
    }

    /** Whether the peer advertises no checksums and has not restarted since the last reload. */
    private boolean lacksChecksums(Peer peer) {
        return peer.generation().equals(generationsAtReload.get(peer.name()))
                && lastDigest(peer).filter(digest -> !digest.files().sums().isEmpty()).isEmpty();
    }

    /** Whether any live peer advertises no checksums and has not restarted since the reload. */
    boolean anyPeerLacksChecksums() {
        return anyLivePeerMatches(this::lacksChecksums);
    }

    /** Whether a live peer reports that it may run the group. */
    boolean mayBeRunningOnPeer(GroupName group) {
        return anyLivePeerMatches(
                peer ->
                        lastDigest(peer)
                                .flatMap(PeerDigest::report)
                                .flatMap(report -> report.findEntry(group))
                                .filter(entry -> entry.stance().mayBeRunning())
                                .isPresent());
    }

    /** The checksum of this node's haresources. */
    public String haresourcesChecksum() {
        return checksums.get(ConfigDigest.GROUPS);
    }

    /** Whether all live peers have read the same haresources. */
    public boolean isHaresourcesAgreed() {
        return !anyLivePeerMatches(peer -> hasDifferentHaresources(peer) || lacksChecksums(peer));
    }

    /** Whether there are live peers, and all are heartbeat4j nodes with identical checksums. */
    public boolean isIdenticalOnAllPeers() {
        return checksums.containsKey(ConfigDigest.MOVES)
                && anyLivePeerMatches(_ -> true)
                && !anyLivePeerMatches(
                        peer -> lastDigest(peer).filter(PeerDigest::identical).isEmpty());
    }

    /** Whether all nodes have read and applied the same haresources, so that no start must wait. */
    boolean isAppliedEverywhere() {
        return isHaresourcesAgreed()
                && !anyLivePeerMatches(
                        peer ->
                                lastDigest(peer)
                                        .flatMap(digest -> digest.files().held())
                                        .isPresent());
    }

    /**
     * Storage has a second checksum of its device alone, so that the same disk is recognised even
     * with different mount options.
     */
    private List<String> checksumsOf(Resource resource) {
        return checksumCache.computeIfAbsent(
                resource.key().what(),
                what -> {
                    ResourceIdentity identity = ResourceIdentity.of(resource);
                    String device =
                            identity.kind() == ResourceIdentity.Kind.STORAGE
                                    ? identity.name()
                                    : what;
                    return Stream.of(what, device)
                            .distinct()
                            .map(ConfigChecksums::checksum)
                            .toList();
                });
    }

    /** Why the resource must not be started here now, as a clause. */
    Optional<String> startObstacle(Resource resource) {
        for (Peer peer : livePeers()) {
            for (String checksum : checksumsOf(resource)) {
                Optional<String> reason = startObstacle(peer, checksum);
                if (reason.isPresent()) {
                    return reason;
                }
            }
        }
        return Optional.empty();
    }

    private Optional<String> startObstacle(Peer peer, String checksum) {
        if (lacksChecksums(peer)) {
            return formerlyForeign.contains(checksum)
                    ? Optional.of(
                            "it belonged to %s before the reload; restart heartbeat there"
                                    .formatted(peer.name()))
                    : Optional.empty();
        }
        Optional<PeerDigest> last =
                lastDigest(peer).filter(digest -> !digest.files().sums().isEmpty());
        if (last.isEmpty()) {
            return Optional.empty();
        }
        PeerDigest digest = last.get();
        if (digest.acknowledgedSequence() == 0 && digest.report().isPresent()) {
            // The peer receives nothing from this node, so it cannot acknowledge. The ownership
            // rules hold back all starts while such a peer may run anything under another file.
            return Optional.empty();
        }
        if (digest.acknowledgedSequence() <= sequenceAtReload && sequenceAtReload > 0) {
            return Optional.of(peer.name() + " has not yet acknowledged the changed haresources");
        }
        if (!hasDifferentHaresources(peer)) {
            // The peer may still have to stop a resource that the new file has taken from it.
            return digest.files()
                            .held()
                            .filter(held -> Held.mayContain(held.runs(), checksum))
                            .isPresent()
                    ? Optional.of(peer.name() + " must stop it first")
                    : Optional.empty();
        }
        if (digest.files().held().isEmpty()
                || digest.acknowledgedSequence()
                        < advertisedSince.getOrDefault(checksum, Long.MAX_VALUE)) {
            return Optional.of(
                    "%s has a different haresources and has not yet acknowledged the start"
                            .formatted(peer.name()));
        }
        Held held = digest.files().held().get();
        boolean peerHasPriority = peer.name().compareTo(policy.self()) < 0;
        boolean busy =
                Held.mayContain(held.runs(), checksum)
                        || (peerHasPriority && Held.mayContain(held.wants(), checksum));
        return busy
                ? Optional.of("%s claims it under a different haresources".formatted(peer.name()))
                : Optional.empty();
    }

    /** Whether the peer's haresources differs and it has not yet listed its resources. */
    public boolean isResourceListPending(Peer peer) {
        return hasDifferentHaresources(peer)
                && lastDigest(peer).orElseThrow().files().held().isEmpty();
    }

    /** Selects the resources that are meant for one node and that the peer runs and keeps. */
    public List<Resource> resourcesAlsoActiveOn(Peer peer, List<Resource> resources) {
        Optional<Held> held = lastDigest(peer).flatMap(digest -> digest.files().held());
        return resources.stream()
                .filter(
                        it ->
                                held.isPresent()
                                        && runsAndWants(held.get(), it)
                                        && isSingleNodeResource(it))
                .toList();
    }

    /**
     * The live peers that run this line's resources under another group name. This happens while
     * one node is configured as a pair and the other for more nodes.
     */
    public List<NodeName> peersRunningUnderAnotherName(Group line) {
        return livePeers().stream()
                .filter(
                        peer ->
                                lastDigest(peer)
                                        .filter(
                                                it ->
                                                        ConfigChecksums.differInClusterSize(
                                                                checksums, it.files().sums()))
                                        .isPresent())
                .filter(peer -> !resourcesAlsoActiveOn(peer, line.resources()).isEmpty())
                .map(Peer::name)
                .toList();
    }

    /** The resource is meant for one node, and a live peer reports that it may run it. */
    boolean isActiveOnPeer(Resource resource) {
        Predicate<Held> runs =
                held ->
                        checksumsOf(resource).stream()
                                .anyMatch(checksum -> Held.mayContain(held.runs(), checksum));
        return anyLivePeerMatches(
                        peer ->
                                lastDigest(peer)
                                        .flatMap(it -> it.files().held())
                                        .filter(runs)
                                        .isPresent())
                && isSingleNodeResource(resource);
    }

    /** A resource that is only being probed or stopped is not wanted. */
    private boolean runsAndWants(Held held, Resource resource) {
        return checksumsOf(resource).stream()
                .anyMatch(
                        checksum ->
                                held.runs().contains(checksum) && held.wants().contains(checksum));
    }

    private boolean isSingleNodeResource(Resource resource) {
        return switch (ResourceIdentity.of(resource).kind()) {
            case ADDRESS -> true;
            case STATELESS -> false;
            case STORAGE, SERVICE ->
                    policy.groups().stream()
                                    .filter(line -> GroupLine.contains(line, resource))
                                    .map(Group::preferredNode)
                                    .distinct()
                                    .count()
                            <= 1;
        };
    }

    // ---- this node's report ----

    public ConfigDigest buildHeartbeatDigest(ResourceTable resources) {
        if (resources.isRegrouping() || anyLivePeerMatches(this::hasDifferentHaresources)) {
            return buildDigestWithResources(resources);
        }
        List<Resource> unconfirmed = resources.inheritedResources();
        return unconfirmed.isEmpty() ? plainDigest : buildDigest(unconfirmed, List.of());
    }

    /** The digest for a receiver that may know the resources under other group names. */
    public ConfigDigest buildDigestWithResources(ResourceTable resources) {
        return buildDigest(resources.possiblyRunningResources(), resources.wantedResources());
    }

    private ConfigDigest buildDigest(List<Resource> active, List<Resource> wanted) {
        Held held =
                new Held(
                        resourceChecksums(active),
                        resourceChecksums(wanted),
                        new TreeSet<>(lineChecksums.values()));
        return new ConfigDigest(checksums, Optional.of(held));
    }

    private SortedSet<String> resourceChecksums(List<Resource> resources) {
        SortedSet<String> checksums = new TreeSet<>();
        resources.forEach(resource -> checksums.addAll(checksumsOf(resource)));
        return checksums;
    }

    /** Records that a heartbeat with this digest was sent. */
    public void onHeartbeatSent(ConfigDigest files, long sequence) {
        lastSequence = sequence;
        SortedSet<String> advertised = new TreeSet<>();
        files.held().ifPresent(held -> advertised.addAll(held.runs()));
        files.held().ifPresent(held -> advertised.addAll(held.wants()));
        advertisedSince.keySet().retainAll(advertised);
        advertised.forEach(checksum -> advertisedSince.putIfAbsent(checksum, sequence));
    }

    // ---- messages for operators ----

    /** Logs each mismatch once, and logs when none is left. */
    public void logMismatches(Outbox outbox) {
        List<String> current = describeMismatches();
        if (current.equals(loggedMismatches)) {
            return;
        }
        current.stream()
                .filter(line -> !loggedMismatches.contains(line))
                .forEach(line -> outbox.log(WARN, line));
        if (current.isEmpty()) {
            outbox.log(INFO, "The configuration now matches on all live nodes.");
        }
        loggedMismatches = current;
    }

    /** The mismatches with peers' files, one sentence each. */
    public List<String> describeMismatches() {
        List<String> all = new ArrayList<>();
        for (Peer peer : livePeers()) {
            lastDigest(peer)
                    .filter(digest -> !digest.identical())
                    .ifPresent(digest -> addDifferences(peer.name(), digest.files(), all));
        }
        return all;
    }

    /** The files that differ from those of the peer: haresources, ha.cf or both. */
    public List<String> differingFiles(Peer peer) {
        SortedMap<String, String> theirs =
                lastDigest(peer).map(it -> it.files().sums()).orElse(checksums);
        List<String> kinds = differingChecksumKeys(theirs);
        List<String> files = new ArrayList<>();
        if (kinds.remove(ConfigDigest.GROUPS)) {
            files.add("haresources");
        }
        if (!kinds.isEmpty()) {
            files.add("ha.cf (%s)".formatted(String.join(", ", kinds)));
        }
        return files;
    }

    private List<String> differingChecksumKeys(SortedMap<String, String> theirs) {
        List<String> kinds = new ArrayList<>();
        theirs.keySet().stream().filter(kind -> checksumDiffers(theirs, kind)).forEach(kinds::add);
        if (ConfigChecksums.differInClusterSize(checksums, theirs)) {
            // The lines cannot be compared until the node lists match.
            kinds.removeAll(List.of(ConfigDigest.GROUPS, ConfigDigest.MOVES));
        }
        if (kinds.contains(ConfigDigest.GROUPS)) {
            // The default mode is derived from haresources.
            kinds.remove(ConfigDigest.MOVES);
        }
        return kinds;
    }

    private void addDifferences(NodeName node, ConfigDigest files, List<String> all) {
        List<String> kinds = differingChecksumKeys(files.sums());
        // The peer lists its lines only with its next heartbeat.
        if (kinds.remove(ConfigDigest.GROUPS) && files.held().isPresent()) {
            String lines = describeDifferingLines(files.held().get());
            all.add(
                    MISMATCH.formatted(
                            "haresources differs from that of %s: %s".formatted(node, lines)));
        }
        if (!kinds.isEmpty()) {
            String report = String.join(", ", kinds);
            all.add(
                    MISMATCH.formatted(
                            "ha.cf differs from that of %s: %s".formatted(node, report)));
        }
    }

    /** Names the lines that only this node has; the peer logs its own. */
    private String describeDifferingLines(Held held) {
        List<String> names =
                lineChecksums.entrySet().stream()
                        .filter(line -> !Held.mayContain(held.lines(), line.getValue()))
                        .map(line -> line.getKey().text())
                        .toList();
        String first = String.join(", ", names.subList(0, Math.min(NAMED_MAX, names.size())));
        String more =
                names.size() > NAMED_MAX ? " and %d more".formatted(names.size() - NAMED_MAX) : "";
        return names.isEmpty()
                ? "the peer has a line that is missing here"
                : "the line of " + first + more;
    }
}
