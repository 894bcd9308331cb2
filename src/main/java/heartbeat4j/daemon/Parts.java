package heartbeat4j.daemon;

import heartbeat4j.config.Configuration;
import heartbeat4j.control.StatusDocument;
import heartbeat4j.control.Version;
import heartbeat4j.core.LinkName;
import heartbeat4j.core.Message;
import heartbeat4j.core.Moment;
import heartbeat4j.core.Notice;
import heartbeat4j.core.Status;
import heartbeat4j.core.membership.Membership;
import heartbeat4j.host.GenerationFile;
import heartbeat4j.host.Handlers;
import heartbeat4j.host.ScriptRunner;
import heartbeat4j.link.Link;
import heartbeat4j.link.LinkCounts;
import heartbeat4j.link.LinkFailure;
import heartbeat4j.link.LinkListener;
import heartbeat4j.link.LinkSet;
import heartbeat4j.link.Packet;
import heartbeat4j.observe.Counters;

import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Builds the parts of a daemon, and gives each what it needs. Only what speaks to all of them knows
 * this: the start, a reload, orders and effects.
 */
final class Parts implements LinkListener {

    private static final Duration HANDLER_LIMIT = Duration.ofMinutes(5);

    private final Site site;
    private final Supervisor supervisor;
    private final Counters counters = new Counters();
    private final ScriptRunner runner;
    private final Handlers handlers;
    private final Marks marks;
    private final GenerationFile generations;
    private final Helpers helpers;
    private final Health health;
    private final KernelLeases leases;
    private final DirectorDesk director;
    private final KnownInterfaces interfaces = new KnownInterfaces();
    private final SilentHosts silentHosts;
    private final Addresses addresses;

    private final AtomicLong loopedBack = new AtomicLong();
    private volatile Optional<byte[]> lastSent = Optional.empty();
    private LinkSet links;
    private Pings pings;

    Parts(Site site, Supervisor supervisor) {
        this.site = site;
        this.supervisor = supervisor;

        Path etc = site.options().paths().configuration();
        Path run = site.options().paths().controlSocket().toAbsolutePath().getParent();

        runner = new ScriptRunner(site.options().paths().state(), run.resolve("scripts"));
        runner.endedAtStart().forEach(site::ended);
        handlers =
                new Handlers(
                        etc.resolve("rc.d"),
                        etc.resolve("harc"),
                        runner,
                        HANDLER_LIMIT,
                        this::handled);
        marks = new Marks(run.resolve("groups"));
        generations = new GenerationFile(site.options().paths().state().resolve("hb_generation"));
        helpers = new Helpers(site, supervisor, run, site.options().paths().state());
        health = new Health(site, interfaces, run, site.options().paths().state());
        director = new DirectorDesk(site, marks, run, site.options().paths().state());
        silentHosts = new SilentHosts(site);
        links = linksOf(site.configuration());
        pings = pingsOf(site.configuration());
        addresses = new Addresses(site);
        leases = new KernelLeases(site, addresses);
    }

    @Override
    public void carries() {
        site.beUrgent();
    }

    private void handled(Handlers.Report report) {
        if (!report.result().succeeded()) {
            String how =
                    report.result().timedOut()
                            ? "was killed at its time limit"
                            : "ended with code " + report.result().exitCode();
            site.say(Notice.Level.WARN, report.script() + " " + how);
        }
    }

    LinkSet linksOf(Configuration changed) {
        return new LinkSet(
                Translation.media(changed),
                new LinkDevices(site::floats),
                this,
                () -> site.now().nanos());
    }

    Pings pingsOf(Configuration changed) {
        return new Pings(Translation.pings(changed), site.loop(), site::now, site.journal());
    }

    ScriptRunner runner() {
        return runner;
    }

    Handlers handlers() {
        return handlers;
    }

    Marks marks() {
        return marks;
    }

    GenerationFile generations() {
        return generations;
    }

    Helpers helpers() {
        return helpers;
    }

    Health health() {
        return health;
    }

    DirectorDesk director() {
        return director;
    }

    KernelLeases leases() {
        return leases;
    }

    Addresses addresses() {
        return addresses;
    }

    KnownInterfaces interfaces() {
        return interfaces;
    }

    SilentHosts silentHosts() {
        return silentHosts;
    }

    LinkSet links() {
        return links;
    }

    void send(byte[] packet) {
        lastSent = Optional.of(packet);
        links.send(packet);
    }

    Pings pings() {
        return pings;
    }

