package heartbeat4j.sim.heartbeat3;

import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Body.AskResources.Step;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.safety.voting.Phase;
import heartbeat4j.sim.world.NodeProgram;
import heartbeat4j.sim.world.Time;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The resource protocol of the simulated Heartbeat 3.0.6: negotiation, handover and takeover.
 * Holdings are announced before scripts have run, only the local and foreign resource sets exist,
 * and each step waits for its reply.
 */
public final class Heartbeat3Resources extends Heartbeat3ResourceState {
  private final TreeSet<GroupName> startedAfterRelease = new TreeSet<>();

  Heartbeat3Resources(
      Heartbeat3Node node, Policy policy, Heartbeat3PeerState peer, Heartbeat3Host host) {
    super(node, policy, peer, host);
  }

  // ---- life cycle ----

  void onCommunicationUp() {
    listens = true;
    if (legacy) {
      phase = Phase.STABLE;
      if (peer.isDead()) {
        onPeerDied();
      } else {
        acquireLocal(false);
      }
      return;
    }
    phase = Phase.STARTING;
    node.send(new Body.Starting());
    if (peer.isDead()) {
      onPeerDied();
    }
  }

  void poll(boolean communicationUp) {
    tick();
    if (phase == Phase.RSCRCVD && node.now() >= localTakeoverAt) {
      phase = Phase.STABLE;
      acquireLocal(false);
      sendReport(true, "");
      log(Notice.Level.INFO, "local resource transition completed.");
    }
    if (node.now() >= failbackAt) {
      failbackAt = UNSET;
      tryFailback();
    }
    if (wantsToStop && communicationUp && isSettled()) {
      stop();
    }
  }

  /** Checks the handover deadline; also called for every arriving message. */
  void tick() {
    if (deadline != UNSET && node.now() > deadline) {
      log(Notice.Level.WARN, "No reply to standby request.  Standby request cancelled. " + standby);
      standby = StandbyState.NOT;
      peerStable = true;
      deadline = UNSET;
    }
  }

  void requestStop() {
    wantsToStop = true;
  }

  private void stop() {
    wantsToStop = false;
    if (phase == Phase.SHUTDOWN) {
      return;
    }
    mine = Holdings.NONE;
    phase = Phase.SHUTDOWN;
    if (!legacy) {
      sendReport(false, "shutdown");
    }
    jobs.run(
        jobs.releaseAll(policy.groups()),
        () -> {
          node.send(new Body.ShutdownDone());
          node.onResourcesStopped();
        });
  }

  // ---- messages from the peer and from itself ----

  void onMessage(Body body, boolean byUs) {
    tick();
    if (body instanceof Body.ShutdownDone && !byUs) {
      onPeerShutdown();
    }
    if (!listens) {
      return;
    }
    switch (body) {
      case Body.Starting _ -> {
        if (!byUs && !legacy) {
          onPeerStarting();
        }
      }
      case Body.ResourceReport report -> {
        if (!legacy) {
          onReport(report, byUs);
          audit();
        }
      }
      case Body.AskResources(Holdings scope, Step step) -> {
        if (!legacy && phase != Phase.SHUTDOWN) {
          step(scope, step, byUs);
        }
      }
      case Body.TakeoverRequest(String scope) -> {
        if (!byUs) {
          jobs.notify(Runnable::run, () -> handOver(scope));
        }
      }
      case Body.GroupRequest(String key) -> {
        if (!byUs) {
          releaseOnRequest(key);
        }
      }
      case Body.GroupRequestAnswer(String key, _, _) ->
          jobs.notify(then -> takeQueued(group(key), then), () -> {});
      default -> {}
    }
  }

  /** Starts queued groups, even if they were given up while they waited. */
  private void takeQueued(List<Group> groups, Runnable then) {
    for (Group group : groups) {
      if (phase == Phase.SHUTDOWN || !(legacy || holds(group))) {
        startedAfterRelease.add(group.name());
      }
    }
    jobs.takeAll(groups).accept(then);
  }

  private void onPeerStarting() {
    boolean wasStable = phase == Phase.STABLE;
    if (phase == Phase.INIT || phase == Phase.BOTHSTARTING) {
      host.error(Heartbeat3Error.WRONG_PHASE, "process_resources: starting in phase " + phase);
      return;
    }
    if (phase == Phase.STARTING) {
      phase = Phase.BOTHSTARTING;
    }
    peerStable = false;
    sendReport(wasStable, "");
  }

  private void onReport(Body.ResourceReport report, boolean byUs) {
    if (byUs) {
      onOwnReport(report);
    } else {
      onPeerReport(report);
    }
    if (phase == Phase.RSCRCVD && localTakeoverAt == UNSET) {
      localTakeoverAt = node.now() + COMMON_START_WAIT;
    }
  }

