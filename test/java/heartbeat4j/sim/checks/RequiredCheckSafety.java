package heartbeat4j.sim.checks;

import static heartbeat4j.sim.checks.Exemption.ADDRESS_IN_MAINTENANCE;

import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.NodeProgram;
import heartbeat4j.sim.world.ResourceSlot;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks that a daemon starts nothing of a group before its required checks have passed, or after
 * one has failed {@code fall} times in a row. Only the results that reached the daemon count.
 */
public final class RequiredCheckSafety {
  /** The results of one check that one daemon process has received since the first success. */
  private record Results(int failures, long permittedUntil) {}

  private final World world;
  private final List<Check> required = new ArrayList<>();
  private final Map<String, Results> results = new TreeMap<>();
  private final Map<String, Long> lastStatusCall = new TreeMap<>();

  RequiredCheckSafety(World world) {
    this.world = world;
  }

  /** Treats the check as required, whatever the daemons are told. */
  public void require(Check check) {
    required.add(check);
  }

  public void onResult(Machine machine, Check check, boolean good) {
    if (good) {
      results.put(key(machine, check), new Results(0, Long.MAX_VALUE));
    } else {
      results.computeIfPresent(key(machine, check), (_, it) -> withFailure(it, check));
    }
  }

  private Results withFailure(Results before, Check check) {
    int failures = before.failures() + 1;
    return new Results(failures, failures == check.fall() ? world.now() : before.permittedUntil());
  }

  /** A start is decided at the preceding status call, and may then queue behind other scripts. */
  void onScriptLaunched(Machine machine, GroupName group, ResourceSlot slot, Verb verb) {
    if (required.isEmpty() || world.kind(machine.index()) == NodeProgram.Kind.HEARTBEAT3) {
      return;
    }
    if (verb == Verb.STATUS) {
      lastStatusCall.put(Acquisitions.key(machine, group), world.now());
    }
    if (verb != Verb.START) {
      return;
    }
    long decided = lastStatusCall.getOrDefault(Acquisitions.key(machine, group), 0L);
    for (Check check : required) {
      Results known = results.get(key(machine, check));
      Verifier.require(
          !check.appliesTo(group)
              || (known != null && decided <= known.permittedUntil())
              || world
                  .verifier()
                  .excuse(ADDRESS_IN_MAINTENANCE, isAddressInMaintenance(machine, slot)),
          "%s starts %s at %s s without its required check %s",
          machine.name(),
          slot.resource(),
          Time.text(world.now()),
          check.name());
    }
  }

  private boolean isAddressInMaintenance(Machine machine, ResourceSlot slot) {
    List<Group> lines = TiedLines.sharingResources(machine.groups(), slot.line());
    return slot.isAddress() && world.verifier().admin().isAnyUnmanaged(machine, lines);
  }

  private static String key(Machine machine, Check check) {
    return machine.processId() + " " + check.name();
  }
}
