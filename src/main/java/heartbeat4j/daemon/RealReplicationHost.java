package heartbeat4j.daemon;

import heartbeat4j.config.model.DatabaseResource;
import heartbeat4j.daemon.engine.Engine;
import heartbeat4j.daemon.history.EventKind;
import heartbeat4j.daemon.history.HistoryEvent;
import heartbeat4j.daemon.link.LinkDevices;
import heartbeat4j.daemon.replication.CoreState;
import heartbeat4j.daemon.replication.ReplicationHost;
import heartbeat4j.daemon.replication.ReplicationManager;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.linux.database.DatabaseDriver;
import heartbeat4j.linux.database.setup.PostgresqlSetup;
import heartbeat4j.linux.database.slots.SlotEvent;
import heartbeat4j.linux.link.Device;
import heartbeat4j.linux.log.Log;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.step.Event;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Connects the replication to the event loop, the engine and this host. */
final class RealReplicationHost implements ReplicationHost {
  private final DaemonContext context;
  private final Consumer<HistoryEvent> history;

  RealReplicationHost(DaemonContext context, Consumer<HistoryEvent> history) {
    this.context = context;
    this.history = history;
  }

  static CoreState coreStateOf(Engine engine, boolean managesResources) {
    return new CoreState() {
      @Override
      public Generation generation() {
        return engine.generation();
      }

      @Override
      public List<NodeName> deadPeers() {
        return engine.deadPeers();
      }

      @Override
      public Set<NodeName> standbyNodes() {
        return engine.standbyNodes();
      }

      @Override
      public List<NodeName> unhealthyNodes(GroupName group) {
        return engine.unhealthyNodes(group);
      }

      @Override
      public boolean isBarred(GroupName group) {
        return engine.failsConfiguredRequiredCheck(group);
      }

      @Override
      public boolean isGivingUp(GroupName group, Resource resource) {
        return managesResources && engine.isGivingUp(group, resource);
      }

      @Override
      public boolean owns(GroupName group) {
        return engine.owns(group);
      }

      @Override
      public boolean isEnabledAndManaged(GroupName group, Resource resource) {
        return managesResources && engine.isEnabledAndManaged(group, resource);
      }

      @Override
      public boolean mayBeActive(Resource resource) {
        return engine.mayBeActive(resource);
      }
    };
  }

  @Override
  public Moment now() {
    return context.now();
  }

  @Override
  public void post(Runnable work) {
    context.runOnEventLoop(work);
  }

  @Override
  public void schedule(Duration delay, Runnable work) {
    context.eventLoop().schedule(delay, _ -> work.run());
  }

  @Override
  public void broadcast(List<Message.Text> fields) {
    context
        .eventLoop()
        .postWithoutBlocking(it -> it.sendOutOfBand(now(), ReplicationManager.MESSAGE, fields));
  }

  @Override
  public void reportCheck(Event.CheckFinished result) {
    context.eventLoop().postWithoutBlocking(it -> it.onCheckFinished(now(), result));
  }

  @Override
  public void log(Notice notice) {
    Log.write(notice);
  }

  @Override
  public void record(String database, SlotEvent event) {
    EventKind kind =
        switch (event.kind()) {
          case LOST -> EventKind.SLOTS_LOST;
          case READER_AHEAD -> EventKind.READERS_AHEAD;
        };
    HistoryEvent entry = HistoryEvent.of(kind).withResource(database).withSubject(event.names());
    history.accept(entry);
    log(new Notice(Notice.Level.WARN, entry.describe(), ""));
  }

  @Override
  public Path stateDirectory() {
    return context.options().paths().state();
  }

  @Override
  public DatabaseDriver openDriver(DatabaseResource database) {
    PostgresqlSetup.of(database.instance())
        .describeUntestedVersion()
        .ifPresent(it -> log(new Notice(Notice.Level.WARN, database.name() + ": " + it, "")));
    return DatabaseDriver.forPostgresql(database.instance());
  }

  @Override
  public Optional<String> findOwnAddress(String networkInterface, boolean prefersIpv6)
      throws IOException {
    return new LinkDevices(context::isVirtualIp)
        .findByName(networkInterface)
        .flatMap(device -> chooseOwnAddress(device, context::isVirtualIp, prefersIpv6))
        .map(InetAddress::getHostAddress);
  }

  /** Takes the oldest address, which the kernel lists first for IPv4 and last for IPv6. */
  static Optional<InetAddress> chooseOwnAddress(
      Device device, Predicate<InetAddress> isVirtualIp, boolean prefersIpv6) {
    List<InetAddress> own =
        device.addresses().stream()
            .map(Device.Address::address)
            .filter(it -> !isVirtualIp.test(it))
            .toList();
    Optional<InetAddress> v4 = own.stream().filter(it -> !(it instanceof Inet6Address)).findFirst();
    Optional<InetAddress> v6 =
        own.reversed().stream()
            .filter(it -> it instanceof Inet6Address && !it.isLinkLocalAddress())
            .findFirst();
    return prefersIpv6 ? v6.or(() -> v4) : v4.or(() -> v6);
  }
}