  private void onOwnReport(Body.ResourceReport report) {
    if (phase == Phase.STARTING || phase == Phase.BOTHSTARTING) {
      phase = Phase.RSCRCVD;
    }
    miscounted |= report.info().equals("mach_down") && !mine.includesForeign();
    mine = applyReport(mine, report);
    if (report.info().equals("mach_down")) {
      takeoverRunning = false;
      mine = mine.plus(Holdings.FOREIGN);
      needFailback = true;
      peerStable = true;
      log(Notice.Level.INFO, "mach_down takeover complete.");
    }
  }

  private void onPeerReport(Body.ResourceReport report) {
    if (phase == Phase.INIT) {
      host.error(Heartbeat3Error.WRONG_PHASE, "process_resources: resource in phase INIT");
      return;
    }
    Phase before = phase;
    if (phase == Phase.STARTING || phase == Phase.BOTHSTARTING) {
      phase = Phase.RSCRCVD;
    }
    theirs = applyReport(theirs, report);
    if (report.stable().equals(Optional.of(true)) && !peerStable) {
      log(Notice.Level.INFO, "remote resource transition completed.");
      peerStable = true;
      sendReport(before == Phase.STABLE, "");
      tryFailback();
    } else if (report.stable().equals(Optional.of(false))) {
      peerStable = false;
    }
    if (before != Phase.STABLE && before != Phase.SHUTDOWN && peerStable) {
      acquireLocal(false);
      phase = Phase.STABLE;
      sendReport(true, "");
      tryFailback();
    }
  }

  // ---- the peer has died or left ----

  void onPeerDied() {
    if (standby != StandbyState.NOT) {
      log(Notice.Level.INFO, "Cancelling pending standby operation");
      standby = StandbyState.NOT;
      deadline = UNSET;
    }
    if (phase == Phase.SHUTDOWN) {
      log(Notice.Level.INFO, "Resource takeover cancelled - shutdown in progress.");
      return;
    }
    needFailback = true;
    boolean gaveUp = peer.seenSinceDeath && (legacy ? peerLeft : theirs == Holdings.NONE);
    peerLeft = false;
    node.send(new Body.FenceReport(other.text(), gaveUp ? "unneeded" : "n_stnth"));
    if (gaveUp && mine == Holdings.ALL) {
      peerStable = true;
      return;
    }
    takeOver();
  }

  private void takeOver() {
    log(Notice.Level.INFO, "Resources being acquired from " + other);
    mine = mine.plus(Holdings.FOREIGN);
    theirs = Holdings.NONE;
    peerStable = true;
    takeoverRunning = !legacy;
    jobs.notify(
        then -> takeQueued(groups(Holdings.FOREIGN), then),
        () -> {
          if (!legacy) {
            node.send(
                new Body.ResourceReport(
                    Holdings.FOREIGN, false, Optional.empty(), "mach_down", Optional.empty()));
          }
        });
    acquireLocal(true);
  }

  private void onPeerShutdown() {
    peerLeft = true;
    theirs = Holdings.NONE;
    if (phase == Phase.SHUTDOWN || !listens) {
      return;
    }
    log(Notice.Level.INFO, "Received shutdown notice from " + other);
    if (!legacy && mine != Holdings.ALL) {
      Holdings scope = mine == Holdings.NONE ? Holdings.ALL : Holdings.FOREIGN;
      standby = StandbyState.DONE;
      standbyWith = peer.generation;
      List<Group> taken = groups(scope == Holdings.ALL ? scope : Holdings.LOCAL);
      jobs.run(jobs.takeAll(taken), () -> node.send(new Body.AskResources(scope, Step.DONE)));
    }
    takeOver();
  }

  // ---- handover ----

  void onOperatorCommand(Event.OperatorCommand command) {
    switch (command) {
      case Event.OperatorCommand.Standby(Holdings scope) ->
          node.send(new Body.AskResources(scope, Step.ME));
      case Event.OperatorCommand.Takeover(String scope) ->
          node.send(new Body.TakeoverRequest(scope));
      case Event.OperatorCommand.Move _,
          Event.OperatorCommand.Administer _,
          Event.OperatorCommand.Clear _,
          Event.OperatorCommand.ConfirmFence _,
          Event.OperatorCommand.AcceptMembers _,
          Event.OperatorCommand.Fence _ -> {}
    }
  }

