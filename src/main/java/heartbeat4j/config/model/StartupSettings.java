package heartbeat4j.config.model;

import heartbeat4j.protocol.model.NodeName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The settings that a running generation cannot change, and how a reload treats a change to them.
 */
public record StartupSettings(
    NodeName self,
    List<NodeName> nodes,
    Configuration.Daemon daemon,
    Configuration.Logging logging) {
  public StartupSettings {
    nodes = List.copyOf(nodes);
  }

  public static StartupSettings of(Configuration configuration) {
    return new StartupSettings(
        configuration.self(),
        configuration.nodes(),
        configuration.daemon(),
        configuration.logging());
  }

  /** Why a reload of that configuration is refused. */
  public Optional<String> reloadRefusal(Configuration changed, boolean watchdogOpen) {
    if (!changed.self().equals(self)) {
      return Optional.of("the name of this node changed; restart heartbeat to apply it");
    }
    boolean otherDevice = daemon.watchdog().isPresent() && hasWatchdogChanged(changed);
    return otherDevice && changed.quorum().selfFence() && watchdogOpen
        ? Optional.of("the self_fence watchdog changed; stop and start heartbeat to apply it")
        : Optional.empty();
  }

  /** A warning for each change that a reload accepts but does not apply. */
  public List<String> restartRequiredWarnings(Configuration changed) {
    List<String> warnings = new ArrayList<>();
    if (!changed.logging().equals(logging)) {
      warnings.add("the log directives changed; they take effect at the next start");
    }
    boolean opensNow = changed.quorum().selfFence() && daemon.watchdog().isEmpty();
    if (!opensNow && hasWatchdogChanged(changed)) {
      warnings.add("the watchdog changed; it takes effect at the next start");
    }
    Configuration.Daemon other = changed.daemon();
    if (other.realtime() != daemon.realtime()
        || !other.realtimePriority().equals(daemon.realtimePriority())) {
      warnings.add("realtime or rtprio changed; it takes effect at the next start");
    }
    if (other.uuidFrom() != daemon.uuidFrom()) {
      warnings.add("uuidfrom changed; it takes effect at the next start");
    }
    return warnings;
  }

  private boolean hasWatchdogChanged(Configuration changed) {
    return !daemon.watchdog().equals(changed.daemon().watchdog());
  }
}
