package heartbeat4j.daemon;

import heartbeat4j.config.model.AuthKeys;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.daemon.clients.ClientRecovery;
import heartbeat4j.daemon.config.ConfigMapper;
import heartbeat4j.daemon.control.Version;
import heartbeat4j.daemon.control.status.GroupAges;
import heartbeat4j.daemon.control.status.WallTimeFormat;
import heartbeat4j.daemon.engine.DropReason;
import heartbeat4j.daemon.engine.Engine;
import heartbeat4j.daemon.engine.SignedMessageCodec;
import heartbeat4j.daemon.health.HealthManager;
import heartbeat4j.daemon.link.LinkDevices;
import heartbeat4j.daemon.link.LinkExpectations;
import heartbeat4j.daemon.link.PingLinks;
import heartbeat4j.daemon.link.RecentPackets;
import heartbeat4j.daemon.link.SerialLinks;
import heartbeat4j.daemon.link.SilentPeerDiagnosis;
import heartbeat4j.daemon.link.UnresolvedLinks;
import heartbeat4j.daemon.replication.ReplicationManager;
import heartbeat4j.daemon.resource.DirectorManager;
import heartbeat4j.daemon.resource.GroupMarkerFiles;
import heartbeat4j.daemon.resource.MonitorWarnings;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.daemon.runtime.SystemdNotifier;
import heartbeat4j.daemon.storage.StorageGuard;
import heartbeat4j.daemon.vip.KernelLeases;
import heartbeat4j.daemon.vip.KnownInterfaces;
import heartbeat4j.daemon.vip.VipManager;
import heartbeat4j.linux.link.Datagram;
import heartbeat4j.linux.link.Link;
import heartbeat4j.linux.link.LinkCounts;
import heartbeat4j.linux.link.LinkFailure;
import heartbeat4j.linux.link.LinkListener;
import heartbeat4j.linux.link.LinkSet;
import heartbeat4j.linux.log.Counters;
import heartbeat4j.linux.log.Log;
import heartbeat4j.linux.process.DelayedScripts;
import heartbeat4j.linux.process.HookRunner;
import heartbeat4j.linux.process.ScriptRunner;
import heartbeat4j.linux.state.GenerationFile;
import heartbeat4j.protocol.assessment.StatusDocuments;
import heartbeat4j.protocol.membership.Membership;
import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.status.GroupPlacement;
import heartbeat4j.protocol.model.status.HelperStatus;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.protocol.replication.status.ReplicatedStatus;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Creates the daemon's components and wires them together. Only code that coordinates all of them
 * uses this class: startup, reload, control requests and effects.
 */
final class DaemonComponents implements LinkListener {

  private static final Duration HOOK_TIMEOUT = Duration.ofMinutes(5);

  private final DaemonContext context;
  private final List<InetAddress> storedPeerAddresses;
  private final SystemdNotifier systemd;
  private final Counters counters = new Counters();
  private final ScriptRunner runner;
  private final StorageGuard storage;
  private final HookRunner hooks;
  private final GroupMarkerFiles markers;
  private final GenerationFile generations;
  private final AuxiliaryServices services;
  private final HealthManager health;
  private final MonitorWarnings monitorWarnings = new MonitorWarnings(Log::write);
  private final KernelLeases leases;
  private final DirectorManager director;
  private final ReplicationManager replication;
  private final KnownInterfaces interfaces = new KnownInterfaces();
  private final SilentPeerDiagnosis silentPeers;
  private final VipManager vips;
  private final GroupAges groupAges = new GroupAges();
  private final GroupStartLookup groupStarts;
  private final MetricsService metrics;
  private final DiskCheck diskCheck;
  private final HostProblemRelay hostProblemRelay;
  private final DrbdMonitor drbd;
  private final HistoryService history;
  private final ClientRecovery clientRecovery;

  private final AtomicLong loopedBack = new AtomicLong();
  private volatile Moment nextFloodLogAt = Moment.LONG_AGO;
  private final RecentPackets sentPackets = new RecentPackets();
  private final SerialLinks serialLinks;
  private final LinkExpectations linkExpectations;
  private LinkSet links;
  private PingLinks pings;

