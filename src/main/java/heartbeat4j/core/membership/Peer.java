package heartbeat4j.core.membership;

import heartbeat4j.core.Generation;
import heartbeat4j.core.Holdings;
import heartbeat4j.core.LinkName;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.NodeUuid;
import heartbeat4j.core.membership.Membership.LifeChange;
import heartbeat4j.core.message.AddressReport;
import heartbeat4j.core.message.AdminReport;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.message.FencingState;
import heartbeat4j.core.message.HealthReport;
import heartbeat4j.core.message.Message;
import heartbeat4j.core.policy.AddressLease;
import heartbeat4j.core.policy.Policy;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** What is known of one other node: its life, its state, when it was heard and over which links. */
public final class Peer {
    public static final String INIT = "init";
    public static final String UP = "up";
    public static final String ACTIVE = "active";
    public static final String DEAD = "dead";

    /** After a cut both need so many heartbeats to hear each other again. */
    public static final int DEAF_BEATS = 3;

    /** Half of what can be repeated; from here on client programs wait, as with Heartbeat. */
    static final int UNACKNOWLEDGED_MAX = Transmitter.HISTORY_MAX / 2;

    /** What a message is worth; only the first two are acted on. */
    public enum Worth {
        HEARTBEAT,
        NEWS,
        OF_AN_OLDER_LIFE,
        BEFORE_A_HEARTBEAT,
        ARRIVED_BEFORE,
        ARRIVED_ELSEWHERE
    }

    /** What a message has changed. */
    public record Heard(Worth worth, LifeChange change, boolean linkCameUp) {}

    /** A link of the peer, as heard from here. */
    public static final class LinkHearing {
        private Moment lastHeard;
        private boolean up;

        LinkHearing(Moment since) {
            lastHeard = since;
        }

        public boolean up() {
            return up;
        }

        /** Judged by how long the link has been silent. */
        public boolean silentFor(Moment now, Duration limit) {
            return now.reached(lastHeard.plus(limit));
        }

        Moment lastHeard() {
            return lastHeard;
        }

        void lost() {
            up = false;
        }
    }

    private final NodeName name;
    private final ReceiveWindow window;
    private final Map<LinkName, LinkHearing> links = new LinkedHashMap<>();
    private NodeUuid uuid = NodeUuid.UNKNOWN;
    private Generation generation = Generation.UNKNOWN;
    private String state = INIT;

    /** As the state says; asked for each group and node. */
    private boolean dead;

    private boolean heard;
    private boolean remembered;
    private boolean left;
    private boolean departed;
    private boolean advertisesReception;
    private Moment deafSince = Moment.NEVER;
    private Moment lastStatus;
    private long lastStatusSequence;
    private Duration deadtime;
    private long acknowledged;
    private AddressReport addresses = AddressReport.NONE;
    private PeerEndpoints endpoints = PeerEndpoints.NONE;
    private FencingState fence = FencingState.NONE;
    private HealthReport fitness = HealthReport.WELL;
    private Optional<AdminReport> admin = Optional.empty();
    private String version = "";

    public Peer(NodeName name, Moment now, Duration deadtime, Jitter jitter) {
        this.name = name;
        this.lastStatus = now;
        this.deadtime = deadtime;
        this.window = new ReceiveWindow(jitter);
    }

    /** It was heard in a former life of ours. */
    void remember(FormerLife.Told told) {
        remembered = true;
        deadtime = told.deadtime();
        addresses = told.addresses();
        endpoints = told.endpoints();
    }

    /** What a next life of ours has to know of it. */
    FormerLife.Told told() {
        return new FormerLife.Told(deadtime, addresses, endpoints);
    }

    public NodeName name() {
        return name;
    }

    NodeUuid uuid() {
        return uuid;
    }

    public Generation generation() {
        return generation;
    }

    public String state() {
        return state;
    }

    public boolean dead() {
        return dead;
    }

    /** Heard in this life of ours and not dead. */
    public boolean alive() {
        return heard && !dead();
    }

    public boolean heard() {
        return heard;
    }

