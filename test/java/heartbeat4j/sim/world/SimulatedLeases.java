package heartbeat4j.sim.world;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.policy.AddressLease;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.resources.address.AddressEvent;
import heartbeat4j.sim.sabotage.Sabotage;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Models how one machine's kernel expires leased addresses and reports their removal. Leases do not
 * expire while the machine is suspended.
 */
public final class SimulatedLeases {
  /** With a lease of one second, an address may be added this long after the last heartbeat. */
  private static final long SHORT_WINDOW = 750 * Time.MILLISECOND;

  private final World world;
  private final Machine machine;
  private final Random random;
  private final Map<ResourceSlot, Long> endsAt = new TreeMap<>();
  private final TreeSet<ResourceSlot> expiryScheduled = new TreeSet<>();
  private final TreeSet<ResourceSlot> lost = new TreeSet<>();

  /** Removed by the daemon itself, while the start of a later resource may still be pending. */
  private final TreeSet<ResourceSlot> dropped = new TreeSet<>();

  private OptionalInt inForce = OptionalInt.empty();
  private long lastBeat;
  private long lastBeatRunningTime;

  SimulatedLeases(World world, Machine machine, Random random) {
    this.world = world;
    this.machine = machine;
    this.random = random;
  }

  /** Only the addresses at the start of a line are leased; all else outlives the daemon. */
  public static boolean isAddress(Group group, int index) {
    return group.resources().subList(0, index + 1).stream()
        .allMatch(resource -> resource.script().equals("IPaddr"));
  }

  /** An address keeps its lease when a reload moves it behind another kind of resource. */
  private List<ResourceSlot> addresses(Group line) {
    return IntStream.range(0, line.resources().size())
        .mapToObj(i -> new ResourceSlot(line, i))
        .filter(it -> it.isAddress() || endsAt.containsKey(it))
        .toList();
  }

  private boolean runs(ResourceSlot address) {
    return machine.scripts().runs(address);
  }

  void powerCut() {
    endsAt.clear();
  }

  public boolean isInForce() {
    return inForce.isPresent();
  }

  /** When the last heartbeat went out. */
  public long lastBeat() {
    return lastBeat;
  }

  /** How long the kernel's clock has been stopped by VM pauses since the last heartbeat. */
  public long frozenSinceLastBeat() {
    return (world.now() - lastBeat) - (machine.runningTime() - lastBeatRunningTime);
  }

  /** The longest time after the last heartbeat until the kernel has removed the addresses. */
  public long expiryNanosMax() {
    return AddressLease.worstCaseExpiryDelay(inForce.orElseThrow()).toNanos();
  }

  /** Whether the address was removed without a script, which the daemon may not know yet. */
  public boolean wasRemoved(ResourceSlot address) {
    return lost.contains(address) || dropped.contains(address);
  }

  public boolean hasLostAny(GroupName group) {
    return lost.stream().anyMatch(place -> place.group().equals(group));
  }

  // ---- daemon restarts ----

  /** Extends the leases until the given time, for a planned restart. */
  void extend(List<ResourceSlot> addresses, Moment until) {
    int seconds = (int) ((machine.worldTime(until) - world.now()) / Time.SECOND);
    if (seconds < 1) {
      return;
    }
    addresses.stream().filter(this::runs).forEach(it -> expireIn(it, seconds * Time.SECOND));
    inForce = OptionalInt.of(seconds + 1);
  }

  /** A starting daemon adopts the addresses of this group that its predecessor left. */
  AddressEvent adopt(Group left) {
    boolean forgets = world.sabotage() == Sabotage.EXTENDED_LEASE_IS_NOT_ADVERTISED;
    List<ResourceSlot> found = addresses(left).stream().filter(it -> runs(it) && !forgets).toList();
    long lease =
        configuredLease().effectiveSeconds(world.timing()).orElse(Integer.MAX_VALUE) * Time.SECOND;
    for (ResourceSlot address : found) {
      if (endsAt.getOrDefault(address, 0L) > machine.runningTime() + lease) {
        expireIn(address, lease);
      }
    }
    return new AddressEvent.Adopted(
        left.name(),
        found.stream().map(it -> SimulatedAddresses.vipOf(it.resource())).toList(),
        found.stream().anyMatch(endsAt::containsKey));
  }

  private AddressLease configuredLease() {
    return world.engineConfig(machine.index()).policy().lease();
  }