  DaemonComponents(DaemonContext context, SystemdNotifier systemd) {
    this.context = context;
    this.groupStarts = new GroupStartLookup(context, this, groupAges);
    this.systemd = systemd;

    Path etc = context.options().paths().configuration();
    Path runDirectory = context.options().paths().controlSocket().toAbsolutePath().getParent();

    runner = new ScriptRunner(context.options().paths().state(), runDirectory.resolve("scripts"));
    runner.reapedOrphans().forEach(context::logOrphanedScript);
    storage = new StorageGuard(runDirectory.resolve("mounts"));
    hooks =
        new HookRunner(
            etc.resolve("rc.d"), etc.resolve("harc"), runner, HOOK_TIMEOUT, this::logHookFailure);
    markers = new GroupMarkerFiles(context.options().paths().groupMarkers());
    generations = new GenerationFile(context.options().paths().state().resolve("hb_generation"));
    services =
        new AuxiliaryServices(
            context,
            systemd,
            runDirectory,
            context.options().paths().state(),
            (node, result) -> historyService().onFenceDeviceTested(node, result));
    health =
        new HealthManager(context, interfaces, runDirectory, context.options().paths().state());
    director =
        new DirectorManager(context, markers, runDirectory, context.options().paths().state());
    replication =
        new ReplicationManager(
            new RealReplicationHost(context, it -> historyService().history().record(it)),
            context.configuration());
    silentPeers = new SilentPeerDiagnosis(context);
    storedPeerAddresses =
        UnresolvedLinks.readStoredPeerAddresses(context, context.options().paths().state());
    links = createLinks(context.configuration());
    linkExpectations = new LinkExpectations(context, this::links);
    serialLinks = new SerialLinks(context, this::onPacketDropped);
    pings = createPingLinks(context.configuration());
    history = new HistoryService(context);
    clientRecovery = new ClientRecovery(context, history.history()::record);
    Consumer<Resource> announced = clientRecovery::onAnnounced;
    vips = new VipManager(context, announced.andThen(history::onAddressAnnounced));
    leases = new KernelLeases(context, vips);
    metrics = new MetricsService(context, this);
    diskCheck = new DiskCheck(context, director);
    drbd = new DrbdMonitor(context);
    hostProblemRelay = new HostProblemRelay(context, this);
  }

  @Override
  public void onThreadStart() {
    context.makeCurrentThreadRealtime();
  }

  private void logHookFailure(HookRunner.Report report) {
    if (report.result().wasNotRun()) {
      String reason = report.result().errorLine();
      context.log(Notice.Level.WARN, report.script() + " was not run: " + reason);
    } else if (!report.result().succeeded()) {
      String outcome =
          report.result().timedOut()
              ? "timed out and was killed"
              : "exited with code " + report.result().exitCode();
      context.log(Notice.Level.WARN, report.script() + " " + outcome);
      report.result().errorNotices(report.script().toString()).forEach(Log::write);
    }
  }

  LinkSet createLinks(Configuration changed) {
    return new LinkSet(
        ConfigMapper.udpMedia(changed),
        storedPeerAddresses,
        new LinkDevices(context::isVirtualIp),
        this,
        () -> context.now().nanos());
  }

  PingLinks createPingLinks(Configuration changed) {
    return new PingLinks(ConfigMapper.pingTargets(changed), context.eventLoop(), context::now);
  }

  StorageGuard storageGuard() {
    return storage;
  }

  ScriptRunner scriptRunner() {
    return runner;
  }

  HookRunner hooks() {
    return hooks;
  }

  GroupMarkerFiles groupMarkers() {
    return markers;
  }

  GenerationFile generationFile() {
    return generations;
  }

  AuxiliaryServices auxiliaryServices() {
    return services;
  }

  MonitorWarnings monitorWarnings() {
    return monitorWarnings;
  }

  HealthManager health() {
    return health;
  }

  DirectorManager director() {
    return director;
  }

  ReplicationManager replication() {
    return replication;
  }

  MetricsService metrics() {
    return metrics;
  }

  DiskCheck configFileMonitor() {
    return diskCheck;
  }

  HostProblemRelay hostProblemRelay() {
    return hostProblemRelay;
  }

  DrbdMonitor drbd() {
    return drbd;
  }

  KernelLeases leases() {
    return leases;
  }

  VipManager vipManager() {
    return vips;
  }

  ClientRecovery clientRecovery() {
    return clientRecovery;
  }

  HistoryService historyService() {
    return history;
  }

  KnownInterfaces interfaces() {
    return interfaces;
  }

  SilentPeerDiagnosis silentPeerDiagnosis() {
    return silentPeers;
  }

  /** Supplies what the core cannot see while it waits for peers that have sent no heartbeat. */
  void watchStartupWait() {
    new UnresolvedLinks(context, this::links).watch();
    auxiliaryServices().fencer().watchAbsentPeer();
  }