    /** Heard in this life of ours or in a former one: what it tells of itself is known. */
    public boolean known() {
        return heard || remembered;
    }

    /** It reassembles segments and reports rollbacks, according to its last heartbeat. */
    public boolean advertisesReception() {
        return advertisesReception;
    }

    /** From its last heartbeat; Heartbeat 3 and earlier releases send none. */
    public Optional<AdminReport> admin() {
        return admin;
    }

    /** Of its program; empty while unknown. */
    public String version() {
        return version;
    }

    /** What it said of resets last. */
    public FencingState fence() {
        return fence;
    }

    /** It says that it stops; its last heartbeats may still come. Returns true the first time. */
    boolean leave() {
        boolean first = !left;
        left = true;
        return first;
    }

    /** It is silent because it has left in order. */
    public boolean departed() {
        return departed || left;
    }

    /** By its own words it hears this life of ours, or does not. */
    public void hears(Moment now, boolean us) {
        deafSince = us ? Moment.NEVER : Moment.earlier(deafSince, now);
    }

    /** It has not heard this life of ours for so long, by its own words. */
    public boolean deafFor(Moment now, Duration patience) {
        return !deafSince.equals(Moment.NEVER) && now.reached(deafSince.plus(patience));
    }

    /** It has said that it stops, having stopped everything. */
    public boolean leaves() {
        return left;
    }

    public ReceiveWindow window() {
        return window;
    }

    public Moment lastStatus() {
        return lastStatus;
    }

    public long lastStatusSequence() {
        return lastStatusSequence;
    }

    /** What this node tells it of sides, with the newest heartbeat that was heard of it. */
    public Body.Claim claim(Holdings held, boolean stable) {
        return alive()
                ? new Body.Claim(held, stable, generation, lastStatusSequence)
                : new Body.Claim(held, stable, Generation.UNKNOWN, 0);
    }

    /** A heartbeat of that life and number is newer than all that were heard here. */
    public boolean isNews(Generation life, long sequence) {
        int later = life.compareTo(generation);
        return later > 0 || (later == 0 && sequence > lastStatusSequence);
    }

    /** The silence after which it wants to be judged dead; its own choice, from its heartbeats. */
    public Duration deadtime() {
        return deadtime;
    }

    /** So many seconds its addresses live without a refresh; it said so in its last heartbeat. */
    OptionalInt lease() {
        return addresses.lease();
    }

    /** It takes an address only when nobody answers for it any more. */
    public boolean asks() {
        return addresses.asks();
    }

    /** So long after its last heartbeat its addresses are gone for sure; empty for never. */
    public Optional<Duration> addressesGone() {
        return lease().isPresent()
                ? Optional.of(AddressLease.gone(lease().getAsInt()))
                : Optional.empty();
    }

    /** As above, for a node that would otherwise take addresses that are still there. */
    public Optional<Duration> addressesGone(Policy policy) {
        return policy.asks() ? Optional.empty() : addressesGone();
    }

    /** What it said of itself in its last heartbeat. */
    public HealthReport fitness() {
        return fitness;
    }

    /** From then on it is on the way to be declared dead: half of its deadtime is over. */
    Moment missedFrom() {
        // Asked for all the time, and Duration divides by way of decimals.
        return lastStatus.plus(Duration.ofNanos(deadtime.toNanos() / 2));
    }

    /** It is not on the way to be declared dead. */
    public boolean heardLately(Moment now) {
        return alive() && !now.reached(missedFrom());
    }

    /** It was never heard, is dead, or has sent no heartbeat for that long. */
    public boolean silentFor(Moment now, Duration limit) {
        return !alive() || now.reached(lastStatus.plus(limit));
    }

    public PeerEndpoints endpoints() {
        return endpoints;
    }

    /** Records the source address of its newest heartbeat, which arrives once on each link. */
    public void receivedFrom(Message.Header header, String source) {
        if (heard
                && header.sequence() == lastStatusSequence
                && header.source().equals(name)
                && header.generation().equals(generation)) {
            endpoints = endpoints.withSource(source);
        }
    }

