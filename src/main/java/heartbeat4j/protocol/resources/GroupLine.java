package heartbeat4j.protocol.resources;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.AddressArgument;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Outbox;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The current and the wanted haresources line of one group. The current line lists the resources
 * that may run here, as written when they were started. A resource in both lines keeps running,
 * unless a service or disk to its left has to stop, or storage is inserted to its left.
 *
 * <pre>
 * here:   a b c      stopped first: c, b      started then: d, c
 * wanted: a d c      here from then on: a d c
 * </pre>
 */
final class GroupLine {
  private final ResourceRecords records;
  private final Outbox outbox;
  private final Consumer<List<Resource>> listener;
  private Group current;
  private Group wanted;
  private boolean changed;

  /** Members of {@link #current} whose start failed or was held back while the rest runs on. */
  private final Set<Resource> unstarted = new LinkedHashSet<>();

  /** Members that a reload has added and that have not run yet, so nothing depends on them. */
  private final Set<Resource> inserted = new LinkedHashSet<>();

  /** A member that stops, with those to its right, even if the wanted line names it. */
  private Optional<Resource> departing = Optional.empty();

  /** Running resources may have lost an address, and with it their routes. */
  private boolean addressRemoved;

  private Moment stopNotBefore = Moment.LONG_AGO;
  private Moment startNotBefore = Moment.LONG_AGO;

  /**
   * Creates the line of a group that has not changed.
   *
   * @param listener receives the members whenever those of the running group change
   */
  GroupLine(Group line, ResourceRecords records, Outbox outbox, Consumer<List<Resource>> listener) {
    this.current = line;
    this.wanted = line;
    this.records = records;
    this.outbox = outbox;
    this.listener = listener;
  }

  /** The current line, for which the scripts are run. */
  Group current() {
    return current;
  }

  /** The line that haresources now specifies. */
  Group wanted() {
    return wanted;
  }

  /** Whether the resource may be active for this group. */
  boolean uses(Resource resource) {
    return records.of(resource).isUsedBy(current.name());
  }

  /** Whether no group has started or found the resource since its last stop. */
  boolean isInactive(Resource resource) {
    return records.of(resource).users().isEmpty();
  }

  /** Whether the resource may be active, and for this group alone. */
  boolean isOnlyUserOf(Resource resource) {
    return List.copyOf(records.of(resource).users()).equals(List.of(current.name()));
  }

  /** From now on only a successful stop or status proves that this resource is inactive. */
  void assumeActive(Resource resource) {
    records.of(resource).assumeActive(current.name());
  }

  /** See {@link ResourceRecords#withUnknownStatus}. */
  List<Resource> resourcesWithUnknownStatus() {
    return records.withUnknownStatus(current);
  }

  /** Those with an unknown status of which no start or status has ever shown that they run. */
  List<Resource> unprovenResources() {
    List<Resource> unknown = resourcesWithUnknownStatus();
    return unknown.isEmpty()
        ? unknown
        : unknown.stream().filter(it -> !records.of(it).isStarted()).toList();
  }

  /** See {@link ResourceRecord#isAddressMissing}. */
  boolean isAddressMissing(Resource resource) {
    return records.of(resource).isAddressMissing();
  }

  /** Writes the marker from which the next daemon learns what to stop, and in which order. */
  void markHeld() {
    outbox.add(new Action.GroupHeld(current));
  }

  /** None of the group's resources runs here any longer. */
  void markReleased() {
    outbox.add(new Action.GroupReleased(current.name()));
    records.releaseAllExcept(current.name(), List.of());
    replaceImmediately(wanted);
  }

  /** Sets the wanted line while resources of the current one may run here. */
  void setWanted(Group line) {
    recordWanted(line);
    if (!current.order().equals(line.order())) {
      // The group's nodes may change while it runs.
      current = new Group(current.name(), line.order(), current.resources());
    }
    updateChangedFlag();
  }

  /** Applies the line immediately; none of the group's resources runs here. */
  void replaceImmediately(Group line) {
    recordWanted(line);
    current = line;
    unstarted.clear();
    inserted.clear();
    updateChangedFlag();
  }

  void setDeparting(Optional<Resource> resource) {
    departing = resource;
  }

  /** Whether the member is the departing one, or to its right. */
  boolean isDeparting(Resource member) {
    return departing
        .filter(first -> toTheRightOf(first, current.resources()).test(member))
        .isPresent();
  }

  private void recordWanted(Group line) {
    if (!line.equals(wanted)) {
      stopNotBefore = Moment.LONG_AGO;
      startNotBefore = Moment.LONG_AGO;
    }
    wanted = line;
  }

  private void updateChangedFlag() {
    List<Resource> currentResources = current.resources();
    List<Resource> wantedResources = wanted.resources();
    boolean same =
        currentResources.equals(wantedResources)
            || currentResources.size() == wantedResources.size();
    for (int i = 0; same && i < currentResources.size(); i++) {
      same = currentResources.get(i).isSameAs(wantedResources.get(i));
    }
    changed = !same || !unstarted.isEmpty();
  }

