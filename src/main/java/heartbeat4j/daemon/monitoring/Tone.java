package heartbeat4j.daemon.monitoring;

import heartbeat4j.daemon.history.Failover;
import heartbeat4j.protocol.model.status.DatabaseStatus;
import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.protocol.model.status.LinkStatus;
import heartbeat4j.protocol.model.status.NodeStatus;
import heartbeat4j.protocol.model.status.OpenEnum;
import heartbeat4j.protocol.model.status.StatusProblem;
import java.util.Locale;

/**
 * How the status page marks a state; its lists are sorted in this order. A state that this release
 * does not know is a warning.
 */
enum Tone {
  CRITICAL,
  UNKNOWN,
  WARNING,
  DISABLED,
  OK;

  static Tone ofNode(OpenEnum<NodeStatus> state) {
    if (state.constant().isEmpty()) {
      return WARNING;
    }
    return switch (state.constant().get()) {
      case ACTIVE, UP, PING -> OK;
      case INIT, STOPPED, OBSERVING -> WARNING;
      case DEAD -> CRITICAL;
    };
  }

  static Tone ofLink(OpenEnum<LinkStatus> state) {
    if (state.constant().isEmpty()) {
      return WARNING;
    }
    return switch (state.constant().get()) {
      case UP -> OK;
      case DEAD -> CRITICAL;
    };
  }

  static Tone ofGroup(OpenEnum<GroupStatus> state) {
    if (state.constant().isEmpty()) {
      return WARNING;
    }
    return switch (state.constant().get()) {
      case RUNNING -> OK;
      case DISABLED -> DISABLED;
      case STARTING, STOPPING, MAINTENANCE, OBSERVED -> WARNING;
      case UNKNOWN -> UNKNOWN;
      case STOPPED, PARTIAL, FAILING, FAILED, BLOCKED -> CRITICAL;
    };
  }

  static Tone ofDatabaseServer(OpenEnum<DatabaseStatus.State> state) {
    if (state.constant().isEmpty()) {
      return WARNING;
    }
    return switch (state.constant().get()) {
      case RUNNING, STREAMING -> OK;
      case NOT_STREAMING, STOPPED, BUSY, REWINDING, COPYING -> WARNING;
      case UNKNOWN, NO_REPORT -> UNKNOWN;
      case UNPROTECTED, COMMITS_WAITING, UNRESPONSIVE, NEEDS_COPY, RESTORED, OFFLINE -> CRITICAL;
    };
  }

  static Tone ofServer(OpenEnum<ServerStatus> state) {
    if (state.constant().isEmpty()) {
      return WARNING;
    }
    return switch (state.constant().get()) {
      case IN -> OK;
      case DRAINED, MAINTENANCE, FULL -> WARNING;
      case UNKNOWN -> UNKNOWN;
      case OUT -> CRITICAL;
    };
  }

  static Tone ofService(PublicStatus.VirtualService service) {
    return service.up() ? OK : CRITICAL;
  }

  static Tone ofResult(Failover.Result result) {
    return switch (result) {
      case OK -> OK;
      case INCOMPLETE -> WARNING;
      case FAILED -> CRITICAL;
    };
  }

  static Tone ofSeverity(StatusProblem.Severity severity) {
    return switch (severity) {
      case WARNING -> WARNING;
      case CRITICAL -> CRITICAL;
    };
  }

  String styleClass() {
    return name().toLowerCase(Locale.ROOT);
  }
}