  /** Models rc.d/hb_takeover, which hands over everything when it is asked for a failback. */
  private void handOver(String scope) {
    Holdings theirScope = Holdings.parse(scope).orElse(Holdings.ALL);
    node.writeToFifo(
        () -> node.send(new Body.AskResources(theirScope.fromOtherViewpoint(), Step.ME)));
  }

  private void tryFailback() {
    if (phase == Phase.SHUTDOWN
        || !mine.includesForeign()
        || !needFailback
        || policy.failback() != Failback.ON) {
      needFailback = false;
    } else if (standby != StandbyState.NOT || !peerStable || phase != Phase.STABLE) {
      failbackAt = node.now() + Time.SECOND;
    } else {
      needFailback = false;
      node.send(new Body.AskResources(Holdings.FOREIGN, Step.ME));
    }
  }

  private void step(Holdings scope, Step step, boolean byUs) {
    if (step == Step.ME) {
      begin(scope, byUs);
      return;
    }
    boolean fits =
        switch (standby) {
          case NOT -> false;
          case ME -> byUs ? step == Step.DONE : step == Step.OTHER;
          case OTHER -> step == Step.DONE && !byUs;
          case DONE -> step == Step.DONE;
        };
    // Its own "other" message is delivered locally too, and is ignored silently.
    if (!fits && !(byUs && step == Step.OTHER)) {
      logIgnored(step, byUs);
    } else if (fits) {
      proceed(scope, byUs);
    }
  }

  private void begin(Holdings scope, boolean byUs) {
    if (deadline != UNSET || standby != StandbyState.NOT) {
      log(Notice.Level.WARN, "Standby in progress- new request ignored");
      return;
    }
    if (!peerStable || phase != Phase.STABLE) {
      log(Notice.Level.WARN, "standby message [me] ignored.  Other side is in flux.");
      return;
    }
    peerStable = false;
    standbyWith = peer.generation;
    standby = byUs ? StandbyState.ME : StandbyState.OTHER;
    deadline = node.now() + (byUs ? ANSWER_LIMIT : STEP_LIMIT);
    if (!byUs) {
      node.send(new Body.AskResources(scope, Step.OTHER));
    }
  }

  /** Its own message is late after a takeover with slow scripts, which is not the peer's fault. */
  private void logIgnored(Step step, boolean byUs) {
    String line =
        "Ignored standby message '%s' from %s in state %s"
            .formatted(step, byUs ? policy.self() : other, standby);
    if (byUs) {
      log(Notice.Level.WARN, line);
    } else {
      host.error(Heartbeat3Error.STANDBY_IGNORED, line);
    }
  }

  private void proceed(Holdings scope, boolean byUs) {
    switch (standby) {
      case NOT -> {}
      case ME -> {
        if (byUs) {
          standby = StandbyState.DONE;
        } else {
          deadline = node.now() + STEP_LIMIT;
          mine = mine.minus(scope);
          sendReport(false, "standby");
          work(jobs.releaseAll(groups(scope)), scope);
        }
      }
      case OTHER -> {
        standby = StandbyState.DONE;
        if (scope == Holdings.NONE) {
          host.error(Heartbeat3Error.NOTHING_TO_ACQUIRE, "no resources to acquire");
        } else {
          work(jobs.takeAll(groups(scope.fromOtherViewpoint())), scope);
        }
      }
      case DONE -> {
        standby = StandbyState.NOT;
        deadline = UNSET;
        if (byUs) {
          mine = mine.plus(scope.fromOtherViewpoint());
          tookAt = node.now();
        }
        sendReport(true, "");
      }
    }
  }

  private void work(Consumer<Runnable> children, Holdings scope) {
    jobs.run(children, () -> node.send(new Body.AskResources(scope, Step.DONE)));
  }

  // ---- for the verifier ----

  NodeProgram.View view(String peerState) {
    String description =
        "C: %s mine %s theirs %s peerStable %s standby %s jobs %s, sees %s"
            .formatted(phase, mine, theirs, peerStable, standby, jobs.isIdle(), peerState);
    return new NodeProgram.View(
        isSettled(), legacy ? Optional.empty() : Optional.of(mine), description);
  }

  /** Whether it awaits a reply from an earlier peer generation, as two Heartbeat 3 nodes would. */
  public boolean awaitsEarlierGeneration() {
    return standby != StandbyState.NOT && !standbyWith.equals(peer.generation);
  }

  /** Whether this daemon ran a queued start of the group after it had given the group up. */
  public boolean hasStartedAfterRelease(GroupName group) {
    return startedAfterRelease.contains(group);
  }

  public boolean holds(Group group) {
    return groups(mine).contains(group);
  }

  public List<Group> failedGroups() {
    return policy.groups().stream().filter(g -> jobs.failed().contains(g.name())).toList();
  }
}