  static boolean contains(Group line, Resource resource) {
    return line.resources().stream().anyMatch(resource::isSameAs);
  }

  /** Whether a stop or start is pending, not counting retries after a failure. */
  boolean hasPendingChange() {
    return changed
        && ((stopNotBefore.equals(Moment.LONG_AGO) && !surplusIndexes().isEmpty())
            || (startNotBefore.equals(Moment.LONG_AGO) && hasResourcesToAdd()));
  }

  /** The indexes of the resources to stop now, right to left. */
  List<Integer> indexesToStop(Moment now) {
    return changed && now.hasReached(stopNotBefore) ? surplusIndexes() : List.of();
  }

  void retryStopAt(Moment from) {
    stopNotBefore = from;
  }

  void retryStartAt(Moment from) {
    startNotBefore = from;
  }

  /** Makes the next {@link #beginAddition} check and start these members. */
  void markUnstarted(List<Resource> resources) {
    unstarted.addAll(resources);
    updateChangedFlag();
  }

  /** The members that have been started, now or before. */
  List<Resource> startedResources(List<Resource> before) {
    return unstarted.isEmpty()
        ? current.resources()
        : current.resources().stream()
            .filter(it -> !unstarted.contains(it) || before.contains(it))
            .toList();
  }

  /** Whether the resource is a member that may not have been started. */
  boolean isUnstarted(Resource resource) {
    return unstarted.contains(resource);
  }

  /** The resource was started or found running. */
  void markStarted(int index) {
    inserted.remove(current.resources().get(index));
  }

  /** Whether the members to the right of this one must stop before it does. */
  boolean isDependency(Resource member) {
    return ResourceIdentity.isDependency(member) && !inserted.contains(member);
  }

  /** When a failed change is to be retried. */
  Moment wakeAt() {
    return changed && hasResourcesToAdd()
        ? Moment.earlier(nextStopAt(), startNotBefore)
        : nextStopAt();
  }

  /** When {@link #indexesToStop} has something to return. */
  Moment nextStopAt() {
    return changed && !surplusIndexes().isEmpty() ? stopNotBefore : Moment.NEVER;
  }

  /** The indexes from the last resource down to the given one. */
  List<Integer> indexesDownTo(int index) {
    int last = current.resources().size() - 1;
    return IntStream.rangeClosed(index, last).mapToObj(i -> last - (i - index)).toList();
  }

  /** See {@link ResourceRecord#isWithdrawn}. */
  void setAddressesWithdrawn(boolean withdrawn) {
    current.resources().stream()
        .filter(GroupLine::isAddress)
        .forEach(it -> records.of(it).setWithdrawn(withdrawn));
  }

  /** The indexes of the addresses, right to left. */
  List<Integer> addressIndexes() {
    return indexesDownTo(0).stream().filter(i -> isAddress(current.resources().get(i))).toList();
  }

  /** The indexes of the resources that must stop before the wanted line applies, right to left. */
  private List<Integer> surplusIndexes() {
    int kept = keptLength();
    return indexesDownTo(0).stream()
        .filter(i -> i >= kept || !contains(wanted, current.resources().get(i)))
        .toList();
  }

  /** The number of members to the left of the first service or disk that has to stop. */
  private int keptLength() {
    return (int) current.resources().stream().takeWhile(it -> !stopsWithItsUsers(it)).count();
  }

  private boolean stopsWithItsUsers(Resource member) {
    return isDependency(member)
        && (!contains(wanted, member)
            || departing.equals(Optional.of(member))
            || lacksStorage(member));
  }

  /** A file system that is mounted under a running service would hide that service's files. */
  private boolean lacksStorage(Resource member) {
    return wanted.resources().stream()
        .takeWhile(it -> !it.isSameAs(member))
        .filter(it -> !contains(current, it))
        .anyMatch(it -> ResourceIdentity.of(it).kind() == ResourceIdentity.Kind.STORAGE);
  }

  /** Nothing is added while a service or disk has yet to stop, or has failed to. */
  private boolean hasResourcesToAdd() {
    return !missingResources().isEmpty() && keptLength() == current.resources().size();
  }

  private List<Resource> missingResources() {
    return Stream.concat(
            wanted.resources().stream().filter(it -> !contains(current, it)),
            unstarted.stream().filter(it -> contains(wanted, it)))
        .toList();
  }

  /**
   * Adopts the wanted order and adds the missing resources, if that is due.
   *
   * @return the members to check and start. Nothing is added on top of a member that may never have
   *     been started, so such members are included
   */
  List<Resource> beginAddition(Moment now) {
    List<Resource> before = current.resources();
    if (!changed || !now.hasReached(startNotBefore) || keptLength() < before.size()) {
      return List.of();
    }
    List<Resource> added = new ArrayList<>(missingResources());
    added.stream().filter(it -> !contains(current, it)).forEach(inserted::add);
    if (!added.isEmpty()) {
      before.stream()
          .filter(it -> contains(wanted, it) && !records.of(it).isStarted())
          .forEach(added::add);
    }
    unstarted.removeAll(added);
    List<Resource> next = new ArrayList<>();
    for (Resource resource : wanted.resources()) {
      next.add(before.stream().filter(resource::isSameAs).findFirst().orElse(resource));
    }
    // A resource that failed to stop stays in the line.
    before.stream().filter(it -> !contains(wanted, it)).forEach(next::add);
    if (next.equals(before)) {
      updateChangedFlag();
      return List.copyOf(added);
    }
    setMembers(next, current.order());
    if (!next.stream().filter(before::contains).toList().equals(before)) {
      markHeld();
    }
    return List.copyOf(added);
  }

