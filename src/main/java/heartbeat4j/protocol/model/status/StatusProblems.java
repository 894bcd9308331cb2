package heartbeat4j.protocol.model.status;

import static heartbeat4j.protocol.model.status.StatusProblem.Severity.CRITICAL;

import heartbeat4j.protocol.model.status.StatusDocument.GroupView;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.protocol.model.status.StatusProblem.Severity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The problems of a status document or of one of its groups, critical ones first. */
public record StatusProblems(List<StatusProblem> list) {
  private static final Set<Code> AFFECT_ALL_GROUPS =
      EnumSet.of(
          Code.NO_QUORUM,
          Code.ALL_GROUPS_DISABLED,
          Code.OBSERVER_DIFFERENCE,
          Code.CONFIGURATION_DIFFERS,
          Code.NODE_OUTDATED,
          Code.MEMBERS_DIFFER,
          Code.REMOVED_NODE_ALIVE,
          Code.REMOVED_NODE_SILENT,
          Code.NODE_UNACCOUNTED,
          Code.OMITTED_BY_PEER,
          Code.MEMBER_CHANGE_PENDING,
          Code.PEER_HOLDS_STARTS,
          Code.PROTECTION_DIFFERS,
          Code.PROTECTION_MISSING,
          Code.PEER_KEY_DIFFERS,
          Code.LINKS_UNRESOLVED,
          Code.WAITING_FOR_ALL,
          Code.STORAGE_UNRELEASED);

  /** The overall state: that of the most severe problem. */
  public enum Verdict {
    OK,
    WARNING,
    CRITICAL;

    /** The value in JSON. */
    public String id() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public StatusProblems {
    list = List.copyOf(list);
  }

  public static StatusProblems of(StatusDocument document) {
    return new StatusProblems(document.problems());
  }

  public Verdict verdict() {
    if (list.isEmpty()) {
      return Verdict.OK;
    }
    return count(CRITICAL) > 0 ? Verdict.CRITICAL : Verdict.WARNING;
  }

  public long count(Severity severity) {
    return list.stream().filter(problem -> problem.severity() == severity).count();
  }

  /**
   * The problems for people to read: without a standby's warning that only repeats the causes of an
   * outage. Monitoring rules match that warning, so it stays in the JSON and the metrics.
   */
  public List<StatusProblem> withoutRepetitions() {
    return list.stream().filter(it -> !isRepetition(it)).toList();
  }

  private boolean isRepetition(StatusProblem problem) {
    return problem.code() == Code.STANDBY_FAILED
        && !problem.failures().isEmpty()
        && list.stream()
            .filter(it -> it.code() != Code.STANDBY_FAILED)
            .filter(it -> it.subject().equals(problem.subject()))
            .anyMatch(it -> it.failures().containsAll(problem.failures()));
  }

  /** Selects the problems that affect one group of the document. */
  public StatusProblems forGroup(StatusDocument document, GroupView group) {
    List<StatusProblem> selected = new ArrayList<>(list);
    selected.removeIf(it -> !affectsGroup(it, document, group));
    // A dead standby node is not a problem of the group. Its effect, that no node can take the
    // group over, is listed instead. A database without a synchronous replica says so itself.
    if (document.databasesOf(group.name()).stream().allMatch(DatabaseStatus::synchronous)
        && selected.stream()
            .noneMatch(it -> it.code() == Code.NODE_DEAD || it.code() == Code.NO_STANDBY)) {
      document.findings(Finding.Kind.NO_STANDBY).stream()
          .filter(it -> it.subject().equals(group.name()))
          .forEach(it -> it.toProblem().ifPresent(selected::add));
    }
    return new StatusProblems(selected);
  }

  /** Selects the problems that affect the group of any replicated database. */
  public StatusProblems forDatabases(StatusDocument document) {
    return new StatusProblems(
        document.groups().stream()
            .filter(it -> !document.databasesOf(it.name()).isEmpty())
            .flatMap(it -> forGroup(document, it).list().stream())
            .distinct()
            .sorted(Comparator.comparing(StatusProblem::severity).reversed())
            .toList());
  }

  private static boolean affectsGroup(
      StatusProblem problem, StatusDocument document, GroupView group) {
    String subject = problem.subject();
    return switch (problem.code().subjectType()) {
      case GROUP -> subject.equals(group.name());
      case CHECK ->
          document.checks().stream()
              .anyMatch(it -> it.name().equals(subject) && it.appliesTo(group.name()));
      case ADDRESS ->
          document.addresses().stream()
              .anyMatch(it -> it.address().equals(subject) && it.group().equals(group.name()));
      case NODE ->
          AFFECT_ALL_GROUPS.contains(problem.code())
              || hasUnknownCode(problem, document)
              || (document.isDead(subject) && group.cluster().owners().contains(subject));
      case SERVICE -> false;
    };
  }

  /** A newer daemon's code is read as a general problem of that node, and may concern any group. */
  private static boolean hasUnknownCode(StatusProblem problem, StatusDocument document) {
    return problem.code() == Code.PEER_PROBLEM && problem.subject().equals(document.self());
  }
}
