package heartbeat4j.core.membership;

import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.policy.PingNodes;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.policy.Tiebreaker;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Outbox;

import java.util.LinkedHashMap;
import java.util.Map;

/** Pings the tie-breakers with every heartbeat, and tracks the latest reply of each. */
public final class TiebreakerWatch {
    private final Outbox outbox;
    private final Map<NodeName, Moment> answered = new LinkedHashMap<>();
    private Policy policy;

    public TiebreakerWatch(Policy policy, Outbox outbox) {
        this.outbox = outbox;
        setPolicy(policy);
    }

    public void setPolicy(Policy changed) {
        policy = changed;
        answered.keySet().retainAll(changed.tiebreaker().addresses());
    }

    public Tiebreaker policy() {
        return policy.tiebreaker();
    }

    /** Pings the tie-breakers, except those that {@link PingWatch} pings anyway. */
    public void ask(Moment now) {
        for (NodeName address : policy().addresses()) {
            if (policy.pings().find(address).isEmpty()) {
                outbox.add(new Action.Ping(PingWatch.question(now, address, PingNodes.HOST)));
            }
        }
    }

    /** Records a reply by the send time of its request, since it may have been delayed. */
    public void answered(NodeName address, Moment askedAt) {
        if (policy().addresses().contains(address)) {
            answered.merge(address, askedAt, Moment::later);
        }
    }

    /** The number of tie-breakers that have replied to a request sent after that moment. */
    public int reached(Moment since) {
        return (int) answered.values().stream().filter(at -> at.compareTo(since) > 0).count();
    }

    /** The send time of the newest request that was answered. */
    public Moment newest() {
        return answered.values().stream().reduce(Moment.LONG_AGO, Moment::later);
    }
}
