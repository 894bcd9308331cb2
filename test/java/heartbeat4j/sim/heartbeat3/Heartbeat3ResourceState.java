package heartbeat4j.sim.heartbeat3;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Body.AskResources.Step;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.sim.world.Time;
import java.util.List;
import java.util.Optional;

/**
 * The resource state of the simulated Heartbeat 3: its phase, both nodes' holdings and the handover
 * in progress. Also acquires the local groups.
 */
public abstract class Heartbeat3ResourceState {
  public enum Phase {
    INIT,
    STARTING,
    BOTHSTARTING,
    RSCRCVD,
    STABLE,
    SHUTDOWN
  }

  enum StandbyState {
    NOT,
    ME,
    OTHER,
    DONE
  }

  static final long UNSET = Long.MAX_VALUE;
  static final long COMMON_START_WAIT = 10 * Time.SECOND;
  static final long ANSWER_LIMIT = 10 * Time.SECOND;
  static final long STEP_LIMIT = 3600 * Time.SECOND;

  final Heartbeat3Node node;
  final Policy policy;
  final Heartbeat3PeerState peer;
  final Heartbeat3Host host;
  final Heartbeat3Jobs jobs;
  final NodeName other;
  final boolean legacy;
  public Phase phase = Phase.INIT;
  Holdings mine = Holdings.NONE;
  Holdings theirs = Holdings.NONE;
  boolean listens;
  boolean peerStable;
  boolean peerLeft;
  boolean takeoverRunning;
  StandbyState standby = StandbyState.NOT;
  long deadline = UNSET;
  Generation standbyWith = Generation.UNKNOWN;
  boolean needFailback;
  long failbackAt = UNSET;
  long localTakeoverAt = UNSET;
  boolean wantsToStop;
  public long tookAt;

  /** The end of its takeover script made it count groups as its own that it had handed over. */
  public boolean miscounted;

  Heartbeat3ResourceState(
      Heartbeat3Node node, Policy policy, Heartbeat3PeerState peer, Heartbeat3Host host) {
    this.node = node;
    this.policy = policy;
    this.peer = peer;
    this.host = host;
    this.other = policy.peers().getFirst();
    this.legacy = policy.failback() == Failback.LEGACY;
    this.jobs = new Heartbeat3Jobs(host, node::writeToFifo, this::afterFailedStart);
  }

  List<Group> groups(Holdings scope) {
    return policy.groups().stream()
        .filter(g ->
            g.preferredNode().equals(policy.self())
                ? scope.includesLocal()
                : scope.includesForeign())
        .toList();
  }

  Body.ResourceReport report(boolean stable, String info) {
    return new Body.ResourceReport(mine, true, Optional.of(stable), info, Optional.empty());
  }

  void sendReport(boolean stable, String info) {
    node.send(report(stable, info));
  }

  boolean isSettled() {
    boolean phaseSettled = phase == Phase.INIT || phase == Phase.STABLE || phase == Phase.SHUTDOWN;
    return legacy
        ? jobs.isIdle()
        : peerStable
            && !takeoverRunning
            && standby == StandbyState.NOT
            && deadline == UNSET
            && jobs.isIdle()
            && phaseSettled;
  }

  static Holdings applyReport(Holdings known, Body.ResourceReport report) {
    if (report.full() || report.holdings() == Holdings.NONE) {
      return report.holdings();
    }
    return known.plus(report.holdings());
  }

  void audit() {
    if (mine.includesLocal() && theirs.includesForeign()) {
      host.error(Heartbeat3Error.BOTH_OWN_LOCAL, "Both machines own our resources!");
    }
    if (mine.includesForeign() && theirs.includesLocal()) {
      host.error(Heartbeat3Error.BOTH_OWN_FOREIGN, "Both machines own foreign resources!");
    }
    // Heartbeat 3 also logs this after a reordered report, and takes no action.
    if (isSettled() && phase == Phase.STABLE && !peer.isDead() && !peer.hasMissingPackets()) {
      if (!mine.includesLocal() && !theirs.includesForeign()) {
        host.error(Heartbeat3Error.NO_OWNER, "No one owns our local resources!");
      }
      if (!mine.includesForeign() && !theirs.includesLocal()) {
        host.error(Heartbeat3Error.NO_OWNER, "No one owns foreign resources!");
      }
    }
  }

  void acquireLocal(boolean forced) {
    if (phase == Phase.SHUTDOWN) {
      return;
    }
    boolean needless = theirs.includesForeign() || mine.includesLocal();
    if (!legacy && !forced && needless && standby == StandbyState.NOT) {
      log(Notice.Level.INFO, "Local Resource acquisition completed. (none)");
      return;
    }
    mine = mine.plus(Holdings.LOCAL);
    boolean askPeer = legacy && peer.isActive();
    jobs.run(
        jobs.probeAll(
            groups(Holdings.LOCAL),
            (group, runs) -> {
              if (!runs) {
                node.writeToFifo(() -> request(group, askPeer));
              }
            }),
        () -> {
          if (!legacy) {
            // The real child process reports the holdings at its fork, which may be
            // stale.
            sendReport(true, "req_our_resources()");
          }
        });
  }

  void request(Group group, boolean askPeer) {
    String key = group.name().text();
    if (askPeer) {
      node.send(new Body.GroupRequest(key));
    } else {
      node.sendTo(policy.self(), new Body.GroupRequestAnswer(key, "yes", "OK"));
    }
  }

  List<Group> group(String key) {
    return policy.groups().stream().filter(g -> g.name().text().equals(key)).toList();
  }

  void releaseOnRequest(String key) {
    boolean[] owned = new boolean[1];
    jobs.notify(
        then ->
            jobs.probeAll(group(key), (_, runs) -> owned[0] = runs)
                .accept(() -> jobs.releaseAll(owned[0] ? group(key) : List.of()).accept(then)),
        () -> node.sendTo(other, new Body.GroupRequestAnswer(key, owned[0] ? "yes" : "no", "OK")));
  }

  void log(Notice.Level level, String line) {
    host.log(new Notice(level, line, ""));
  }

  void afterFailedStart() {
    if (phase != Phase.SHUTDOWN) {
      node.writeToFifo(() -> node.send(new Body.AskResources(Holdings.FOREIGN, Step.ME)));
    }
  }
}