  LinkSet links() {
    return links;
  }

  LinkExpectations linkExpectations() {
    return linkExpectations;
  }

  void sendOnUdpLinks(byte[] packet) {
    sentPackets.add(packet);
    links.send(packet);
  }

  void sendToUnlisted(LinkName link, String address, byte[] packet) {
    links.sendToUnlisted(link.text(), address, packet);
  }

  SerialLinks serialLinks() {
    return serialLinks;
  }

  PingLinks pingLinks() {
    return pings;
  }

  /** On the loop's thread. */
  void applyConfiguration(Configuration changed, LinkSet changedLinks, PingLinks changedPings) {
    context.setConfiguration(changed);
    links = changedLinks;
    pings = changedPings;
    serialLinks.applyConfiguration();
  }

  /** On the loop's thread. */
  void beginShutdown(Engine engine, String reason) {
    // Before the groups stop, which may take long.
    systemd.notifyStopping();
    services.beginShutdown();
    health.beginShutdown();
    replication.beginShutdown();
    engine.requestShutdown(context.now(), reason);
  }

  // ---- calls from the links, on their threads ----

  @Override
  public void onPacket(Datagram packet) {
    byte[] bytes = packet.bytes();
    // Broadcasts loop back, and each would cost the event loop as much as a peer's packet.
    if (sentPackets.contains(bytes)) {
      loopedBack.incrementAndGet();
      return;
    }
    LinkName link = new LinkName(packet.link());
    // Lists of connections have their own share of the queue, so they never displace a heartbeat.
    boolean isList = ClientRecovery.looksLikeListPacket(bytes);
    boolean queued =
        context
            .eventLoop()
            .offerPacket(
                isList ? clientRecovery : packet.sender(),
                bytes.length,
                engine ->
                    engine.onPacket(
                        context.now(),
                        bytes,
                        link,
                        packet.sender().getHostAddress(),
                        result -> notifySilentPeerDiagnosis(result, packet.sender())));
    if (!queued && !isList) {
      onFlooded(link, packet.sender());
    }
  }

  /**
   * Logs at most one packet per second. A link that formats a line for each would fall behind, and
   * the kernel would then drop the peers' heartbeats too.
   */
  private void onFlooded(LinkName link, InetAddress sender) {
    Moment now = context.now();
    if (now.hasReached(nextFloodLogAt)) {
      nextFloodLogAt = now.plus(Duration.ofSeconds(1));
      String text = sender.getHostAddress() + " exceeds its share of the receive queue";
      onPacketDropped(link, DropReason.FLOODED, text);
    } else {
      counters.increment(DropReason.FLOODED.counter());
    }
  }

  /** On the loop's thread. */
  private void notifySilentPeerDiagnosis(SignedMessageCodec.Result result, InetAddress sender) {
    switch (result) {
      case SignedMessageCodec.Result.Accepted(Message message) ->
          silentPeers.onMessage(message, sender);
      case SignedMessageCodec.Result.Dropped(DropReason reason, _) -> {
        if (reason == DropReason.BAD_SIGNATURE) {
          silentPeers.onBadSignature(sender);
        }
      }
    }
  }

  @Override
  public void onOpened(Link link) {
    context.log(Notice.Level.INFO, "UDP heartbeat started on %s (%s)".formatted(link.name(), link));
  }

  @Override
  public void onFailed(Link link, LinkFailure failure) {
    Configuration configuration = context.configuration();
    // A witness shares ha.cf with the nodes, but not their direct cable.
    boolean expected =
        failure.kind() == LinkFailure.Kind.NO_INTERFACE
            && configuration.quorum().isWitness(configuration.self());
    Log.write(
        new Notice(
            expected ? Notice.Level.INFO : Notice.Level.ERROR,
            "Link %s cannot be used: %s".formatted(link, failure.cause()),
            failure.fix()));
  }

  /** On any thread. */
  void onPacketDropped(LinkName link, DropReason reason, String text) {
    counters.increment(reason.counter());
    if (context.configuration().logging().badPackets()) {
      String line = "packet from %s dropped: %s".formatted(link, text);
      String kind = "packets dropped: " + reason.counter().label();
      Log.write(new Notice(Notice.Level.WARN, line, ""), kind);
    }
  }

  // ---- status ----

  /** On the loop's thread, in each iteration. */
  void sampleGroupPlacements(Engine engine) {
    groupAges.sample(context.now(), engine.isSteady(), now -> recordPlacements(engine, now));
    groupStarts.scheduleIfNeeded();
  }

