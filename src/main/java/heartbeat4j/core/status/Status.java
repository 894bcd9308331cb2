package heartbeat4j.core.status;

import heartbeat4j.core.Generation;
import heartbeat4j.core.Holdings;
import heartbeat4j.core.LinkName;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.policy.Check;
import heartbeat4j.core.policy.Failback;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.resource.Resource;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A snapshot of a node's state and decisions, which {@code ha status} shows.
 *
 * @param state of this node: init, up or active
 * @param phase of the resource negotiation, in a word
 * @param settled false while groups move; {@code cl_status rscstatus} then says transition
 * @param pings how many ping nodes answer here and at the other node, a sentence; may be empty
 * @param quorum whether a majority hears this node; absent in a pair
 * @param fences the resets of dead nodes that are waited for
 * @param overlaps for how long two nodes can have one address, for each kind of failure
 * @param condition how far this node may be trusted to judge others
 * @param checks what this node watches, in the order of ha.cf
 * @param admin maintenance, standby and disabled groups
 * @param decisions the last ones, newest last
 */
public record Status(
        NodeName self,
        String state,
        String phase,
        boolean settled,
        Holdings holdings,
        Failback failback,
        Generation generation,
        List<Node> nodes,
        List<GroupView> groups,
        String pings,
        Optional<Quorate> quorum,
        List<Fence> fences,
        List<Overlap> overlaps,
        Condition condition,
        List<CheckView> checks,
        AdminStatus admin,
        List<Decision> decisions) {
    public Status {
        nodes = List.copyOf(nodes);
        groups = List.copyOf(groups);
        fences = List.copyOf(fences);
        overlaps = List.copyOf(overlaps);
        checks = List.copyOf(checks);
        decisions = List.copyOf(decisions);
    }

    /** The groups that may have an active resource on this node. */
    public List<Group> possiblyActive() {
        return groups.stream()
                .filter(group -> group.state().mayRun())
                .map(GroupView::line)
                .toList();
    }

    /** What a member of the cluster is. */
    public enum Kind {
        NORMAL,
        /** A host without our software, asked whether it is there. */
        PING
    }

    /**
     * A cluster member or ping node, in ha.cf order.
     *
     * @param state init, up, active, ping or dead
     * @param silentMillis since its last heartbeat or answer; absent when never heard, for a dead
     *     ping node, and for this node
     * @param holdings what it said that it holds, from its viewpoint; absent when not known
     * @param version of a peer's program; empty when not known
     */
    public record Node(
            NodeName name,
            Kind kind,
            boolean self,
            String state,
            Generation generation,
            OptionalLong silentMillis,
            Optional<Holdings> holdings,
            List<Link> links,
            String version) {
        public Node {
            links = List.copyOf(links);
        }

        /** Without a version. */
        public Node(
                NodeName name,
                Kind kind,
                boolean self,
                String state,
                Generation generation,
                OptionalLong silentMillis,
                Optional<Holdings> holdings,
                List<Link> links) {
            this(name, kind, self, state, generation, silentMillis, holdings, links, "");
        }
    }

    /** One heartbeat link to a node, with "up" or "dead". */
    public record Link(LinkName name, String state) {}

    /**
     * A resource group on this node.
     *
     * @param claimed this node is the one that should run it
     * @param reason why it is in this state, a sentence
     * @param standing who owns it; absent beside a node that speaks of sides only
     * @param wanted absent while no node would take it
     */
    public record GroupView(
            GroupName name,
            NodeName preferred,
            boolean claimed,
            GroupState state,
            String reason,
            Optional<Standing> standing,
            Optional<Wanted> wanted,
            List<ResourceView> resources) {
        public GroupView {
            resources = List.copyOf(resources);
        }

        /** What may run here of it, as a line of haresources. */
        Group line() {
            List<Resource> all = resources.stream().map(r -> Resource.parse(r.text())).toList();
            return new Group(name, preferred, all);
        }

        public GroupView because(String words) {
            return new GroupView(
                    name, preferred, claimed, state, words, standing, wanted, resources);
        }

        public GroupView placed(Optional<Standing> told, Optional<Wanted> where) {
            return new GroupView(name, preferred, claimed, state, reason, told, where, resources);
        }
    }

    /** Where the rules want a group, and why, a sentence. */
    public record Wanted(NodeName node, String because) {}

    /**
     * Who owns a group, as far as the nodes told.
     *
     * @param words what this node is about to do with it, and its votes; may be empty
     */
    public record Standing(List<NodeName> owners, String words) {
        public Standing {
            owners = List.copyOf(owners);
        }
    }

    /** Whether this node may own anything among more than two, and the figures in words. */
    public record Quorate(boolean present, String words) {}

    /** One resource and what its script last said: the verb, the verdict and the last line. */
    public record ResourceView(String text, String lastRun) {}

    /** What a group's scripts have achieved on this node. */
    public enum GroupState {
        /** Not yet asked since the daemon started. */
        UNKNOWN,
        STOPPED,
        STARTING,
        RUNNING,
        STOPPING,
        /** A start failed; everything of the group was stopped again. */
        FAILED,
        /** A stop failed and the resource still runs: the group must not start anywhere else. */
        BLOCKED;

        /** A resource of the group may be active. */
        public boolean mayRun() {
            return switch (this) {
                case STARTING, RUNNING, STOPPING, BLOCKED -> true;
                case UNKNOWN, STOPPED, FAILED -> false;
            };
        }
    }

    /**
     * A node whose groups are not taken before it was reset.
     *
     * @param device that should do it, or the node that has it
     * @param attempt the number of the present attempt, or of the next one
     * @param lastFailure why the one before failed; empty at the first
     * @param next after that time the next attempt begins; absent while one is under way
     * @param waitsFor what the next attempt waits for, a clause; may be empty
     */
    public record Fence(
            NodeName node,
            String device,
            long attempt,
            String lastFailure,
            Optional<Duration> next,
            String waitsFor) {}

    /**
     * For how long two nodes can have one address.
     *
     * @param when the kind of failure, a clause
     * @param atMost absent: as long as the failure lasts
     */
    public record Overlap(String when, Optional<Duration> atMost, String because) {}

    /**
     * What this node thinks of itself.
     *
     * @param health 0 is well, 4 is worst
     * @param words why it is not well, and what follows; empty when it is
     * @param tiebreaker how many tie-breakers answer here; empty without one
     * @param waits what is not done yet, and what has to happen first; and what the files of other
     *     nodes say otherwise
     * @param unheard by node, why it may not be heard or does not hear this one, where that is seen
     */
    public record Condition(
            int health,
            String words,
            String tiebreaker,
            List<String> waits,
            SortedMap<String, String> unheard) {
        /** Of a node that says nothing of itself. */
        public static final Condition WELL = new Condition(0, "", "", List.of(), new TreeMap<>());

        public Condition {
            waits = List.copyOf(waits);
            unheard = new TreeMap<>(unheard);
        }
    }

    /**
     * Something that is watched.
     *
     * @param check the rule, or one made of a monitor line, whose name is the resource's
     * @param good absent before the first answer
     * @param since for so long it has been that
     * @param row so many answers in a row spoke against that; at {@code fall} or {@code rise} it
     *     changes
     * @param words the last answer, for people; may be empty
     * @param answered so long ago; absent before the first answer
     */
    public record CheckView(
            Check check,
            Optional<Boolean> good,
            Optional<Duration> since,
            int row,
            String words,
            Optional<Duration> answered) {}

    /** What was decided, and why. */
    public record Decision(Moment at, String what, String because) {}
}
