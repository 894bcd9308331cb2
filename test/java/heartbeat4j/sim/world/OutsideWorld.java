package heartbeat4j.sim.world;

import static heartbeat4j.sim.checks.Exemption.ROUTE_OF_ENDED_DAEMON;

import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Where a provider would send the clients: a route follows the last {@code notify_master} of its
 * group, and a cloud address follows its last start. Both must lead to the owner once the cluster
 * has settled.
 */
public final class OutsideWorld {
  /** The machine that a route leads to, and the start time of the daemon that set it. */
  private record Route(Machine machine, long daemonStartedAt) {
    boolean hasOutlastedItsDaemon() {
      return !machine.daemonRuns() || machine.startedAt() != daemonStartedAt;
    }
  }

  private final World world;
  private final Map<GroupName, Route> routes = new TreeMap<>();
  private final Map<String, Machine> addresses = new TreeMap<>();

  /** The addresses whose status a machine has checked since their last start anywhere. */
  private final Set<String> found = new TreeSet<>();

  public OutsideWorld(World world) {
    this.world = world;
  }

  void onRoleNotified(Machine machine, Action.NotifyRole notification) {
    if (notification.role() == Role.MASTER) {
      routes.put(notification.group(), new Route(machine, machine.startedAt()));
    }
  }

  void onScriptEnded(Machine machine, Action.RunScript job, boolean succeeded) {
    if (!isCloudAddress(job.resource())) {
      return;
    }
    String address = job.resource().key().what();
    if (job.verb() == Verb.START && succeeded) {
      addresses.put(address, machine);
      world.machines().forEach(it -> found.remove(key(it, job.resource())));
    } else if (job.purpose() == Action.RunScript.Purpose.RECLAIM) {
      addresses.remove(address);
    }
    if (job.verb() != Verb.STATUS) {
      found.remove(key(machine, job.resource()));
    } else if (job.purpose() == Action.RunScript.Purpose.TRANSITION) {
      found.add(key(machine, job.resource()));
    }
  }

  private static boolean isCloudAddress(Resource resource) {
    return resource.script().equals("floatip");
  }

  private static String key(Machine machine, Resource address) {
    return machine.name() + " " + address.key().what();
  }

  /** Describes a route or address that does not lead to the machine that runs its group. */
  public Optional<String> findMisdirected() {
    for (Group group : world.groups()) {
      for (Machine owner : world.machines()) {
        if (owner.scripts().runsAll(group.name()) && !leadsTo(owner, group)) {
          return Optional.of(
              "%s runs on %s, but %s".formatted(group.name(), owner.name(), describe(group)));
        }
      }
    }
    return Optional.empty();
  }

  private boolean leadsTo(Machine owner, Group group) {
    Route route = routes.get(group.name());
    boolean routed =
        route == null
            || route.machine() == owner
            || world.verifier().excuse(ROUTE_OF_ENDED_DAEMON, route.hasOutlastedItsDaemon());
    // A real status call asks the provider, so a start follows if the address leads elsewhere.
    // The simulated one knows only its own machine.
    return routed
        && cloudAddressesOf(group).stream()
            .allMatch(
                it -> addresses.get(it.key().what()) == owner || found.contains(key(owner, it)));
  }

  private static List<Resource> cloudAddressesOf(Group group) {
    return group.resources().stream().filter(OutsideWorld::isCloudAddress).toList();
  }

  public String describe(Group group) {
    List<String> parts = new ArrayList<>();
    Optional<Machine> routed = Optional.ofNullable(routes.get(group.name())).map(Route::machine);
    parts.add("the route of %s leads to %s".formatted(group.name(), nameOf(routed)));
    for (Resource address : cloudAddressesOf(group)) {
      Optional<Machine> target = Optional.ofNullable(addresses.get(address.key().what()));
      parts.add("%s leads to %s".formatted(address, nameOf(target)));
    }
    return String.join("; ", parts);
  }

  private static String nameOf(Optional<Machine> machine) {
    return machine.map(it -> it.name().text()).orElse("an unknown node");
  }
}
