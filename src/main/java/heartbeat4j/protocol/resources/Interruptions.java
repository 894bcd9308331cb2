package heartbeat4j.protocol.resources;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import heartbeat4j.protocol.model.resource.ResourceIdentity.Kind;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the running resources that a haresources interrupts: it stops them, and a start has to
 * follow, of the same resource or of its replacement. A mere removal interrupts nothing.
 *
 * @param loaded the configuration in effect
 * @param lines the haresources in question
 */
record Interruptions(
    Collection<GroupRunner> runners, Regrouping regrouping, Policy loaded, List<Group> lines) {

  /** A resource that a reload of these lines would interrupt, and the loaded ones do not. */
  Optional<Resource> findFirstOfReload() {
    if (lines.equals(loaded.groups())) {
      return Optional.empty();
    }
    return runners.stream()
        .filter(runner -> runner.isWanted() && !postponesStops(runner))
        .flatMap(runner ->
            activeMembers(runner)
                .filter(it -> isNamed(it, loaded.groups()) && isInterrupted(it, runner)))
        .findFirst();
  }

  /** Whether the group has yet to stop a resource that no line names, and needs a start then. */
  boolean isPendingIn(GroupRunner runner) {
    return activeMembers(runner).anyMatch(it -> !isNamed(it, lines) && isInterrupted(it, runner));
  }

  /** A line that keeps its name changes only after maintenance, and once it may start. */
  private boolean postponesStops(GroupRunner runner) {
    return !runner.stopsPromptly() && lines.stream().anyMatch(it -> isLineOf(runner, it));
  }

  private boolean isInterrupted(Resource member, GroupRunner runner) {
    if (!isNamed(member, lines)) {
      return hasRemainingUser(member, runner) || isReplaced(member, runner);
    }
    List<Group> own = lines.stream().filter(it -> GroupLine.contains(it, member)).toList();
    return own.stream().anyMatch(it -> insertsStorageUnder(member, it))
        || own.stream().noneMatch(it -> staysHere(runner, it));
  }

  private boolean hasRemainingUser(Resource removed, GroupRunner runner) {
    return runner.line().isDependency(removed)
        && activeMembers(runner)
            .dropWhile(it -> !it.equals(removed))
            .anyMatch(it -> isNamed(it, lines));
  }

  /**
   * The replacement is a missing resource in a line that continues the group, a new resource with
   * the same script, or, if no line continues the group, a line that is new as a whole.
   */
  private boolean isReplaced(Resource removed, GroupRunner runner) {
    List<Group> successors = lines.stream().filter(it -> continues(runner, it)).toList();
    return successors.stream().flatMap(this::missingResources).findAny().isPresent()
        || lines.stream()
            .flatMap(this::missingResources)
            .anyMatch(it -> isNew(it) && it.script().equals(removed.script()))
        || (successors.isEmpty()
            && lines.stream().anyMatch(line -> line.resources().stream().allMatch(this::isNew)));
  }

  private boolean insertsStorageUnder(Resource member, Group line) {
    return ResourceIdentity.isDependency(member)
        && line.resources().stream()
            .takeWhile(it -> !it.isSameAs(member))
            .anyMatch(it -> kindOf(it) == Kind.STORAGE && isNew(it));
  }

  /**
   * False if the line gets other nodes, joins the group with resources of another node, or has yet
   * to get the votes of a majority.
   */
  private boolean staysHere(GroupRunner runner, Group line) {
    NodeName preferred = line.preferredNode();
    return loaded.allowedOwners(line).contains(loaded.self())
        && (preferred.equals(runner.group().preferredNode()) || preferred.equals(loaded.self()))
        && (runners.stream().anyMatch(it -> isLineOf(it, line) && it.mayHoldResources())
            || (!loaded.requiresMajority() && missingResources(line).allMatch(this::isNew)));
  }

  private static boolean continues(GroupRunner runner, Group line) {
    return isLineOf(runner, line)
        || activeMembers(runner).anyMatch(it -> GroupLine.contains(line, it));
  }

  private static boolean isLineOf(GroupRunner runner, Group line) {
    return line.name().equals(runner.group().name());
  }

  /** Left to right. */
  private static Stream<Resource> activeMembers(GroupRunner runner) {
    return runner.group().resources().stream()
        .filter(it -> kindOf(it) != Kind.STATELESS && runner.inspect().mayBeActive(it));
  }

  private Stream<Resource> missingResources(Group line) {
    return regrouping.enabledResources(line).stream()
        .filter(it -> kindOf(it) != Kind.STATELESS)
        .filter(it -> runners.stream().noneMatch(runner -> runner.runs(it)));
  }

  private boolean isNew(Resource resource) {
    return !isNamed(resource, loaded.groups());
  }

  private static boolean isNamed(Resource resource, List<Group> file) {
    return file.stream().anyMatch(line -> GroupLine.contains(line, resource));
  }

  private static Kind kindOf(Resource resource) {
    return ResourceIdentity.of(resource).kind();
  }
}
