package heartbeat4j.daemon;

import heartbeat4j.daemon.control.ControlAnswer;
import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.ControlRequest.CopyResult;
import heartbeat4j.daemon.replication.ReplicationManager.Reply;
import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.ControlCharacters;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.status.DatabaseStatus;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.replication.model.ReplicationRequest;
import heartbeat4j.protocol.replication.model.ReplicationView;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Carries out the requests of {@code ha replica}, on the event loop's thread. A copy can take
 * hours, so it does not depend on a connection: the command starts it, and polls for its result.
 */
final class ReplicaRequests {
  private static final ControlAnswer COPY_RUNS = ControlAnswer.Ok.of(CopyResult.RUNNING);

  /** Passes a request to the replication rules, and returns the means to cancel it. */
  interface Submitter {
    Runnable submit(String database, ReplicationRequest request, Consumer<Reply> whenDone);
  }

  private final Submitter rules;
  private final BiConsumer<Duration, Runnable> scheduler;

  /** The state of the last copy of each database; only root adds an entry. */
  private final Map<String, ControlAnswer> copies = new TreeMap<>();

  ReplicaRequests(Submitter rules, BiConsumer<Duration, Runnable> scheduler) {
    this.rules = rules;
    this.scheduler = scheduler;
  }

  /** Does nothing while a copy runs, so that a repeated command waits for the same copy. */
  void beginCopy(String database, Consumer<ControlAnswer> ending) {
    if (COPY_RUNS.equals(copies.put(database, COPY_RUNS))) {
      return;
    }
    var _ =
        rules.submit(
            database,
            new ReplicationRequest.Copy(),
            reply -> {
              ControlAnswer answer = toAnswer(reply, CopyResult.DONE);
              copies.put(database, answer);
              ending.accept(answer);
            });
  }

  ControlAnswer copyResult(String database) {
    return copies.getOrDefault(
        database, new ControlAnswer.Failed("this daemon has made no copy; a restart ends a copy"));
  }

  /** The reply must ignore all answers but the first. */
  void acceptLoss(
      ControlRequest.AcceptLoss request, boolean quorumOff, Consumer<ControlAnswer> reply) {
    Duration limit = ControlRequest.AcceptLoss.WAIT_MAX;
    Runnable cancel =
        rules.submit(
            request.database(),
            new ReplicationRequest.AcceptLoss(request.version(), quorumOff),
            it -> reply.accept(toAnswer(it)));
    scheduler.accept(
        limit,
        () -> {
          cancel.run();
          reply.accept(
              new ControlAnswer.Failed(
                  ("too few members have answered within %d s; the change may still have been"
                          + " stored, so check with ha replica")
                      .formatted(limit.toSeconds())));
        });
  }

  private static ControlAnswer toAnswer(Reply reply, String... firstLines) {
    String text = ControlCharacters.toSpaces(reply.text()).strip();
    if (reply.result() != ReplicationRequest.Result.SUCCEEDED) {
      return new ControlAnswer.Failed(text.isEmpty() ? "it has failed; see the log" : text);
    }
    return new ControlAnswer.Ok(
        Stream.concat(Stream.of(firstLines), Stream.of(text)).filter(it -> !it.isEmpty()).toList());
  }

  /** The databases that the request may move to one of their replicas. */
  static List<String> findMovedDatabases(StatusDocument status, ControlRequest.MayMove request) {
    return status.databases().stream()
        .filter(it -> it.record().filter(roles -> mayMove(status, request, it, roles)).isPresent())
        .map(DatabaseStatus::name)
        .toList();
  }

  private static boolean mayMove(
      StatusDocument status,
      ControlRequest.MayMove request,
      DatabaseStatus database,
      DatabaseStatus.Roles roles) {
    return switch (request) {
      case ControlRequest.Standby _ -> roles.primary().equals(status.self());
      case ControlRequest.Takeover _ -> roles.replica().equals(Optional.of(status.self()));
      case ControlRequest.Move move ->
          !roles.primary().equals(nodeNamed(status, move.node()))
              && database.findMember(nodeNamed(status, move.node())).isPresent()
              && status
                  .findGroup(move.group())
                  .filter(it -> it.name().equals(database.group()))
                  .isPresent();
      case ControlRequest.Administer setting ->
          isStandby(setting) && roles.primary().equals(nodeNamed(status, setting.target()));
    };
  }

  /** The node that the request names as the next owner. */
  static Optional<NodeName> findTarget(ControlRequest request, NodeName self) {
    return request instanceof ControlRequest.Move move
        ? Optional.of(move.node().isEmpty() ? self : NodeName.of(move.node()))
        : Optional.empty();
  }

