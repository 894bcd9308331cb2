package heartbeat4j.tools.agent;

import heartbeat4j.config.model.Directive;
import heartbeat4j.daemon.control.ControlResult;
import java.util.List;
import java.util.Optional;

/** A node's daemon and its network. */
public interface NodeControl {
  NodeNetwork network();

  /** The ha.cf directives that the node accepts. */
  default List<String> directives() {
    return Directive.keywords();
  }

  /** False if the daemon was started before an upgrade. */
  boolean runsInstalledVersion();

  /** Empty if heartbeat is not running. */
  Optional<DaemonView> status();

  /** Returns why the daemon has refused, if it has. Without an answer, it is unreachable. */
  Optional<ControlResult.Refused> tryReload();

  /** Why the other nodes could not run the groups without this one. */
  Optional<String> removalObstacle();

  /** Starts heartbeat unless it runs. Returns whether it will also start at boot. */
  boolean enableAndStart();

  /** Returns after heartbeat has stopped its groups. */
  void disableAndStop();
}