  private void setMembers(List<Resource> members, List<NodeName> order) {
    current = new Group(current.name(), order, members);
    updateChangedFlag();
    listener.accept(current.resources());
  }

  /** The indexes of the added members, and of those that depend on a replaced address. */
  List<Integer> indexesAffectedBy(List<Resource> added) {
    List<Integer> indexes = new ArrayList<>();
    boolean followsReplacedAddress = false;
    for (int i = 0; i < current.resources().size(); i++) {
      Resource member = current.resources().get(i);
      if (added.contains(member) || (followsReplacedAddress && !isAddress(member))) {
        indexes.add(i);
        followsReplacedAddress |= addressRemoved && isAddress(member);
      }
    }
    return indexes;
  }

  /** A start has checked every member that it had to. */
  void onStartCompleted() {
    addressRemoved = false;
  }

  private static boolean isAddress(Resource resource) {
    return AddressArgument.of(resource).isPresent();
  }

  /** Whether members may run on top of the one at that index. */
  boolean hasUsers(int index) {
    return isDependency(current.resources().get(index)) && !usersOf(index).isEmpty();
  }

  private List<Resource> usersOf(int index) {
    return current.resources().stream()
        .skip(index + 1L)
        .filter(it -> !inserted.contains(it))
        .toList();
  }

  /**
   * Prepares to undo an addition whose last start has failed. A service or disk that has started
   * keeps running, and so does everything to its left.
   *
   * @param last the highest index of the failed batch
   * @return the indexes to stop, right to left
   */
  List<Integer> abandonAddition(List<Resource> added, int last) {
    List<Resource> members = current.resources();
    int first = last;
    while (first > 0 && !ResourceIdentity.isDependency(members.get(first - 1))) {
      first--;
    }
    markUnstarted(members.stream().skip(first).filter(added::contains).toList());
    if (ResourceIdentity.isDependency(members.get(last))) {
      // Its stop may harm these, so the next addition checks them.
      markUnstarted(usersOf(last));
    }
    return indexesDownTo(first).stream()
        .filter(i -> i <= last && added.contains(members.get(i)))
        .toList();
  }

  /**
   * Removes resources that have stopped or moved to another group, and the additions that have
   * never run. Returns false, and removes nothing, if no member would be left.
   *
   * @param stuck the resources that failed to stop
   */
  boolean removeResources(List<Resource> gone, List<Resource> stuck) {
    List<Resource> rest = new ArrayList<>(current.resources());
    rest.removeAll(gone);
    rest.removeIf(it -> inserted.contains(it) && !stuck.contains(it) && !uses(it));
    if (rest.isEmpty()) {
      return false;
    }
    addressRemoved |= gone.stream().anyMatch(GroupLine::isAddress);
    unstarted.addAll(stuck);
    unstarted.retainAll(rest);
    inserted.retainAll(rest);
    records.releaseAllExcept(current.name(), rest);
    setMembers(rest, current.order());
    markHeld();
    return true;
  }

  /**
   * Adopts a running resource as a further member. It goes to the left of the members that depend
   * on it, because the group may be stopped before it adopts its wanted line.
   *
   * @param follows selects the members that belong to its right
   */
  void adoptResource(Resource resource, Predicate<Resource> follows) {
    List<Resource> all = new ArrayList<>(current.resources());
    if (all.stream().noneMatch(resource::isSameAs)) {
      all.add((int) all.stream().takeWhile(follows.negate()).count(), resource);
    }
    inserted.removeIf(resource::isSameAs);
    adopt(resource, all, current.order());
  }

  /** Selects the resources that the line has to the right of this one. */
  static Predicate<Resource> toTheRightOf(Resource resource, List<Resource> line) {
    List<Resource> right = line.stream().dropWhile(it -> !it.isSameAs(resource)).toList();
    return member -> right.stream().anyMatch(member::isSameAs);
  }

  /** Adopts a running resource from another line, with that line's nodes. */
  void adoptAsOnlyResource(Resource resource, List<NodeName> order) {
    adopt(resource, List.of(resource), order);
  }

  private void adopt(Resource resource, List<Resource> members, List<NodeName> order) {
    // Changing the first address of a line renames the group. The old address is stopped with
    // the old group, so the resources that move here may have lost it.
    addressRemoved = true;
    assumeActive(resource);
    records.inheritUnknownStatus(current.name(), resource);
    setMembers(members, order);
    markHeld();
  }
}
