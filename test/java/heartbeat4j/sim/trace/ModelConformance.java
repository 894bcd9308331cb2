package heartbeat4j.sim.trace;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.MemberState;
import heartbeat4j.protocol.model.step.StateChange;
import heartbeat4j.protocol.ownership.RestartRules;
import heartbeat4j.sim.checks.Violation;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.sabotage.SabotagedTrace;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.ResourceSlot;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Trace validation: checks each claim, vote and fence confirmation of every daemon against its
 * precondition in {@code test/model}. The rule names are those of the manual's protocol page, which
 * also lists what is not checked. The model's variables come from the messages and results that a
 * daemon has received, never from its own state.
 */
public final class ModelConformance {
  private final World world;
  private final Map<NodeName, Daemon> daemons = new LinkedHashMap<>();
  private final Map<ModelStep, Long> checked = new EnumMap<>(ModelStep.class);
  private final SabotagedTrace trace;
  private Optional<String> sabotageViolation = Optional.empty();

  public ModelConformance(World world) {
    this.world = world;
    this.trace = new SabotagedTrace(world);
  }

  /** The first step of a sabotaged run that the model has rejected. */
  public Optional<String> sabotageViolation() {
    return sabotageViolation;
  }

  /** How many steps of each kind have been checked. */
  public Map<ModelStep, Long> checked() {
    return checked;
  }

  /** A new daemon begins its first generation. */
  public void onDaemonStarted(Machine machine, Generation generation) {
    Daemon daemon = daemons.computeIfAbsent(machine.name(), _ -> new Daemon(machine));
    daemon.begin(
        world.engineConfig(machine.index()).policy(),
        generation,
        !machine.moment().hasReached(daemon.restartDue));
  }

  /** A running daemon rejoins, or reloads an ha.cf with other nodes. */
  public void onGenerationChanged(Machine machine, Generation generation) {
    Daemon daemon = daemons.get(machine.name());
    Policy policy =
        daemon.rejoins ? daemon.node.policy() : world.engineConfig(machine.index()).policy();
    daemon.begin(policy, generation, !daemon.rejoins);
  }

  public void checkStep(
      Machine machine, Moment now, Event input, List<StateChange> changes, List<Action> actions) {
    if (sabotageViolation.isPresent()) {
      return;
    }
    Daemon daemon = daemons.get(machine.name());
    try {
      daemon.node.checkStep(now, trace.input(input), changes, trace.output(machine, actions));
    } catch (Violation violation) {
      if (world.sabotage() != Sabotage.NONE) {
        // The run goes on, to show that the checks of the outcome detect it on their own.
        sabotageViolation = Optional.of(violation.getMessage());
        return;
      }
      daemon.node.peers().forEach(it -> world.trace(machine.name(), "has received from " + it));
      throw new Violation("%s, at %s s".formatted(violation.getMessage(), Time.text(world.now())));
    }
    for (Action action : actions) {
      if (action instanceof Action.LeaveRunning(Moment until)) {
        daemon.restartDue =
            until.plus(
                daemon
                    .node
                    .policy()
                    .timing()
                    .keepaliveIntervals(RestartRules.UNACKNOWLEDGED_HEARTBEATS));
      }
      daemon.rejoins |= action instanceof Action.Rejoin;
    }
  }

  /** The successive daemon generations of one machine. */
  private final class Daemon implements ModelNode.Host {
    final Machine machine;
    ModelNode node;
    Generation newest = Generation.UNKNOWN;

    /** Until when the next daemon continues a planned restart. */
    Moment restartDue = Moment.LONG_AGO;

    /** Set by the step that ends a generation without ending the daemon. */
    boolean rejoins;

    Daemon(Machine machine) {
      this.machine = machine;
    }

    void begin(Policy policy, Generation generation, boolean inherits) {
      ModelNode previous = node;
      node =
          new ModelNode(
              machine.moment(),
              policy,
              generation,
              this,
              step -> checked.merge(step, 1L, Long::sum));
      if (inherits) {
        node.inherit(previous);
      }
      newest = generation.compareTo(newest) > 0 ? generation : newest;
      restartDue = Moment.LONG_AGO;
      rejoins = false;
    }

    @Override
    public Collection<ResourceSlot> active() {
      return machine.scripts().active().stream()
          .filter(it -> !world.hasUnreliableStatus(it.group()))
          .toList();
    }

    @Override
    public boolean hasUnknownStatus(Group line) {
      return machine.scripts().hasUnknownStatus(line);
    }

    @Override
    public boolean wasFoundRunning(Group line) {
      return machine.scripts().wasFoundRunning(line);
    }

    @Override
    public boolean wasStartedByHand(ResourceSlot slot) {
      return world.verifier().admin().wasStartedByHand(machine, slot);
    }

    @Override
    public Group line(GroupName name) {
      return node.policy().groups().stream()
          .filter(it -> it.name().equals(name))
          .findFirst()
          .orElseGet(() -> world.group(name));
    }

    @Override
    public Generation newestGeneration(NodeName name) {
      return daemons.containsKey(name) ? daemons.get(name).newest : Generation.UNKNOWN;
    }

    @Override
    public MemberState storedMembers() {
      return machine.lastStoredMembers();
    }

    @Override
    public boolean usesVoting() {
      return node.policy().nodes().size() != 2
          || (node.policy().moves() != GroupMoves.AS_HEARTBEAT
              && !world.verifier().heartbeats().hasPeerOfEarlierRelease(machine));
    }
  }
}