  static boolean isStandby(ControlRequest.Administer setting) {
    return setting.on()
        && AdminSetting.Kind.parse(setting.kind()).orElseThrow() == AdminSetting.Kind.STANDBY;
  }

  private static String nodeNamed(StatusDocument status, String target) {
    return target.isEmpty()
        ? status.self()
        : status.findNode(target).map(StatusDocument.Node::name).orElse(target);
  }

  /** Goes on once the replicas of all these databases have repeated their checks, or refuses. */
  void checkReplicas(
      List<String> databases,
      Optional<NodeName> target,
      Consumer<ControlAnswer> refuse,
      Runnable goOn) {
    Set<String> awaited = new HashSet<>(databases);
    for (String database : databases) {
      var _ =
          rules.submit(
              database,
              new ReplicationRequest.CheckReplica(target),
              reply -> {
                if (reply.result() != ReplicationRequest.Result.SUCCEEDED) {
                  refuse.accept(new ControlAnswer.Refused(reply.text()));
                } else if (awaited.remove(database) && awaited.isEmpty()) {
                  goOn.run();
                }
              });
    }
  }

  /**
   * Refuses a request that would move one of these databases to a replica that lacks a slot. The
   * replicas have just repeated their checks. Once the primary has failed, nothing is refused.
   */
  static Optional<String> findSlotRefusal(
      StatusDocument status, List<ReplicationView> views, ControlRequest.MayMove request) {
    List<String> moved = request.forced() ? List.of() : findMovedDatabases(status, request);
    for (ReplicationView view : views) {
      String name = view.settings().database();
      Optional<NodeName> target =
          view.record()
              .filter(_ -> moved.contains(name))
              .filter(it -> view.reports().containsKey(it.primary()))
              .filter(it -> view.reports().get(it.primary()).condition().isPrimary())
              .flatMap(it -> findTarget(request, view.settings().self()).or(it::replica));
      List<String> missing =
          target.map(it -> view.readinessOf(it).slots().missing()).orElse(List.of());
      if (!missing.isEmpty()) {
        boolean hasOption =
            request instanceof ControlRequest.Move || request instanceof ControlRequest.Administer;
        return Optional.of(
            ControlCharacters.toSpaces(
                "a move of %s to %s would lose replication slots (%s); see ha replica, or %s"
                    .formatted(
                        name,
                        target.get(),
                        String.join(", ", missing),
                        "give them up with " + (hasOption ? "--force" : "ha move --force"))));
      }
    }
    return Optional.empty();
  }

  /**
   * Refuses the standby of a primary's node if the operator expects a move that would fail: another
   * data node is online and not in standby, but none can take over.
   */
  static Optional<String> findStandbyRefusal(StatusDocument status, String target) {
    String node = nodeNamed(status, target);
    for (DatabaseStatus database : status.databases()) {
      boolean serves =
          database.findMember(node).filter(it -> it.canTakeOver().isEmpty()).isPresent();
      List<DatabaseStatus.Member> others =
          database.members().stream()
              .filter(it -> !it.node().equals(node) && !it.state().is(DatabaseStatus.State.OFFLINE))
              .filter(it -> status.admin().standbySetting(it.node()).isEmpty())
              .toList();
      if (serves
          && !others.isEmpty()
          && others.stream().noneMatch(it -> it.canTakeOver().orElse(false))) {
        String reasons =
            others.stream()
                .flatMap(it -> database.describeObstacle(it.node()).stream())
                .map("; "::concat)
                .collect(Collectors.joining());
        return Optional.of(
            ControlCharacters.toSpaces(
                "no other node can take %s over now%s; ha replica shows the next step"
                    .formatted(database.name(), reasons)));
      }
    }
    return Optional.empty();
  }

  /** Adds to a refusal of the move why the target cannot become primary, if it cannot. */
  static UnaryOperator<ControlAnswer> refusalExplainer(
      StatusDocument status, ControlRequest.Move move) {
    List<DatabaseStatus> databases =
        status.findGroup(move.group()).map(it -> status.databasesOf(it.name())).orElse(List.of());
    String node = NodeName.of(move.node()).text();
    String reasons =
        databases.stream()
            .flatMap(it ->
                it.describeObstacle(node).stream()
                    .map(text -> "; %s (%s: %s)".formatted(text, it.name(), it.summary())))
            .map(ControlCharacters::toSpaces)
            .collect(Collectors.joining());
    return answer ->
        answer instanceof ControlAnswer.Refused(String reason, boolean temporary)
            ? new ControlAnswer.Refused(reason + reasons, temporary)
            : answer;
  }
}
