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
            long ourBeat,
            Optional<OwnershipReport> report,
            boolean identical) {
        PeerDigest comparedWith(SortedMap<String, String> sums) {
            return new PeerDigest(generation, files, ourBeat, report, files.sums().equals(sums));
        }
    }

    /** The format of a mismatch warning. */
    private static final String MISMATCH =
            "%s; this is expected only while a change is being rolled out";

    /** The modes by checksum; precomputed, because every step needs them. */
    private static final NavigableMap<String, GroupMoves> MOVES = movesBySum();

    /** How many groups a warning names; the rest are counted. */
    private static final int NAMED_MAX = 3;

    private final Collection<Peer> peers;
    private List<Peer> members = List.of();
    private final Generation ownGeneration;
    private final Map<NodeName, PeerDigest> received = new LinkedHashMap<>();
    private final Map<NodeName, Generation> before = new TreeMap<>();
    private final Set<String> formerlyForeign = new TreeSet<>();
    private final Map<String, Long> advertisedSince = new LinkedHashMap<>();
    private final Map<GroupName, String> lines = new LinkedHashMap<>();
    private final Map<String, List<String>> known = new LinkedHashMap<>();
    private List<String> logged = List.of();
    private long lastBeat;
    private long changedAfter;
    private Policy policy;
    private SortedMap<String, String> sums;

    /** The digest of {@link #sums} alone; cached, because nearly every step reports it. */
    private ConfigDigest plainDigest;

    public ConfigConsistency(Policy policy, Collection<Peer> peers, Generation ownGeneration) {
        this.policy = policy;
        this.peers = peers;
        this.ownGeneration = ownGeneration;
        read(policy);
    }

    /** Applies a reload. A peer without checksums may still run resources that were its own. */
    public void setPolicy(Policy changed) {
        Set<String> ownNow = localChecksums(changed);
        formerlyForeign.retainAll(ownNow);
        foreignChecksums(policy).stream()
                .filter(sum -> changed.nodes().size() <= 2 && ownNow.contains(sum))
                .forEach(formerlyForeign::add);
        changedAfter = lastBeat;
        before.clear();
        peers.forEach(peer -> before.put(peer.name(), peer.generation()));
        policy = changed;
        known.clear();
        read(changed);
    }

    private void read(Policy changed) {
        members = peers.stream().filter(peer -> changed.nodes().contains(peer.name())).toList();
        sums = ConfigChecksums.of(changed);
        plainDigest = new ConfigDigest(sums, Optional.empty());
        received.replaceAll((_, digest) -> digest.comparedWith(sums));
        lines.clear();
        changed.groups()
                .forEach(line -> lines.put(line.name(), ConfigChecksums.line(changed, line)));
    }

    private SortedSet<String> localChecksums(Policy policy) {
        return sums(policy, group -> group.preferred().equals(policy.self()));
    }

    private SortedSet<String> foreignChecksums(Policy policy) {
        return sums(policy, group -> !group.preferred().equals(policy.self()));
    }

    private SortedSet<String> sums(Policy policy, Predicate<Group> selected) {
        return sums(
                policy.groups().stream()
                        .filter(selected)
                        .flatMap(group -> group.resources().stream())
                        .toList());
    }

    // ---- peers' reports ----

    /** Records a message if it is the peer's newest heartbeat. */
    public void received(Peer peer, Message message) {
        if (message.body() instanceof Body.Status status
                && message.header().sequence() == peer.lastStatusSequence()) {
            received.put(
                    peer.name(),
                    new PeerDigest(
                                    peer.generation(),
                                    status.files(),
                                    echo(status),
                                    status.ownership(),
                                    /* identical= */ false)
                            .comparedWith(sums));
        }
    }

    private long echo(Body.Status status) {
        return status.claim()
                .filter(claim -> claim.heard().equals(ownGeneration))
                .map(Body.Claim::acknowledged)
                .or(
                        () ->
                                status.ownership()
                                        .flatMap(report -> report.echo(policy.self()))
                                        .filter(echo -> echo.generation().equals(ownGeneration))
                                        .map(OwnershipReport.Echo::beat))
                .orElse(0L);
    }

    private List<Peer> others() {
        List<Peer> others = new ArrayList<>(members);
        others.removeIf(peer -> peer.dead() || peer.shuttingDown());
        return others;
    }

    /** Whether any live peer matches; called several times per step. */
    private boolean any(Predicate<Peer> rule) {
        for (Peer peer : members) {
            if (!peer.dead() && !peer.shuttingDown() && rule.test(peer)) {
                return true;
            }
        }
        return false;
    }

    private Optional<PeerDigest> lastDigest(Peer peer) {
        PeerDigest digest = received.get(peer.name());
        return digest != null && digest.generation().equals(peer.generation())
                ? Optional.of(digest)
                : Optional.empty();
    }

    /** Whether the peer's last heartbeat reports a different haresources. */
    public boolean differs(Peer peer) {
        return lastDigest(peer)
                .filter(digest -> !digest.identical())
                .map(digest -> digest.files().sums())
                .filter(lastDigest -> !lastDigest.isEmpty())
                .filter(
                        lastDigest ->
                                !lastDigest
                                        .get(ConfigDigest.GROUPS)
                                        .equals(sums.get(ConfigDigest.GROUPS)))
                .isPresent();
    }

    private boolean differs(Map<String, String> lastDigest, String kind) {
        return lastDigest.containsKey(kind)
                && sums.containsKey(kind)
                && !lastDigest.get(kind).equals(sums.get(kind));
    }

    /** The peer's mode of moving groups; absent before the first heartbeat of its generation. */
    public Optional<GroupMoves> moves(Peer peer) {
        return lastDigest(peer)
                .map(
                        digest ->
                                Optional.ofNullable(digest.files().sums().get(ConfigDigest.MOVES))
                                        .map(MOVES::get)
                                        .orElse(GroupMoves.AS_HEARTBEAT));
    }

    private static NavigableMap<String, GroupMoves> movesBySum() {
        NavigableMap<String, GroupMoves> moves = new TreeMap<>();
        for (GroupMoves each : GroupMoves.values()) {
            moves.put(ConfigChecksums.sum(each.name()), each);
        }
        return moves;
    }

    /** Whether the peer advertises no checksums and has not restarted since the last reload. */
    private boolean lacksChecksums(Peer peer) {
        return peer.generation().equals(before.get(peer.name()))
                && lastDigest(peer).filter(digest -> !digest.files().sums().isEmpty()).isEmpty();
    }

    /** Whether any live peer advertises no checksums and has not restarted since the reload. */
    boolean anyLacksChecksums() {
        return any(this::lacksChecksums);
    }

    /** Whether a live peer reports that it may run the group. */
    boolean occupied(GroupName group) {
        return any(
                peer ->
                        lastDigest(peer)
                                .flatMap(PeerDigest::report)
                                .flatMap(report -> report.entry(group))
                                .filter(entry -> entry.stance().occupies())
                                .isPresent());
    }

    /** The checksum of this node's haresources. */
    public String haresources() {
        return sums.get(ConfigDigest.GROUPS);
    }

    /** Whether all live peers have read the same haresources. */
    public boolean agreed() {
        return !any(peer -> differs(peer) || lacksChecksums(peer));
    }

    /** Whether there are live peers, and all are heartbeat4j nodes with identical checksums. */
    public boolean identical() {
        return sums.containsKey(ConfigDigest.MOVES)
                && any(_ -> true)
                && !any(peer -> lastDigest(peer).filter(PeerDigest::identical).isEmpty());
    }

    /** Whether all nodes have read and applied the same haresources, so that no start must wait. */
    boolean complete() {
        return agreed()
                && !any(
                        peer ->
                                lastDigest(peer)
                                        .flatMap(digest -> digest.files().held())
                                        .isPresent());
    }

    /**
     * Storage has a second checksum, of its device alone: other mount options make no other disk.
     */
    private List<String> checksums(Resource resource) {
        return known.computeIfAbsent(
                resource.key().what(),
                what -> {
                    ResourceIdentity identity = ResourceIdentity.of(resource);
                    String device =
                            identity.kind() == ResourceIdentity.Kind.STORAGE
                                    ? identity.name()
                                    : what;
                    return Stream.of(what, device).distinct().map(ConfigChecksums::sum).toList();
                });
    }

    /** Why the resource must not be started here now, as a clause. */
    Optional<String> elsewhere(Resource resource) {
        for (Peer peer : others()) {
            for (String sum : checksums(resource)) {
                Optional<String> why = elsewhere(peer, sum);
                if (why.isPresent()) {
                    return why;
                }
            }
        }
        return Optional.empty();
    }

    private Optional<String> elsewhere(Peer peer, String sum) {
        if (lacksChecksums(peer)) {
            return formerlyForeign.contains(sum)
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
        if (digest.ourBeat() == 0 && digest.report().isPresent()) {
            // The peer receives nothing from this node, so it cannot acknowledge. The ownership
            // rules hold back all starts while such a peer may run anything under another file.
            return Optional.empty();
        }
        if (digest.ourBeat() <= changedAfter && changedAfter > 0) {
            return Optional.of(peer.name() + " has not yet acknowledged the changed haresources");
        }
        if (!differs(peer)) {
            // The peer may still have to stop a resource that the new file has taken from it.
            return digest.files().held().filter(held -> Held.names(held.runs(), sum)).isPresent()
                    ? Optional.of(peer.name() + " must stop it first")
                    : Optional.empty();
        }
        if (digest.files().held().isEmpty()
                || digest.ourBeat() < advertisedSince.getOrDefault(sum, Long.MAX_VALUE)) {
            return Optional.of(
                    "%s has a different haresources and has not yet acknowledged the start"
                            .formatted(peer.name()));
        }
        Held held = digest.files().held().get();
        boolean theirTurn = peer.name().compareTo(policy.self()) < 0;
        boolean busy = Held.names(held.runs(), sum) || (theirTurn && Held.names(held.wants(), sum));
        return busy
                ? Optional.of("%s claims it under a different haresources".formatted(peer.name()))
                : Optional.empty();
    }

    /** Whether the peer's haresources differs and it has not yet listed its resources. */
    public boolean owesResources(Peer peer) {
        return differs(peer) && lastDigest(peer).orElseThrow().files().held().isEmpty();
    }

    /** Selects the resources that are meant for one node and that the peer runs and keeps. */
    public List<Resource> alsoActiveOn(Peer peer, List<Resource> resources) {
        Optional<Held> held = lastDigest(peer).flatMap(digest -> digest.files().held());
        return resources.stream()
                .filter(it -> held.isPresent() && keeps(held.get(), it) && exclusive(it))
                .toList();
    }

    /**
     * The live peers that run the line under another name, as one of a pair does for one of three.
     */
    public List<NodeName> runningUnderAnotherName(Group line) {
        return others().stream()
                .filter(
                        peer ->
                                lastDigest(peer)
                                        .filter(
                                                it ->
                                                        ConfigChecksums.differInSize(
                                                                sums, it.files().sums()))
                                        .isPresent())
                .filter(peer -> !alsoActiveOn(peer, line.resources()).isEmpty())
                .map(Peer::name)
                .toList();
    }

    /** The resource is meant for one node, and a live peer reports that it may run it. */
    boolean activeOnPeer(Resource resource) {
        Predicate<Held> runs =
                held -> checksums(resource).stream().anyMatch(sum -> Held.names(held.runs(), sum));
        return any(
                        peer ->
                                lastDigest(peer)
                                        .flatMap(it -> it.files().held())
                                        .filter(runs)
                                        .isPresent())
                && exclusive(resource);
    }

    /** A resource that is only being probed or stopped is not wanted. */
    private boolean keeps(Held held, Resource resource) {
        return checksums(resource).stream()
                .anyMatch(sum -> held.runs().contains(sum) && held.wants().contains(sum));
    }

    private boolean exclusive(Resource resource) {
        return switch (ResourceIdentity.of(resource).kind()) {
            case ADDRESS -> true;
            case STATELESS -> false;
            case STORAGE, SERVICE ->
                    policy.groups().stream()
                                    .filter(line -> GroupLine.names(line, resource))
                                    .map(Group::preferred)
                                    .distinct()
                                    .count()
                            <= 1;
        };
    }

    // ---- this node's report ----

    public ConfigDigest report(ResourceTable resources) {
        if (resources.changing() || any(this::differs)) {
            return reportWithResources(resources);
        }
        List<Resource> unconfirmed = resources.unconfirmed();
        return unconfirmed.isEmpty() ? plainDigest : files(unconfirmed, List.of());
    }

    /** The digest for a receiver that may know the resources under other group names. */
    public ConfigDigest reportWithResources(ResourceTable resources) {
        return files(resources.running(), resources.wanted());
    }

    private ConfigDigest files(List<Resource> active, List<Resource> wanted) {
        Held held = new Held(sums(active), sums(wanted), new TreeSet<>(lines.values()));
        return new ConfigDigest(sums, Optional.of(held));
    }

    private SortedSet<String> sums(List<Resource> resources) {
        SortedSet<String> sums = new TreeSet<>();
        resources.forEach(resource -> sums.addAll(checksums(resource)));
        return sums;
    }

    /** Records that a heartbeat with this digest was sent. */
    public void sent(ConfigDigest files, long beat) {
        lastBeat = beat;
        SortedSet<String> logged = new TreeSet<>();
        files.held().ifPresent(held -> logged.addAll(held.runs()));
        files.held().ifPresent(held -> logged.addAll(held.wants()));
        advertisedSince.keySet().retainAll(logged);
        logged.forEach(sum -> advertisedSince.putIfAbsent(sum, beat));
    }

    // ---- messages for operators ----

    /** Logs each mismatch once, and logs when none is left. */
    public void logMismatches(Outbox outbox) {
        List<String> now = differences();
        if (now.equals(logged)) {
            return;
        }
        now.stream()
                .filter(line -> !logged.contains(line))
                .forEach(line -> outbox.announce(WARN, line));
        if (now.isEmpty()) {
            outbox.announce(INFO, "The configuration now matches on all live nodes.");
        }
        logged = now;
    }

    /** The mismatches with peers' files, one sentence each. */
    public List<String> differences() {
        List<String> all = new ArrayList<>();
        for (Peer peer : others()) {
            lastDigest(peer)
                    .filter(digest -> !digest.identical())
                    .ifPresent(digest -> compare(peer.name(), digest.files(), all));
        }
        return all;
    }

    /** The files that differ from those of the peer: haresources, ha.cf or both. */
    public List<String> differingFiles(Peer peer) {
        SortedMap<String, String> theirs =
                lastDigest(peer).map(it -> it.files().sums()).orElse(sums);
        List<String> kinds = differingKinds(theirs);
        List<String> files = new ArrayList<>();
        if (kinds.remove(ConfigDigest.GROUPS)) {
            files.add("haresources");
        }
        if (!kinds.isEmpty()) {
            files.add("ha.cf (%s)".formatted(String.join(", ", kinds)));
        }
        return files;
    }

    private List<String> differingKinds(SortedMap<String, String> theirs) {
        List<String> kinds = new ArrayList<>();
        theirs.keySet().stream().filter(kind -> differs(theirs, kind)).forEach(kinds::add);
        if (ConfigChecksums.differInSize(sums, theirs)) {
            // The lines cannot be compared until the node lists match.
            kinds.removeAll(List.of(ConfigDigest.GROUPS, ConfigDigest.MOVES));
        }
        if (kinds.contains(ConfigDigest.GROUPS)) {
            // The default mode is derived from haresources.
            kinds.remove(ConfigDigest.MOVES);
        }
        return kinds;
    }

    private void compare(NodeName node, ConfigDigest files, List<String> all) {
        List<String> kinds = differingKinds(files.sums());
        // The peer lists its lines only with its next heartbeat.
        if (kinds.remove(ConfigDigest.GROUPS) && files.held().isPresent()) {
            String lines = lines(files.held().get());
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
    private String lines(Held held) {
        List<String> names =
                lines.entrySet().stream()
                        .filter(line -> !Held.names(held.lines(), line.getValue()))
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
