package heartbeat4j.sim.heartbeat3;

import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.step.Action;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The child processes that run resource scripts for the simulated Heartbeat 3. Each handles its
 * groups in sequence; notifications queue until no child runs. Unlike the real ones, two children
 * never work on one group at a time: the damage would not be the peer's fault.
 */
final class Heartbeat3Jobs {
  private static final int STOPS_MAX = 11;
  private static final Duration STOP_PAUSE = Duration.ofSeconds(1);
  private static final Duration FAILED_START_PAUSE = Duration.ofSeconds(30);
  private static final Duration SCRIPT_TIMEOUT = Duration.ofSeconds(20);

  private record Child(Consumer<Runnable> work, Runnable whenDone) {}

  private final Heartbeat3Host host;
  private final Consumer<Runnable> daemon;
  private final Runnable afterFailedStart;
  private final Deque<Child> notifications = new ArrayDeque<>();
  private final Map<GroupName, Deque<Runnable>> waiting = new TreeMap<>();
  private final TreeSet<GroupName> failed = new TreeSet<>();
  private int running;
  private long lastJob;

  /**
   * Begins without children.
   *
   * @param daemon delivers a child's message to the daemon
   */
  Heartbeat3Jobs(Heartbeat3Host host, Consumer<Runnable> daemon, Runnable afterFailedStart) {
    this.host = host;
    this.daemon = daemon;
    this.afterFailedStart = afterFailedStart;
  }

  boolean isIdle() {
    return running == 0 && notifications.isEmpty();
  }

  /** Groups whose start failed; they run nowhere until somebody repairs them. */
  Set<GroupName> failed() {
    return failed;
  }

  /** Runs a child at once, concurrently with others. */
  void run(Consumer<Runnable> work, Runnable whenDone) {
    running++;
    work.accept(() ->
        daemon.accept(() -> {
          running--;
          whenDone.run();
          nextNotification();
        }));
  }

  /** Queues a child until no other one runs. */
  void notify(Consumer<Runnable> work, Runnable whenDone) {
    notifications.add(new Child(work, whenDone));
    nextNotification();
  }

  private void nextNotification() {
    if (running == 0 && !notifications.isEmpty()) {
      Child next = notifications.poll();
      run(next.work(), next.whenDone());
    }
  }

  /** Takes these groups, one after the other. */
  Consumer<Runnable> takeAll(List<Group> groups) {
    return then -> forEachGroup(groups, 0, this::take, then);
  }

  Consumer<Runnable> releaseAll(List<Group> groups) {
    return then -> forEachGroup(groups, 0, this::release, then);
  }

  /** Reports for each group whether its first resource runs. */
  Consumer<Runnable> probeAll(List<Group> groups, BiConsumer<Group, Boolean> answer) {
    return then -> forEachGroup(groups, 0, (group, next) -> probe(group, answer, next), then);
  }

  private static void forEachGroup(
      List<Group> groups, int at, BiConsumer<Group, Runnable> what, Runnable then) {
    if (at == groups.size()) {
      then.run();
    } else {
      what.accept(groups.get(at), () -> forEachGroup(groups, at + 1, what, then));
    }
  }

  private void probe(Group group, BiConsumer<Group, Boolean> answer, Runnable then) {
    runExclusively(
        group,
        done ->
            runScript(
                group,
                0,
                Verb.STATUS,
                result -> {
                  answer.accept(group, runs(result));
                  done.run();
                }),
        then);
  }

  void take(Group group, Runnable then) {
    runExclusively(group, done -> takeFrom(group, 0, done), then);
  }

  void release(Group group, Runnable then) {
    runExclusively(group, done -> releaseFrom(group, group.resources().size() - 1, 1, done), then);
  }

  private void runExclusively(Group group, Consumer<Runnable> work, Runnable then) {
    Deque<Runnable> queue = waiting.computeIfAbsent(group.name(), _ -> new ArrayDeque<>());
    Runnable begin =
        () ->
            work.accept(() -> {
              queue.poll();
              if (!queue.isEmpty()) {
                queue.peek().run();
              }
              then.run();
            });
    queue.add(begin);
    if (queue.size() == 1) {
      begin.run();
    }
  }

  private void takeFrom(Group group, int at, Runnable then) {
    if (at == group.resources().size()) {
      failed.remove(group.name());
      then.run();
      return;
    }
    runScript(
        group,
        at,
        Verb.STATUS,
        status -> {
          if (runs(status)) {
            takeFrom(group, at + 1, then);
          } else {
            start(group, at, then);
          }
        });
  }

  private void start(Group group, int at, Runnable then) {
    runScript(
        group,
        at,
        Verb.START,
        result -> {
          if (result.succeeded()) {
            takeFrom(group, at + 1, then);
            return;
          }
          log(Notice.Level.CRIT, "Giving up resources due to failure of " + group.name());
          failed.add(group.name());
          host.schedule(FAILED_START_PAUSE, afterFailedStart);
          releaseFrom(group, group.resources().size() - 1, 1, then);
        });
  }

  private void releaseFrom(Group group, int at, int tries, Runnable then) {
    if (at < 0) {
      then.run();
      return;
    }
    runScript(
        group,
        at,
        Verb.STOP,
        result -> {
          if (result.succeeded()) {
            releaseFrom(group, at - 1, 1, then);
          } else if (tries < STOPS_MAX) {
            host.schedule(STOP_PAUSE, () -> releaseFrom(group, at, tries + 1, then));
          } else {
            probeAfterFailedStops(group, at, then);
          }
        });
  }

  private void probeAfterFailedStops(Group group, int at, Runnable then) {
    runScript(
        group,
        at,
        Verb.STATUS,
        result -> {
          if (runs(result)) {
            host.reboot("Resource STOP failure of " + group.name());
          } else {
            releaseFrom(group, at - 1, 1, then);
          }
        });
  }

  private static boolean runs(ScriptResult result) {
    return result.output().contains("running");
  }

  private void runScript(Group group, int at, Verb verb, Consumer<ScriptResult> whenDone) {
    Resource resource = group.resources().get(at);
    host.run(
        new Action.RunScript(new JobId(++lastJob), group.name(), resource, verb, SCRIPT_TIMEOUT),
        whenDone);
  }

  private void log(Notice.Level level, String line) {
    host.log(new Notice(level, line, ""));
  }
}
