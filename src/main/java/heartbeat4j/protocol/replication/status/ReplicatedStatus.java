package heartbeat4j.protocol.replication.status;

import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.status.DatabaseStatus;
import heartbeat4j.protocol.model.status.NodeStatus;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusDocument.GroupView;
import heartbeat4j.protocol.model.status.StatusProblem;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.protocol.replication.model.ReplicationView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongFunction;

/**
 * Adds the replicated databases to an assessed status. The core knows a stale node only by its
 * failing required check, so its general problems give way to those that name the cause.
 */
public final class ReplicatedStatus {
  private ReplicatedStatus() {}

  /**
   * Returns the status with the databases and their problems; labels are applied afterwards.
   *
   * @param timeFormat formats Unix seconds for an operator
   */
  public static StatusDocument addTo(
      StatusDocument document, List<ReplicationView> views, LongFunction<String> timeFormat) {
    if (views.isEmpty()) {
      return document;
    }
    List<DatabaseStatus> databases = new ArrayList<>();
    List<StatusProblem> problems = new ArrayList<>(document.problems());
    for (ReplicationView view : views) {
      // After a reload, a removed database may outlast its group for a moment.
      for (GroupView group : findGroup(document, view).stream().toList()) {
        var assessment = new DatabaseAssessment(view, contextOf(document, group, view, timeFormat));
        DatabaseStatus database = assessment.status();
        databases.add(database);
        problems.removeIf(it -> isSuperseded(it, database));
        addProblems(assessment, group.name(), problems);
      }
    }
    problems.sort(Comparator.comparing(StatusProblem::severity).reversed());
    return document.withDatabases(databases, problems);
  }

  private static Optional<GroupView> findGroup(StatusDocument document, ReplicationView view) {
    Resource database = Resource.parse(view.settings().database());
    return document.groups().stream()
        .filter(group -> group.toGroup().resources().stream().anyMatch(database::isSameAs))
        .findFirst();
  }

  private static DatabaseContext contextOf(
      StatusDocument document,
      GroupView group,
      ReplicationView view,
      LongFunction<String> timeFormat) {
    Set<NodeName> online = new TreeSet<>();
    Set<NodeName> standby = new TreeSet<>();
    for (NodeName member : view.settings().members()) {
      if (document.findNode(member.text()).filter(it -> isOnline(it, view, member)).isPresent()) {
        online.add(member);
      }
      document.admin().standbySetting(member.text()).ifPresent(_ -> standby.add(member));
    }
    return new DatabaseContext(
        group.name(),
        document.isDisabled(group),
        document.quorum().filter(it -> !it.present()).isEmpty(),
        online,
        standby,
        timeFormat);
  }

  /** A node that is still joining counts as soon as it reports. */
  private static boolean isOnline(StatusDocument.Node node, ReplicationView view, NodeName name) {
    return node.effectiveState().is(NodeStatus.ACTIVE)
        || (!node.isDeadMember() && !node.shutDown() && view.reports().containsKey(name));
  }

  private static boolean isSuperseded(StatusProblem problem, DatabaseStatus database) {
    return switch (problem.code()) {
      // On an asynchronous replica, this check fails although all is well.
      case CHECK_FAILING -> problem.subject().equals(checkNameOf(database));
      case NO_STANDBY -> problem.subject().equals(database.group()) && !database.synchronous();
      // Its advice to enable a group would abandon a restore.
      case ALL_GROUPS_DISABLED ->
          database.members().stream().anyMatch(it -> it.state().is(DatabaseStatus.State.RESTORED));
      default -> false;
    };
  }

  private static String checkNameOf(DatabaseStatus database) {
    return CheckName.ofReplica(Resource.parse(database.name()).arguments().getLast());
  }

  private static void addProblems(
      DatabaseAssessment assessment, String group, List<StatusProblem> problems) {
    Optional<StatusProblem> general =
        problems.stream()
            .filter(it -> it.code() == Code.GROUP_NOT_RUNNING && it.subject().equals(group))
            .findFirst();
    if (general.isEmpty()) {
      problems.addAll(assessment.problems());
      return;
    }
    assessment.outage().ifPresent(it -> problems.set(problems.indexOf(general.get()), it));
    problems.addAll(assessment.problemsBesidesOutage());
  }
}