  // ---- what the daemon does ----

  void onHeartbeatSent(OptionalInt announced) {
    lastBeat = world.now();
    lastBeatRunningTime = machine.runningTime();
    inForce = effectiveLease(announced);
  }

  private OptionalInt effectiveLease(OptionalInt seconds) {
    return world.sabotage() == Sabotage.LEASE_IS_NOT_AWAITED ? world.fixedLeaseSeconds() : seconds;
  }

  /** Returns false if the address is not configured. */
  boolean renew(ResourceSlot address, OptionalInt seconds) {
    if (runs(address)) {
      effectiveLease(seconds)
          .ifPresentOrElse(it -> expireIn(address, it * Time.SECOND), () -> endsAt.remove(address));
    }
    return runs(address);
  }

  /** Called when the address has been configured again. */
  void onAdded(ResourceSlot address) {
    lost.remove(address);
    dropped.remove(address);
  }

  /** Called when the address has been removed, by whatever means. */
  void onRemoved(ResourceSlot address) {
    endsAt.remove(address);
  }

  /** The daemon removes it without a script. */
  void drop(ResourceSlot address) {
    dropped.add(address);
    machine.scripts().removeWithoutScript(address);
  }

  // ---- what the kernel does ----

  /** Leases an address that is being added; false if the last heartbeat is too old for that. */
  boolean add(ResourceSlot address) {
    if (inForce.isEmpty()) {
      return true;
    }
    long lease = inForce.getAsInt() * Time.SECOND;
    long age = machine.runningTime() - lastBeatRunningTime;
    if (age > Math.max(lease - Time.SECOND, SHORT_WINDOW)) {
      return false;
    }
    expireIn(address, Math.max(Time.SECOND, (lease - age) / Time.SECOND * Time.SECOND));
    return true;
  }

  /**
   * Schedules the expiry, randomly late within the bound of {@link
   * AddressLease#worstCaseExpiryDelay}.
   */
  private void expireIn(ResourceSlot address, long lease) {
    long late = AddressLease.worstCaseExpiryDelay(lease / Time.SECOND).toNanos() - lease;
    long end = machine.runningTime() + lease + (long) (late * 0.9 * random.nextDouble());
    Long before = endsAt.put(address, end);
    if (before == null) {
      scheduleExpiryCheck(address);
    } else if (end < before) {
      expiryScheduled.remove(address);
      scheduleExpiryCheck(address);
    }
  }

  private void scheduleExpiryCheck(ResourceSlot address) {
    if (expiryScheduled.add(address)) {
      machine.schedule(
          endsAt.get(address) - machine.runningTime(),
          () -> {
            expiryScheduled.remove(address);
            expireIfDue(address);
          });
    }
  }

  private void expireIfDue(ResourceSlot address) {
    Long end = endsAt.get(address);
    if (end == null) {
      return;
    }
    boolean refreshed = world.sabotage() == Sabotage.LEASE_IS_REFRESHED_IN_A_STALL;
    if (machine.isSuspended() || refreshed) {
      endsAt.put(address, machine.runningTime() + Time.SECOND / 4);
      scheduleExpiryCheck(address);
    } else if (machine.runningTime() < end) {
      scheduleExpiryCheck(address);
    } else {
      endsAt.remove(address);
      lost.add(address);
      world.trace(machine.name(), "the lease of " + text(address) + " is over");
      machine.scripts().removeWithoutScript(address);
      reportRemoval(address);
    }
  }

  /** Removes the group's first address by hand; not under Heartbeat 3, which would not notice. */
  public void remove(GroupName group) {
    remove(new ResourceSlot(world.group(group), 0));
  }

  private void remove(ResourceSlot address) {
    boolean ours = world.kind(machine.index()) == NodeProgram.Kind.HEARTBEAT4J;
    if (ours && runs(address)) {
      world.trace(machine.name(), "SOMEBODY REMOVES " + text(address));
      endsAt.remove(address);
      lost.add(address);
      machine.scripts().removeWithoutScript(address);
      reportRemoval(address);
    }
  }

  private void reportRemoval(ResourceSlot address) {
    AddressEvent event =
        new AddressEvent.Removed(List.of(SimulatedAddresses.vipOf(address.resource())), "eth0");
    machine.input(engine -> engine.onAddressEvent(machine.moment(), event));
  }

  private String text(ResourceSlot address) {
    return address.resource().text();
  }
}
