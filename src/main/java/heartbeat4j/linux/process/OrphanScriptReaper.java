package heartbeat4j.linux.process;

import heartbeat4j.linux.Libc;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Kills the scripts that a killed daemon left running: such a start could finish long after its
 * group has moved to another node. Processes started by a script that has exited are left alone.
 */
final class OrphanScriptReaper {
  private OrphanScriptReaper() {}

  /**
   * Blocks for at most the grace period plus a few seconds, however many scripts there are.
   *
   * @param unkillable records each start that survives SIGKILL
   */
  static List<ScriptRunner.ReapedOrphan> reap(
      Path directory, Duration grace, UnkillableCommands unkillable) {
    Map<RunRecord, List<Long>> running = new LinkedHashMap<>();
    for (Path file : listRunRecords(directory)) {
      RunRecord.read(file)
          .filter(RunRecord::isScriptRunning)
          .ifPresent(run -> running.put(run, processGroupsOf(run)));
    }
    List<Long> survivors =
        terminateGroups(running.values().stream().flatMap(List::stream).toList(), grace);
    List<Path> obsolete = new ArrayList<>(listRunRecords(directory));
    List<ScriptRunner.ReapedOrphan> orphans = new ArrayList<>();
    running.forEach((run, groups) -> {
      List<Long> alive = groups.stream().filter(survivors::contains).toList();
      if (run.isStartAction() && !alive.isEmpty()) {
        unkillable.recordSurvivors(RunRecord.withoutVerb(run.script()), alive);
        obsolete.remove(run.file());
      }
      orphans.add(
          new ScriptRunner.ReapedOrphan(run.abbreviatedScript(), run.group(), alive.isEmpty()));
    });
    // Delete the records last, so that the next daemon can resume if this one is killed too.
    obsolete.forEach(RunRecord::delete);
    return orphans;
  }

  /** Returns the groups that survive. */
  private static List<Long> terminateGroups(List<Long> groups, Duration grace) {
    for (long group : groups) {
      var _ = Libc.signalProcessGroup(group, Libc.SIGTERM);
    }
    try {
      return ProcessGroup.killAndListSurvivors(ProcessGroup.survivorsAfterWaiting(groups, grace));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return groups;
    }
  }

  private static List<Long> processGroupsOf(RunRecord run) {
    List<Long> groups = new ArrayList<>(List.of(run.group()));
    if (run.isStartAction()) {
      groups.addAll(ProcessGroup.descendantGroups(run.group()));
    }
    return groups;
  }

  private static List<Path> listRunRecords(Path directory) {
    List<Path> files = new ArrayList<>();
    try (DirectoryStream<Path> found =
        Files.newDirectoryStream(directory, "*" + RunRecord.SUFFIX)) {
      found.forEach(files::add);
    } catch (IOException | DirectoryIteratorException e) {
      // The directory does not exist yet, so nothing was running.
      return List.of();
    }
    return List.copyOf(files);
  }
}
