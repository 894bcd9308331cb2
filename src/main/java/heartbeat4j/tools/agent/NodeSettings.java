package heartbeat4j.tools.agent;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Changes the settings of a node's replicated database, which is named by its resource in
 * haresources. The caller must hold the node's lock. Nodes offer it since version 4.5.0.
 */
public interface NodeSettings {
  /**
   * The files that the data nodes share.
   *
   * @param address the node's own IP address for replication
   * @param checksRules its server accepts sessions, and so can validate the access rules
   */
  record Shared(Map<String, NodeFile> files, Optional<String> address, boolean checksRules) {}

  /** What the managed files are derived from, and whether a primary drops its inherited limits. */
  record Managed(List<String> addresses, long timeoutMillis, boolean primaryRestarts) {}

  Shared readShared(String database);

  /** Why the server would not reload or start with its present files. */
  List<String> findErrors(String database);

  /** Sets or clears the marker for the status. Nodes with version 4.5.0 refuse it. */
  void setUnfinished(String database, boolean unfinished);

  /** Replaces these files, and derives the managed ones again. */
  void installShared(String database, Map<String, NodeFile> files, Managed managed);

  /** Puts back the files that this agent has replaced. */
  void restoreShared(String database, Managed managed);

  /**
   * Whether the server has yet to load a file, or is a primary that would drop inherited limits for
   * a restart. Nodes with version 4.5.0 refuse it.
   */
  boolean needsReload(String database, boolean primaryRestarts);

  /** Returns why the cluster's own sessions are refused afterwards, if they are. */
  List<String> reloadServer(String database);

  /** The changed settings that need a restart. */
  Optional<String> findPendingRestart(String database);

  /** Restarts the server in its role, during a maintenance of its group. */
  void restartServer(String database, String group);
}