    public long acknowledged() {
        return acknowledged;
    }

    public Map<LinkName, LinkHearing> links() {
        return links;
    }

    /** The one way in for its numbered messages: each of each life counts once. */
    public Heard hear(Moment now, Message message, LinkName link, Duration retransmitDelay) {
        Message.Header header = message.header();
        int life = header.generation().compareTo(generation);
        if (life < 0 || (!(message.body() instanceof Body.Status) && (life > 0 || dead()))) {
            return new Heard(
                    life < 0 ? Worth.OF_AN_OLDER_LIFE : Worth.BEFORE_A_HEARTBEAT,
                    LifeChange.NONE,
                    false);
        }
        LifeChange change = LifeChange.NONE;
        if (life > 0) {
            change = beginLife(header.generation()) ? LifeChange.FIRST_HEARD : LifeChange.RESTARTED;
        }
        ReceiveWindow.Verdict verdict = window.accept(now, header.sequence(), retransmitDelay);
        if (verdict == ReceiveWindow.Verdict.OLD) {
            return new Heard(Worth.ARRIVED_BEFORE, change, false);
        }
        boolean linkCameUp = heardOn(link, now);
        if (verdict == ReceiveWindow.Verdict.DUPLICATE) {
            return new Heard(Worth.ARRIVED_ELSEWHERE, change, linkCameUp);
        }
        uuid = header.uuid().known() ? header.uuid() : uuid;
        // A heartbeat that other messages have overtaken is still news.
        if (message.body() instanceof Body.Status status
                && header.sequence() > lastStatusSequence) {
            boolean returned = dead() && change == LifeChange.NONE;
            heartbeat(now, header.sequence(), status);
            endpoints = endpoints.withMacsOf(message);
            version = PeerVersion.of(message, status);
            return new Heard(Worth.HEARTBEAT, returned ? LifeChange.RETURNED : change, linkCameUp);
        }
        return new Heard(Worth.NEWS, change, linkCameUp);
    }

    private void heartbeat(Moment now, long sequence, Body.Status status) {
        heard = true;
        departed = false;
        lastStatus = now;
        lastStatusSequence = sequence;
        enter(status.state());
        status.deadtimeMillis().ifPresent(millis -> deadtime = Duration.ofMillis(millis));
        addresses = status.addresses();
        fence = status.fence();
        fitness = status.fitness();
        advertisesReception = status.reception().isPresent();
        admin = status.admin();
    }

    private void enter(String next) {
        state = next;
        dead = next.equals(DEAD);
    }

    /** Its silence so far proves nothing: nobody was heard. */
    public void listenAnew(Moment now) {
        window.forgetGaps(now);
        lastStatus = now;
    }

    /** It is alive and does not keep up with what is said. */
    public boolean lags(long lastSent) {
        return alive() && lastSent - acknowledged > UNACKNOWLEDGED_MAX;
    }

    public void acknowledge(long sequence, long lastSent) {
        if (sequence > acknowledged && sequence <= lastSent) {
            acknowledged = sequence;
        }
    }

    /**
     * A higher generation: everything known of the former life is void. Returns true when it is the
     * first one that is heard here.
     */
    private boolean beginLife(Generation next) {
        boolean first = generation.equals(Generation.UNKNOWN);
        if (first) {
            window.meet();
        } else {
            window.beginLife();
        }
        generation = next;
        left = false;
        departed = false;
        deafSince = Moment.NEVER;
        lastStatusSequence = 0;
        acknowledged = 0;
        return first;
    }

    /** Returns true when it had said that it stops. */
    public boolean die(Moment now) {
        boolean said = left;
        enter(DEAD);
        departed = left;
        left = false;
        deafSince = Moment.NEVER;
        window.forgetGaps(now);
        return said;
    }

    /** Returns true when the link was not up before. */
    private boolean heardOn(LinkName link, Moment now) {
        LinkHearing hearing = links.computeIfAbsent(link, _ -> new LinkHearing(now));
        hearing.lastHeard = now;
        boolean wasUp = hearing.up;
        hearing.up = true;
        return !wasUp;
    }
}
