package heartbeat4j.protocol.model.status;

import heartbeat4j.protocol.model.NextStep;
import heartbeat4j.protocol.model.resource.GroupLabels;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;

/**
 * One condition that needs an operator's attention.
 *
 * <p>Resource arguments can hold passwords. They can occur in the text, in the subject if that is a
 * group or a health check, and through the subject in the next step. {@link #redacted} removes
 * them.
 *
 * @param subject the name of the affected object, of the code's {@link SubjectType}
 * @param text a sentence without a full stop; may quote resources and script output
 * @param remedy what the operator should do; names no group or check other than the subject
 * @param label that of the subject, if it is a group; the sentences then use it
 * @param cause a public sentence that is more exact than the code's summary, and replaces it
 * @param failures the failed resources behind the problem of a group; the first sets the next step
 */
public record StatusProblem(
    Code code,
    Severity severity,
    String subject,
    String text,
    NextStep remedy,
    Optional<String> label,
    Optional<String> cause,
    List<ResourceFailure> failures) {

  public StatusProblem {
    failures = List.copyOf(failures);
  }

  public StatusProblem(Code code, Severity severity, String subject, String text, NextStep remedy) {
    this(code, severity, subject, text, remedy, Optional.empty(), Optional.empty(), List.of());
  }

  public StatusProblem(Code code, Severity severity, String subject, String text) {
    this(code, severity, subject, text, code.remedy.withName(subject));
  }

  /** A warning means reduced redundancy; critical means that a service or its data is affected. */
  public enum Severity {
    WARNING,
    CRITICAL;

    /** The value in JSON. */
    public String id() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** What the subject of a problem names. */
  public enum SubjectType {
    /** A cluster member or ping node. */
    NODE,
    /** A group; its name is its first resource, with arguments. */
    GROUP,
    /** A health check; a monitor is named after its resource, with arguments. */
    CHECK,
    /** A virtual IP. */
    ADDRESS,
    /** A virtual service of the load balancer. */
    SERVICE
  }

  /**
   * The kinds of problem. Monitoring rules depend on the names: add, but never rename.
   *
   * <p>The manual's table of problem codes is generated from each constant's summary and comment,
   * so the comments are written for operators.
   */
  public enum Code {
    /** That includes a clean shutdown. */
    NODE_DEAD("node %s is dead", "check the power, network and heartbeat service of %s"),
    NODE_STARTING(
        "node %s has not joined the cluster yet",
        "wait for its startup to finish, or run `ha explain %s`"),
    /** Critical. */
    NODE_VERSION_UNSUPPORTED(
        "node %s runs an unsupported version of heartbeat4j", "upgrade heartbeat4j on %s"),
    PING_NODE_DEAD("ping node %s does not reply", "check %s and the route to it"),
    LINK_DEAD(
        "a heartbeat link to %s is dead",
        "check the cable, switch and firewall between this node and %s"),
    /**
     * The node is alive. Heartbeats that take longer than {@code deadtime} have the same effect.
     */
    HEARTBEATS_LOST(
        "heartbeats to or from %s are lost",
        "check the firewall, ha.cf and authkeys here and on %s"),
    STOP_UNSAFE(
        "a stop of %s would cause an outage, because other nodes have lost contact",
        "check the firewall and the links between the other nodes; until then, do not"
            + " stop or reboot %s"),
    TIEBREAKER_UNREACHABLE(
        "node %s reaches too few tie-breakers",
        "check that %s can ping the tie-breakers; until then, do not stop or reboot its peer"),
    /** Critical. */
    NO_QUORUM(
        "node %s has no quorum", "start or reconnect nodes until more than half are in contact"),
    FENCING_PENDING(
        "node %s is being fenced", "wait, or if %s is definitely off, run `ha fence-confirm %s`"),
    /** Critical. */
    FENCING_FAILED(
        "fencing of %s has failed",
        "repair the device, or power %s off and run `ha fence-confirm %s`"),
    /** Critical. The node has not been fenced, or its votes have not expired. */
    TAKEOVER_PENDING(
        "the groups of dead node %s have not been taken over",
        "run `ha explain` to see what the takeover waits for"),
    /**
     * Its latest test or use has failed. Critical if the agent may confirm while the node still
     * runs.
     */
    FENCE_DEVICE_FAILED(
        "a fence device of %s is not operational",
        "check the device and its credentials; test it with `ha fence --dry-run`"),
    WATCHDOG_FAILED(
        "the watchdog of %s needs attention", "check the watchdog device and the log of %s"),
    RESPAWN_FAILED(
        "a respawned program on %s keeps failing",
        "find the cause in the log of %s and fix it; if the program stays down, restart heartbeat"),
    /** It lacks a script, unit or capability that a group needs. */
    TAKEOVER_AT_RISK("a takeover by %s could fail", "run `ha check` on %s and fix what it reports"),
    METRICS_NOT_LISTENING(
        "the metrics listener of %s cannot use its address",
        "free the port, or change metrics in ha.cf and reload"),
    /** The next start would fail, or a reload was refused. */
    CONFIGURATION_INVALID(
        "the configuration files of %s cannot be loaded",
        "run `ha check` as root on %s, correct the files and run ha reload"),
    /** For example, another user can change a resource script. */
    CONFIGURATION_UNSAFE(
        "the configuration of %s has a fault that a change must not introduce",
        "run `ha check` as root on %s, correct the fault and run ha reload"),
    /** With less than 32 KiB free, the next start would fail. */
    STATE_UNWRITABLE(
        "the state directory of %s is full or not writable",
        "free space in the state directory of %s, or make it writable"),
    SCRIPTS_NOT_RUN(
        "%s cannot run scripts",
        "on %s, free processes, file descriptors, memory or space in /run"),
    /**
     * A {@code track_...} check cannot run, or a monitor gets only a redirect to an HTTPS site that
     * it cannot test.
     */
    CHECK_INCONCLUSIVE(
        "a health check on %s would not notice a failure",
        "repair the check on %s, or correct its line in ha.cf and run `ha apply`"),
    /** Its file system should be stopped. {@code ha status} there names the holder. */
    DEVICE_IN_USE("the kernel of %s has not released a disk", "on %s, end what holds the device"),
    DISK_HELD(
        "a stop on %s would not release a disk",
        "on %s, end the process or container that holds the device"),
    MEMBERS_NOT_LOADED(
        "%s would start with other cluster settings than it has loaded",
        "on %s, complete the change with `ha node` or ha apply, or undo the edit; until"
            + " then, a reboot may prevent all starts"),
    /** Its peers may reject it after a reboot. */
    KEYS_NOT_LOADED(
        "%s would start with other keys than it has loaded",
        "if `ha key rotate` was interrupted, run it again; otherwise run ha apply on %s, or"
            + " undo the edit"),
    KEY_ROTATION_UNFINISHED("%s still accepts the old key", "run `ha key rotate`"),
    SETTINGS_IGNORED("node %s ignores maintenance, standby and disabled groups", "upgrade %s"),
    MEMBERS_DIFFER(
        "no group starts, because %s has other cluster settings",
        "undo a temporary \"quorum off\", or repeat an interrupted member change; otherwise,"
            + " on this node, run `ha apply`"),
    REMOVED_NODE_ALIVE(
        "no group starts, because the removed node %s is alive",
        "stop and disable heartbeat on %s"),
    REMOVED_NODE_SILENT(
        "a group may run twice, because the removed node %s has not reported a stop",
        "power %s off, then on this node run `ha fence-confirm %s`"),
    /**
     * With a fence device, it is fenced if ha.cf still lists it. Without fencing or self-fencing,
     * the wait ends after the vote timeout, or after {@code initdead} if this daemon has had no
     * heartbeat from it.
     */
    NODE_UNACCOUNTED(
        "no group starts, because %s may run groups under other cluster settings",
        "reconnect %s, or power it off and run `ha fence-confirm %s`"),
    OMITTED_BY_PEER(
        "no group starts, because the ha.cf of %s does not list this node",
        "start %s with this node in its ha.cf, or disable heartbeat here; if that node"
            + " is gone for good, see `ha accept-members --help`"),
    /**
     * The change needs a majority of the old and of the new members or, without quorum, every node
     * that remains.
     */
    MEMBER_CHANGE_PENDING(
        "no group starts, because too few nodes have the new cluster settings of %s",
        "start the missing nodes with the new ha.cf; if they are"
            + " gone for good, see `ha accept-members --help`"),
    PEER_HOLDS_STARTS(
        "no group starts, because %s reports a difference in the cluster settings",
        "run `ha status` on %s"),
    PROTECTION_DIFFERS(
        "%s lacks the fence device that another node has",
        "add a fence device to ha.cf on %s and run `ha reload` there, or remove it from"
            + " all nodes"),
    PROTECTION_MISSING(
        "a takeover waits, because %s relied on a protection that this node lacks",
        "load the ha.cf of %s on this node, or power it off and run `ha fence-confirm %s`"),
    PEER_KEY_DIFFERS(
        "no group starts, because the packets of %s fail authentication",
        "if this node was removed, disable heartbeat here; otherwise give both nodes the"
            + " same authkeys or, if %s is off, run `ha fence-confirm %s`"),
    LINKS_UNRESOLVED(
        "no group starts, because no heartbeat can be sent to %s",
        "repair the name service or write addresses in ha.cf; if %s is off, run"
            + " `ha fence-confirm %s`"),
    WAITING_FOR_ALL(
        "no group starts, because wait_for_all waits for %s",
        "start heartbeat on %s, or power it off and run `ha fence-confirm %s`"),
    /** Critical. */
    STORAGE_UNRELEASED(
        "a takeover waits, because %s may still write to the storage",
        "start heartbeat on %s or repair the link, or power it off and run `ha fence-confirm %s`"),
    STORAGE_PEER_UNSAFE(
        "a peer with an older version can start the storage a second time",
        "upgrade that peer, or configure a fence device"),
    STORAGE_CONFLICT(
        "two lines of haresources damage each other's storage",
        "run `ha check`, and correct haresources"),
    DRBD_DEGRADED(
        "the disks of a DRBD resource of %s are not all up to date",
        "wait for the resynchronisation, or repair the link or disk and run `drbdadm adjust all`"
            + " on both nodes"),
    DRBD_UNKNOWN(
        "the state of DRBD on %s is unknown",
        "on %s, find out why `drbdsetup events2 --now all` fails"),
    ALL_GROUPS_DISABLED("all groups are disabled", "to start a group, run `ha enable GROUP`"),
    /**
     * That host is probably a member that has never sent a heartbeat. Critical if no other node
     * runs the group.
     */
    ADDRESS_IN_USE(
        SubjectType.GROUP,
        "group %s waits for an address that another host uses",
        "if that host still runs keepalived, stop keepalived there, and the"
            + " group starts here; otherwise check the heartbeat links and the"
            + " firewall"),
    /** Critical if no other node runs it. */
    GROUP_FAILED(
        SubjectType.GROUP, "group %s has failed to start", "fix the cause, then run `ha clear %s`"),
    /** Critical. */
    GROUP_BLOCKED(
        SubjectType.GROUP,
        "group %s could not be stopped",
        "on that node, stop the resource that `ha explain %s` names"),
    /** Critical. */
    GROUP_NOT_RUNNING(SubjectType.GROUP, "group %s runs nowhere", "run `ha explain %s`"),
    /** Critical. */
    GROUP_MULTIPLE_OWNERS(
        SubjectType.GROUP,
        "group %s runs on several nodes",
        "stop heartbeat on all but one of them, then check the data"),
    /** Critical on its own node while the group stays there with no restart left. */
    MONITOR_FAILED(
        SubjectType.GROUP,
        "a monitor of group %s has failed",
        "fix the cause, then run `ha clear %s`"),
    /** Its {@code status} gives no result, or its monitor's URL or command cannot run. */
    RESOURCE_UNKNOWN(
        SubjectType.GROUP,
        "the state of a resource of group %s is unknown",
        "check the status operation of its resource script"),
    NOTIFY_FAILED(
        SubjectType.GROUP,
        "a notify command failed for group %s",
        "fix the command; it runs again at the group's next change"),
    /** It is a {@code track_...} check or a built-in check of this node. */
    CHECK_FAILING(
        SubjectType.CHECK,
        "check %s is failing",
        "repair what it tests; `ha status --verbose` shows its effect"),
    /**
     * Critical if another host also answers for it, if it is missing, or if its lease cannot be
     * renewed. Otherwise its announcement was not confirmed.
     */
    ADDRESS_FAILED(
        SubjectType.ADDRESS,
        "address %s needs attention",
        "check its interface, and whether another host uses %s"),
    /** Critical. */
    SERVICE_WITHOUT_SERVER(
        SubjectType.SERVICE,
        "service %s has no server",
        "repair its real servers; `ha director` shows their health checks"),
    LOAD_BALANCER_FAILED("the load balancer on %s needs attention", "run `ha director`"),
    OBSERVER_DIFFERENCE(
        "the cluster differs from what heartbeat4j would do, as observed on %s",
        "run `ha explain --observe` before you migrate"),
    /** Critical. Some of its resources have not run for 30 s. */
    GROUP_INCOMPLETE(
        SubjectType.GROUP,
        "group %s is not running completely",
        "on the node that has it, run `ha explain %s`"),
    /** The stop has taken more than 30 s. */
    GROUP_NOT_STOPPED(
        SubjectType.GROUP,
        "group %s is disabled, but has not stopped",
        "on the node that has it, run `ha explain %s`"),
    GROUP_UNMANAGED(
        SubjectType.GROUP,
        "group %s is in maintenance",
        "when the work is done, run `ha maintenance --off %s`, or omit the group if the"
            + " whole cluster is in maintenance"),
    /** Critical. */
    STRAY_RESOURCE(
        SubjectType.GROUP,
        "a resource of group %s runs outside the cluster's control",
        "stop that copy manually, then check the data; to find it on its node, run `ha status`"),
    /**
     * After a failed start, the warning stays until a start succeeds there or that daemon restarts.
     */
    STANDBY_FAILED(
        SubjectType.GROUP,
        "group %s has failed on a node that should be able to take it over",
        "fix the cause on that node, then run `ha clear %s`"),
    /** Until it has one, it is not monitored or restarted. */
    GROUP_UNOWNED(
        SubjectType.GROUP,
        "group %s runs, but has no owner yet",
        "start no second copy; to see what the cluster waits for, run `ha explain %s`"),
    /**
     * A peer has been silent for 30 s beyond {@code deadtime} without being declared dead, or no
     * heartbeat has reported the group since an outage, a maintenance or an absence of over 30 s
     * ended.
     */
    GROUP_UNCONFIRMED(
        SubjectType.GROUP,
        "group %s is not confirmed to run",
        "check that the daemon runs on every node, then run `ha explain %s`"),
    /**
     * Every other node is in standby, unhealthy or outdated, or lacks a script, its watchdog or its
     * tie-breakers.
     */
    NO_STANDBY(
        SubjectType.GROUP,
        "no node is ready to take over group %s",
        "bring another node online, or fix what its own status reports"),
    /**
     * The nodes compare haresources, the cluster-wide directives, and the health checks except for
     * their commands and URLs.
     */
    CONFIGURATION_DIFFERS(
        "the configuration of %s differs",
        "on this node (or on %s, to keep a manual edit there), run `ha apply`"),
    NODE_OUTDATED("node %s is outdated", "on any node, give %s the newest files with `ha apply`"),
    /** A change of haresources has not finished after 30 s. */
    RELOAD_INCOMPLETE(
        "the resources on %s do not match its haresources",
        "reload all nodes, or find the resource that does not start or stop with `ha explain`"),
    /** Each node passes on its most severe local problem, which keeps its severity. */
    PEER_PROBLEM("node %s reports a problem of its own", "run `ha status` on %s"),
    /**
     * The primary does not run, no online replica that has every commit can become primary, or a
     * setting or client defeats synchronous replication.
     */
    NO_SYNCHRONOUS_REPLICA(
        SubjectType.GROUP,
        "a database of group %s has no synchronous replica",
        "get a replica to stream; until then, do not stop the primary"),
    /**
     * Either the replica, which is online, or the primary says so. A rewind or a copy may be in
     * progress.
     */
    REPLICA_NOT_STREAMING(
        SubjectType.GROUP,
        "a replica of a database of group %s does not stream",
        "if it lasts, check its database log and its connection to the primary"),
    REPLICA_NEEDS_COPY(
        SubjectType.GROUP,
        "a replica of a database of group %s needs a full copy",
        "on that node, run `ha replica copy`"),
    DATA_RESTORED(
        SubjectType.GROUP,
        "the data of a database of group %s has been restored or replaced on a node",
        "on that node, keep it with `ha replica accept-loss`, or discard it with ha replica copy"),
    /**
     * An online member sends no reports or lacks the newest record, no majority has confirmed it,
     * or replication has not been set up.
     */
    RECORD_INCOMPLETE(
        SubjectType.GROUP,
        "the replication record of a database of group %s is incomplete",
        "start all members, and check their state directories"),
    /** Critical. */
    COMMITS_WAITING(
        SubjectType.GROUP,
        "commits to a database of group %s wait for a replica",
        "bring a replica back, or enough members for a majority"),

    DATABASE_CHECK_FAILED(
        SubjectType.GROUP,
        "a node of a database of group %s is not ready",
        "repair what `ha replica` names"),

    /** Clients may fail after a takeover. */
    DATABASE_NODES_DIFFER(
        SubjectType.GROUP,
        "the nodes of a database of group %s differ",
        "on the node with the right files, run `ha replica apply`");

    private final SubjectType subjectType;
    private final String summary;

    @SuppressWarnings("ImmutableEnumChecker") // It is a record of strings.
    private final NextStep remedy;

    /** A code whose subject is a node. */
    Code(String summary, String remedy) {
      this(SubjectType.NODE, summary, remedy);
    }

    /** In both sentences, %s stands for the subject. Backticks enclose the remedy's command. */
    Code(SubjectType subjectType, String summary, String remedy) {
      this.subjectType = subjectType;
      this.summary = summary;
      String[] parts = remedy.split("`", -1);
      this.remedy =
          parts.length == 1
              ? new NextStep(remedy)
              : new NextStep(parts[0].strip(), parts[1], parts[2]);
    }

    public String summaryFor(String subject) {
      return summary.replace("%s", subject);
    }

    public SubjectType subjectType() {
      return subjectType;
    }

    /** The value in JSON and in metric labels, such as node_dead. */
    public String id() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public StatusProblem withCause(String sentence) {
    return new StatusProblem(
        code, severity, subject, text, remedy, label, Optional.of(sentence), failures);
  }

  /** This problem with at least one failed resource as its reason, and a text that names them. */
  public StatusProblem withFailures(List<ResourceFailure> found, String newText) {
    NextStep step = found.getFirst().remedy(subject);
    return new StatusProblem(code, severity, subject, newText, step, label, cause, found);
  }

  /** This problem with labels in its sentences; the subject stays, because programs match it. */
  StatusProblem withLabels(GroupLabels labels) {
    Optional<String> own =
        labels.labelOf(subject).filter(_ -> code.subjectType == SubjectType.GROUP);
    NextStep step =
        remedy.equals(standardStep(subject)) ? standardStep(own.orElse(subject)) : remedy;
    return new StatusProblem(
        code, severity, subject, labels.applyTo(text), step, own, cause, failures);
  }

  private NextStep standardStep(String name) {
    return failures.isEmpty() ? code.remedy.withName(name) : failures.getFirst().remedy(name);
  }

  /** The remedy as a sentence. */
  public String nextStep() {
    return remedy.text();
  }

  /** A sentence without script output, in which only the subject can have arguments. */
  public String summary() {
    return summary(label.orElse(subject));
  }

  private String summary(String name) {
    StringJoiner clauses = new StringJoiner("; ");
    failures.forEach(it -> clauses.add(it.describe()));
    return clauses.add(cause.orElse(code.summaryFor(name))).toString();
  }

  /**
   * This problem without resource arguments and script output: its text is its summary.
   *
   * @param publicName maps the name of a group or health check to one without arguments
   */
  public StatusProblem redacted(UnaryOperator<String> publicName) {
    String name =
        switch (code.subjectType) {
          case GROUP, CHECK -> publicName.apply(subject);
          case NODE, ADDRESS, SERVICE -> subject;
        };
    String shown = label.orElse(name);
    NextStep step =
        name.equals(subject) || !nextStep().contains(subject) ? remedy : standardStep(shown);
    return new StatusProblem(code, severity, name, summary(shown), step, label, cause, failures);
  }
}
