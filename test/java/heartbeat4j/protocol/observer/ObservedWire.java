package heartbeat4j.protocol.observer;

import static heartbeat4j.protocol.model.Fixture.ETH0;
import static heartbeat4j.protocol.model.Fixture.ETH1;
import static heartbeat4j.protocol.model.Fixture.START;
import static heartbeat4j.protocol.model.Fixture.millis;

import heartbeat4j.protocol.model.Fixture;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Body.AskResources.Step;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.resource.GroupName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;

/** Feeds an observer the packets of a scripted cluster. */
final class ObservedWire {
  final Observer observer;
  final List<String> log = new ArrayList<>();
  final Map<NodeName, Long> sequences = new TreeMap<>();
  private final Map<NodeName, Long> generations = new TreeMap<>();
  final Map<NodeName, String> heartbeatStates = new TreeMap<>();
  final TreeSet<NodeName> partitioned = new TreeSet<>();
  Moment now = START;

  ObservedWire(Failback failback) {
    observer = new Observer(now, Fixture.policy(failback));
  }

  /** Advances time in steps of 250 ms. Each running node sends one heartbeat a second. */
  ObservedWire run(double seconds) {
    long steps = Math.round(seconds * 4);
    for (long i = 0; i < steps; i++) {
      now = now.plus(millis(250));
      if (now.since(START).toMillis() % 1000 == 0) {
        heartbeatStates.forEach((node, state) -> send(node, status(state)));
      }
      if (now.hasReached(observer.wakeAt())) {
        recordNotices(observer.onTimePassed(now));
      }
    }
    return this;
  }

  ObservedWire send(NodeName node, Body body) {
    long sequence = sequences.merge(node, 1L, Long::sum);
    return send(node, sequence, body);
  }

  ObservedWire send(NodeName node, long sequence, Body body) {
    if (partitioned.contains(node)) {
      return this;
    }
    Generation generation = new Generation(generations.getOrDefault(node, 7L));
    Message message =
        new Message(Fixture.header(node, generation, sequence, Optional.empty()), body, List.of());
    recordNotices(observer.onMessage(now, message, ETH0));
    // The same packet over the second link.
    recordNotices(observer.onMessage(now, message, ETH1));
    return this;
  }

  /** Starts a new generation of the node, which sends the states "init" and "up". */
  ObservedWire start(NodeName node) {
    generations.merge(node, 8L, (before, _) -> before + 1);
    sequences.put(node, 0L);
    send(node, status("init"));
    send(node, status("up"));
    heartbeatStates.put(node, "up");
    return this;
  }

  ObservedWire activate(NodeName node) {
    heartbeatStates.put(node, "active");
    return send(node, status("active")).send(node, new Body.Starting());
  }

  ObservedWire kill(NodeName node) {
    heartbeatStates.remove(node);
    return this;
  }

  ObservedWire sendReport(NodeName node, Holdings holdings, boolean stable, String info) {
    return send(
        node, new Body.ResourceReport(holdings, true, Optional.of(stable), info, Optional.empty()));
  }

  ObservedWire sendStandbyStep(NodeName node, Holdings scope, Step step) {
    return send(node, new Body.AskResources(scope, step));
  }

  private static Body.Status status(String state) {
    return new Body.Status(state, OptionalLong.of(5000), true, Optional.empty());
  }

  private void recordNotices(List<Notice> notices) {
    for (Notice notice : notices) {
      log.add(notice.level().word() + ": " + notice.line());
    }
  }

  List<String> differences() {
    return log.stream().filter(line -> line.contains("Difference")).toList();
  }

  void clearLog() {
    log.clear();
  }

  String expectedOwner(GroupName group) {
    return observer.observation(now).groups().stream()
        .filter(view -> view.name().equals(group))
        .map(view -> view.wanted().map(NodeName::text).orElse("-"))
        .findFirst()
        .orElseThrow();
  }
}
