package heartbeat4j.protocol.model.status;

import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.protocol.model.status.StatusProblem.Severity;
import java.util.Optional;

/**
 * A difference between the wanted and the actual state of the cluster.
 *
 * @param subject a group or a node, depending on the kind
 * @param text a sentence without a full stop; it quotes no script output
 * @param node present for {@link Kind#UNOWNED}
 * @param failure present for {@link Kind#FAILURE}
 */
public record Finding(
    Kind kind,
    String subject,
    String text,
    Optional<String> node,
    Optional<ResourceFailure> failure) {
  public Finding(Kind kind, String subject, String text) {
    this(kind, subject, text, Optional.empty(), Optional.empty());
  }

  /** The names appear in the status JSON: add, but never rename. */
  public enum Kind {
    /** A script of the group is running for a start or a stop. This alone is no problem. */
    TRANSITION,
    /** The group is only partly started. It becomes {@link #INCOMPLETE} if that lasts. */
    PARTIAL,
    /** A monitor has restarted a resource of the group on this node. This is no problem. */
    RESTARTED,
    /** A resource of the group has failed on some node, which explains the group's problems. */
    FAILURE,
    /** The group has started, but a service has passed no check since its start or failure. */
    UNANSWERED,
    /** The group has no owner, but a new daemon has found it running. */
    UNOWNED,
    /** A newer daemon has reported a kind that this release does not know. */
    OTHER,
    NOT_RUNNING(Code.GROUP_NOT_RUNNING, Severity.CRITICAL),
    INCOMPLETE(Code.GROUP_INCOMPLETE, Severity.CRITICAL),
    MULTIPLE_ACTIVE(Code.GROUP_MULTIPLE_OWNERS, Severity.CRITICAL),
    STRAY(Code.STRAY_RESOURCE, Severity.CRITICAL),
    /** The group is disabled, but still active. */
    NOT_STOPPED(Code.GROUP_NOT_STOPPED, Severity.WARNING),
    /** Outdated reports or maintenance may have hidden an outage of the group. */
    UNCONFIRMED(Code.GROUP_UNCONFIRMED, Severity.WARNING),
    STANDBY_FAILED(Code.STANDBY_FAILED, Severity.WARNING),
    NO_STANDBY(Code.NO_STANDBY, Severity.WARNING),
    UNMANAGED(Code.GROUP_UNMANAGED, Severity.WARNING),
    /** The subject is the peer whose configuration differs from this node's. */
    CONFIGURATION_DIFFERS(Code.CONFIGURATION_DIFFERS, Severity.WARNING),
    /** The subject is a member, possibly this one, that has missed an applied change. */
    NODE_OUTDATED(Code.NODE_OUTDATED, Severity.WARNING),
    /** The subject is a possible owner that lacks the fence device that another one has. */
    PROTECTION_DIFFERS(Code.PROTECTION_DIFFERS, Severity.WARNING),
    /** The subject is this node, whose resources do not match its haresources yet. */
    RELOAD_INCOMPLETE(Code.RELOAD_INCOMPLETE, Severity.WARNING),
    /** The subject is a removed node that has not reported its groups as stopped. */
    REMOVED_NODE_SILENT(Code.REMOVED_NODE_SILENT, Severity.WARNING),
    /** The subject is a member whose clean stop would cause an outage, as a link is down. */
    STOP_UNSAFE(Code.STOP_UNSAFE, Severity.WARNING),
    /** The subject is a node of a pair, possibly this one, that reaches too few tie-breakers. */
    TIEBREAKER_UNREACHABLE(Code.TIEBREAKER_UNREACHABLE, Severity.WARNING),
    /** The subject is a peer on which a planned move would have to wait. */
    DISK_HELD(Code.DISK_HELD, Severity.WARNING),
    /** The subject is a peer that reports a {@link HostProblem}. */
    PEER_WARNING(Code.PEER_PROBLEM, Severity.WARNING),
    /** The same, if that problem is critical. */
    PEER_CRITICAL(Code.PEER_PROBLEM, Severity.CRITICAL);

    private final Optional<Code> code;
    private final Severity severity;

    /** A kind that only informs. */
    Kind() {
      this.code = Optional.empty();
      this.severity = Severity.WARNING;
    }

    Kind(Code code, Severity severity) {
      this.code = Optional.of(code);
      this.severity = severity;
    }
  }

  /** Empty if the finding only informs. */
  public Optional<StatusProblem> toProblem() {
    // The text about a peer is made of its heartbeat, so it is public.
    return kind.code
        .map(it -> new StatusProblem(it, kind.severity, subject, text))
        .map(it -> it.code() == Code.PEER_PROBLEM ? it.withCause(text) : it);
  }
}