  private List<GroupPlacement> recordPlacements(Engine engine, Moment now) {
    groupAges.recordMemberChange(engine.lastMemberChangeAt(now));
    List<GroupPlacement> placements = engine.groupPlacements();
    historyService().recorder().observePlacements(now, placements);
    clientRecovery.observePlacements(placements);
    return placements;
  }

  StatusDocument buildStatus(Engine engine) {
    Moment now = context.now();
    Status status = linkExpectations.applyTo(engine.status(now), engine.peers());
    List<StatusDocument.Counters> linkCounters =
        packetCountsByLink().entrySet().stream()
            .map(e -> new StatusDocument.Counters(e.getKey(), e.getValue()))
            .toList();
    StatusDocuments.DaemonState daemonState =
        new StatusDocuments.DaemonState(
            Version.text(),
            ProcessHandle.current().pid(),
            configParameters(),
            linkCounters,
            helperStatusRows(status.fences(), engine),
            director().summary(),
            vips.statusRows(engine),
            engine::isBlockedByUnseenPeer,
            health.scheduler()::millisUntilNextRun,
            health.notifyStatuses(),
            counters.nonZeroCounts(),
            ignoredMessageCounts(engine),
            Optional.of(loadedKeys()));
    groupAges.update(now, recordPlacements(engine, now));
    StatusDocument document = StatusDocuments.of(status, now, daemonState, groupAges::ageMillis);
    return ReplicatedStatus.addTo(
            document, replication.views(), it -> WallTimeFormat.local().format(it))
        .withLabels(context.configuration().labels());
  }

  private StatusDocument.Keys loadedKeys() {
    AuthKeys keys = context.configuration().keys();
    return new StatusDocument.Keys(
        keys.signingKeyNumber(), keys.keys().stream().map(AuthKeys.Key::number).toList());
  }

  List<StatusDocument.Helper> helperStatusRows(List<Status.Fence> pendingFences, Engine engine) {
    List<StatusDocument.Helper> helpers = new ArrayList<>(hostProblemRelay.statusRows());
    helpers.addAll(services.statusRows(pendingFences, engine));
    helpers.addAll(metrics.statusRow().stream().toList());
    helpers.addAll(diskCheck.statusRows());
    helpers.addAll(storage.statusRows());
    helpers.addAll(drbd.statusRows());
    helpers.addAll(clientRecovery.statusRow().stream().toList());
    helpers.addAll(
        StorageWarnings.of(
            context.configuration(),
            engine.peers().stream().collect(Collectors.toMap(Peer::name, Peer::version))));
    helpers.addAll(health.scheduler().statusRows());
    helpers.addAll(
        monitorWarnings.statusRows(
            context.configuration().health(), group -> runsHere(engine, group)));
    DelayedScripts.describe()
        .map(it ->
            StatusDocument.Helper.failed(
                Code.SCRIPTS_NOT_RUN, "script runner", HelperStatus.RETRYING, it))
        .ifPresent(helpers::add);
    return helpers;
  }

  private boolean runsHere(Engine engine, GroupName group) {
    return engine.groupPlacements().stream()
        .anyMatch(
            it -> it.group().equals(group) && it.owners().contains(context.configuration().self()));
  }

  private SortedMap<String, Long> ignoredMessageCounts(Engine engine) {
    SortedMap<String, Long> ignored = new TreeMap<>(engine.ignoredMessageCounts());
    if (loopedBack.get() > 0) {
      ignored.merge(Membership.OWN_PACKET, loopedBack.get(), Long::sum);
    }
    return ignored;
  }

  private SortedMap<String, String> configParameters() {
    return new TreeMap<>(context.configuration().parameters());
  }

  /** The packet counters of each link. */
  private Map<String, SortedMap<String, Long>> packetCountsByLink() {
    Map<String, SortedMap<String, Long>> all = new TreeMap<>();
    links.links().forEach(link -> all.put(link.toString(), countsByName(link.packetCounts())));
    serialLinks.packetCountsByLink().forEach((line, counts) -> all.put(line, countsByName(counts)));
    pings.packetCountsByLink().forEach((line, counts) -> all.put(line, countsByName(counts)));
    return all;
  }

  private static SortedMap<String, Long> countsByName(LinkCounts counts) {
    SortedMap<String, Long> values = new TreeMap<>();
    values.put("sent", counts.sent());
    values.put("received", counts.received());
    values.put("send_errors", counts.sendErrors());
    values.put("dropped", counts.dropped());
    return values;
  }
}
