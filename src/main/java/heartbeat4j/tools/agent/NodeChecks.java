package heartbeat4j.tools.agent;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Compares proposed files with those that a node's daemon has loaded, and tries their checks. The
 * caller must hold the node's lock.
 */
public interface NodeChecks {
  /**
   * What a reload would change.
   *
   * @param added empty if the loaded files are unknown; all checks then count as changed
   * @param monitored the monitored resources whose check changes, or that the reload starts
   * @param tracked the new or changed {@code track_...} checks
   */
  record Changes(Optional<List<Added>> added, List<Monitored> monitored, List<Tracked> tracked) {}

  /**
   * A resource that no loaded line has.
   *
   * @param loadedGroup the loaded group that its line continues
   * @param owners the nodes that may run it, beginning with the preferred one
   */
  record Added(
      String resource, Optional<String> loadedGroup, List<String> owners, boolean monitored) {}

  /** How far the running service can show whether a monitor will pass. */
  enum Evidence {
    /** The check is unchanged, or the service does not run yet. */
    NONE,
    /** The check may need a resource that the change adds to its line. */
    WEAK,
    FULL
  }

  /**
   * A monitored resource.
   *
   * @param loadedGroup the loaded group that has the resource
   * @param check its URL or command, without secrets; empty if it has only {@code status}
   */
  record Monitored(
      String group,
      String resource,
      Optional<String> loadedGroup,
      Optional<String> check,
      Evidence evidence,
      long intervalMillis,
      long graceMillis) {}

  /** A check, and the groups that depend on it; empty for all. */
  record Tracked(String name, List<String> groups) {}

  /**
   * The result of one run.
   *
   * @param warning why a check that has passed proves little
   */
  record Trial(boolean passed, String result, Optional<String> warning) {}

  /**
   * Runs nothing.
   *
   * @param editedFiles the files that change on any node; a command that names one has changed
   */
  Changes compare(Map<String, NodeFile> files, List<String> editedFiles);

  /** Runs the URL or command that these files give a monitored resource. */
  Trial tryMonitor(Map<String, NodeFile> files, String group, String resource);

  /** Runs a {@code track_...} check of these files. */
  Trial tryTracked(Map<String, NodeFile> files, String name);
}