    /** On the loop's thread. */
    void change(Configuration changed, LinkSet changedLinks, Pings changedPings) {
        site.change(changed);
        links = changedLinks;
        pings = changedPings;
    }

    /** On the loop's thread. */
    void stop(Engine engine, String why) {
        // Before the groups stop, which may take long.
        supervisor.stopping();
        helpers.leave();
        health.leave();
        engine.shutdownAsked(site.now(), why);
    }

    // ---- what the links tell, on their threads ----

    @Override
    public void packet(Packet packet) {
        byte[] bytes = packet.bytes();
        // Broadcasts loop back, and each would cost the event loop as much as a peer's packet.
        if (lastSent.filter(sent -> Arrays.equals(sent, bytes)).isPresent()) {
            loopedBack.incrementAndGet();
            return;
        }
        LinkName link = new LinkName(packet.link());
        boolean waits =
                site.loop()
                        .offer(
                                packet.sender(),
                                bytes.length,
                                engine ->
                                        engine.packetArrived(
                                                site.now(),
                                                bytes,
                                                link,
                                                packet.sender().getHostAddress(),
                                                opening -> came(opening, packet.sender())));
        if (!waits) {
            String from = packet.sender().getHostAddress();
            packetDropped(link, DropReason.FLOODED, from + " sends more than can be looked at");
        }
    }

    /** On the loop's thread. */
    private void came(PacketDoor.Opening opening, InetAddress sender) {
        switch (opening) {
            case PacketDoor.Opening.Let(Message message) -> silentHosts.heard(message, sender);
            case PacketDoor.Opening.Kept(DropReason reason, _) -> {
                if (reason == DropReason.BAD_SIGNATURE) {
                    silentHosts.refused(sender);
                }
            }
        }
    }

    @Override
    public void opened(Link link) {
        site.say(
                Notice.Level.INFO, "UDP heartbeat started on %s (%s)".formatted(link.name(), link));
    }

    @Override
    public void failed(Link link, LinkFailure failure) {
        site.journal()
                .write(
                        new Notice(
                                Notice.Level.ERROR,
                                "Link %s cannot be used: %s".formatted(link, failure.cause()),
                                failure.fix()));
    }

    /** On any thread. */
    void packetDropped(LinkName link, DropReason reason, String text) {
        counters.count(reason.counter());
        if (site.configuration().logging().badPackets()) {
            String line = "packet from %s dropped: %s".formatted(link, text);
            String kind = "packets dropped: " + reason.counter().words();
            site.journal().write(new Notice(Notice.Level.WARN, line, ""), kind);
        }
    }

    // ---- what operators see ----

    StatusDocument status(Engine engine) {
        Moment now = site.now();
        Status status = engine.status(now);
        List<StatusDocument.Counters> carried =
                linkCounts().entrySet().stream()
                        .map(e -> new StatusDocument.Counters(e.getKey(), e.getValue()))
                        .toList();
        StatusDocument.Surroundings surroundings =
                new StatusDocument.Surroundings(
                        Version.text(),
                        ProcessHandle.current().pid(),
                        parameters(),
                        carried,
                        helpers().view(status, engine.unarmed()),
                        director().summary(),
                        addresses.view(engine),
                        health.watches()::nextMillis,
                        health.notified(),
                        counters.counted(),
                        ignored(engine));
        return StatusDocument.of(status, now, surroundings);
    }

    private SortedMap<String, Long> ignored(Engine engine) {
        SortedMap<String, Long> ignored = new TreeMap<>(engine.ignored());
        if (loopedBack.get() > 0) {
            ignored.merge(Membership.OWN_PACKET, loopedBack.get(), Long::sum);
        }
        return ignored;
    }

    private SortedMap<String, String> parameters() {
        return new TreeMap<>(site.configuration().parameters());
    }

    /** What was dropped since the start, by reason. */
    Counters counters() {
        return counters;
    }

    /** Per link: what it carried. */
    private Map<String, SortedMap<String, Long>> linkCounts() {
        Map<String, SortedMap<String, Long>> all = new TreeMap<>();
        links.links().forEach(link -> all.put(link.toString(), values(link.counts())));
        pings.counts().forEach((line, counts) -> all.put(line, values(counts)));
        return all;
    }

    private static SortedMap<String, Long> values(LinkCounts counts) {
        SortedMap<String, Long> values = new TreeMap<>();
        values.put("sent", counts.sent());
        values.put("received", counts.received());
        values.put("send_errors", counts.sendErrors());
        values.put("dropped", counts.dropped());
        return values;
    }
}
