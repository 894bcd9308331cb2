package heartbeat4j.linux.process;

import heartbeat4j.linux.Descriptors;
import heartbeat4j.linux.Libc;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** A program and its descendants, which can be tested for liveness and killed together. */
final class ProcessGroup {
  /** Only uninterruptible sleep (a failed disk, a lost file server) outlasts SIGKILL this long. */
  private static final Duration AFTER_KILL_MAX = Duration.ofSeconds(5);

  private static final Duration POLL = Duration.ofMillis(20);

  private ProcessGroup() {}

  /** Zombies do not count, because a container without an init process never reaps them. */
  static boolean isAlive(long group) {
    return Libc.signalProcessGroup(group, Libc.SIGNAL_NONE) && hasLiveMember(group);
  }

  /**
   * Terminates the process's group with SIGTERM, and with SIGKILL after the grace period. Blocks
   * until the group is gone; returns false if it survives SIGKILL.
   */
  // The group ID cannot have been reused yet: the kernel cycles through all other pids first,
  // which takes longer than the grace period.
  static boolean terminate(Process leader, Duration grace) throws InterruptedException {
    long group = leader.pid();
    // Until the leader has called setsid, its group does not exist.
    boolean beforeSetsid = !Libc.signalProcessGroup(group, Libc.SIGTERM) && leader.isAlive();
    if (beforeSetsid) {
      leader.destroyForcibly();
    }
    if (!awaitExit(leader, grace)) {
      var _ = Libc.signalProcessGroup(group, Libc.SIGKILL);
    }
    return awaitExit(leader, AFTER_KILL_MAX);
  }

  /**
   * Like {@link #terminate}, but also kills the descendants that have left the group.
   *
   * @return the groups that survive SIGKILL
   */
  static List<Long> terminateWithDescendants(Process leader, Duration grace)
      throws InterruptedException {
    List<Long> others = descendantGroups(leader.pid());
    boolean gone = terminate(leader, grace);
    List<Long> survivors = new ArrayList<>(gone ? List.of() : List.of(leader.pid()));
    survivors.addAll(killAndListSurvivors(others));
    return survivors;
  }

  /**
   * Returns the other process groups of the leader's descendants, as under timeout(1), su or sudo.
   * Call this before the leader exits, because its children are then reparented.
   */
  static List<Long> descendantGroups(long leader) {
    long ownGroup =
        RunRecord.ProcessStat.of(ProcessHandle.current().pid())
            .map(RunRecord.ProcessStat::group)
            .orElse(leader);
    return descendantsOf(leader).stream()
        .flatMap(child -> RunRecord.ProcessStat.of(child.pid()).stream())
        .map(RunRecord.ProcessStat::group)
        .filter(group -> group != leader && group != ownGroup)
        .distinct()
        .toList();
  }

  private static List<ProcessHandle> descendantsOf(long leader) {
    try {
      return ProcessHandle.of(leader).stream().flatMap(ProcessHandle::descendants).toList();
    } catch (RuntimeException _) {
      // The JDK throws this if it cannot open /proc. The leader's group must still be killed.
      return List.of();
    }
  }

  /** Sends SIGKILL and waits; returns the groups that survive. */
  static List<Long> killAndListSurvivors(List<Long> groups) throws InterruptedException {
    for (long group : groups) {
      var _ = Libc.signalProcessGroup(group, Libc.SIGKILL);
    }
    return survivorsAfterWaiting(groups, AFTER_KILL_MAX);
  }

  /** Returns the groups that are still alive after the timeout. */
  static List<Long> survivorsAfterWaiting(List<Long> groups, Duration timeout)
      throws InterruptedException {
    List<Long> alive = new ArrayList<>(groups);
    BooleanSupplier allGone =
        () -> {
          alive.removeIf(group -> !isAlive(group));
          return alive.isEmpty();
        };
    return pollUntil(allGone, timeout) ? List.of() : alive;
  }

  private static boolean awaitExit(Process leader, Duration timeout) throws InterruptedException {
    return pollUntil(() -> !leader.isAlive() && !isAlive(leader.pid()), timeout);
  }

  /** Returns false on timeout. */
  private static boolean pollUntil(BooleanSupplier done, Duration timeout)
      throws InterruptedException {
    long start = System.nanoTime();
    while (!done.getAsBoolean()) {
      if (System.nanoTime() - start >= timeout.toNanos()) {
        return false;
      }
      Thread.sleep(POLL);
    }
    return true;
  }

  private static boolean hasLiveMember(long group) {
    try (DirectoryStream<Path> processes = Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
      for (Path process : processes) {
        if (isLiveMember(process, group)) {
          return true;
        }
      }
      return false;
    } catch (IOException | DirectoryIteratorException e) {
      // Without /proc, rely on the result of the signal.
      return true;
    }
  }

  /** Without a free descriptor, any process may be a member. */
  private static boolean isLiveMember(Path process, long group) {
    return RunRecord.ProcessStat.of(Long.parseLong(process.getFileName().toString()))
        .map(stat -> !stat.dead() && stat.group() == group)
        .orElseGet(() -> !Descriptors.areAvailable());
  }
}
