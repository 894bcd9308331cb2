package heartbeat4j.sim.world;

import heartbeat4j.daemon.engine.AddressEffects;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.resource.AddressArgument;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.resources.address.AddressAction;
import heartbeat4j.protocol.resources.address.AddressEvent;
import heartbeat4j.protocol.resources.address.ProbeResult;
import heartbeat4j.protocol.resources.address.Vip;
import heartbeat4j.sim.checks.Verifier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Executes the commands of one daemon's address state machine; models ARP on the clients' network.
 */
final class SimulatedAddresses implements AddressEffects {
  private static final int PROBES = 3;

  private final World world;
  private final Machine machine;
  private final SimulatedProcess process;

  SimulatedAddresses(World world, Machine machine, SimulatedProcess process) {
    this.world = world;
    this.machine = machine;
    this.process = process;
  }

  static String mac(Machine machine) {
    return "02:00:5e:00:53:" + (10 + machine.index());
  }

  /** The source address of that machine's heartbeats. */
  static String source(int machine) {
    return "198.51.100." + (1 + machine);
  }

  static Vip vipOf(Resource resource) {
    return Vip.of(resource, resource.key().what());
  }

  @Override
  public Optional<Vip> parseVip(Resource resource) {
    return AddressArgument.of(resource).map(_ -> vipOf(resource));
  }

  @Override
  public boolean supportsLease(Vip vip) {
    // Any line that begins with the address adds it with a lease, whatever other lines say.
    return slot(vip).isAddress()
        || slotsIn(machine.marks().values(), vip).stream().anyMatch(ResourceSlot::isAddress);
  }

  @Override
  public Optional<String> interfaceDownReason(Vip vip) {
    return Optional.empty();
  }

  @Override
  public Optional<Moment> statusHookStartedAt() {
    return Optional.empty();
  }

  @Override
  public void execute(AddressAction.Command command) {
    switch (command) {
      case AddressAction.Probe it -> probe(it, 0, new TreeMap<>());
      case AddressAction.Query it -> it.jobs().forEach(process::runScript);
      case AddressAction.Add it -> it.jobs().forEach(job -> add(job, it.leased()));
      case AddressAction.Remove it -> it.jobs().forEach(process::runScript);
      case AddressAction.Announce _ -> {} // There are no clients with ARP caches.
      case AddressAction.Renew it -> renew(it);
      case AddressAction.Extend it -> machine.leases().extend(slots(it.vips()), it.until());
      case AddressAction.Drop it -> slots(it.vips()).forEach(machine.leases()::drop);
    }
  }

  private void add(Action.RunScript job, boolean leased) {
    boolean advertised = machine.leases().isInForce() && supportsLease(vipOf(job.resource()));
    Verifier.require(
        leased || !advertised,
        "%s adds %s without the lease that it advertises",
        machine.name(),
        job.resource());
    process.runScript(job);
  }

  private void renew(AddressAction.Renew command) {
    List<Vip> renewed = new ArrayList<>();
    for (Vip vip : Stream.concat(command.held().stream(), command.adding().stream()).toList()) {
      if (machine.leases().renew(slot(vip), command.seconds())) {
        renewed.add(vip);
      }
    }
    List<Vip> missing = command.held().stream().filter(it -> !renewed.contains(it)).toList();
    report(new AddressEvent.Renewed(machine.moment(), renewed, missing, Map.of()));
  }

  private void probe(AddressAction.Probe probe, int sent, Map<String, ProbeResult> replies) {
    if (sent < PROBES) {
      probe
          .vips()
          .forEach(
              vip -> reply(probe, slot(vip)).ifPresent(it -> replies.putIfAbsent(vip.id(), it)));
    }
    if (sent < PROBES && replies.size() < probe.vips().size()) {
      process.schedule(probe.time().dividedBy(PROBES), () -> probe(probe, sent + 1, replies));
      return;
    }
    List<ProbeResult> results =
        probe.vips().stream()
            .map(vip -> replies.getOrDefault(vip.id(), new ProbeResult.Free()))
            .toList();
    report(new AddressEvent.Probed(probe, machine.moment(), results));
  }

  private Optional<ProbeResult> reply(AddressAction.Probe probe, ResourceSlot slot) {
    if (!hasCarrier(machine, slot)) {
      return Optional.of(new ProbeResult.Failed("eth0 has no carrier"));
    }
    for (Machine other : world.others(machine)) {
      if (other.scripts().runs(slot) && !other.isSuspended() && hasCarrier(other, slot)) {
        Optional<String> source =
            Optional.of(source(other.index())).filter(probe.sources()::contains);
        return Optional.of(
            new ProbeResult.Conflict(ProbeResult.Evidence.REPLY, mac(other), "eth0", source));
      }
    }
    return Optional.empty();
  }

  private boolean hasCarrier(Machine host, ResourceSlot slot) {
    return world.checks().interfaceDownNanos(host, slot.group()) == 0;
  }

  private void report(AddressEvent event) {
    process.schedule(
        Duration.ZERO,
        () -> process.engine().orElseThrow().onAddressEvent(machine.moment(), event));
  }

  private List<ResourceSlot> slots(List<Vip> vips) {
    return vips.stream().map(this::slot).toList();
  }

  private static List<ResourceSlot> slotsIn(Collection<Group> lines, Vip vip) {
    List<ResourceSlot> slots = new ArrayList<>();
    for (Group line : lines) {
      for (int i = 0; i < line.resources().size(); i++) {
        if (line.resources().get(i).isSameAs(vip.resource())) {
          slots.add(new ResourceSlot(line, i));
        }
      }
    }
    return slots;
  }

  /** Finds the line of an address; one that no line names any more gets a line of its own. */
  private ResourceSlot slot(Vip vip) {
    for (Collection<Group> lines : List.of(machine.marks().values(), world.groups())) {
      List<ResourceSlot> slots = slotsIn(lines, vip);
      if (!slots.isEmpty()) {
        return slots.getFirst();
      }
    }
    return new ResourceSlot(World.group(machine.name().text(), vip.resource().text()), 0);
  }
}
