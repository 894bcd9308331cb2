package heartbeat4j.tools.agent;

import heartbeat4j.config.model.ApplicationCheck;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.HealthConfig.Watch;
import heartbeat4j.config.model.Probe;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.tools.agent.NodeChecks.Evidence;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds the resources and checks that a proposed configuration adds or changes.
 *
 * @param loaded empty if it is unknown
 * @param namesEditedFile whether a command line has a file that changes too
 */
record ConfigComparison(
    Optional<Configuration> loaded, Configuration proposed, Predicate<String> namesEditedFile) {

  NodeChecks.Changes findChanges() {
    List<NodeChecks.Added> added = new ArrayList<>();
    List<NodeChecks.Monitored> monitored = new ArrayList<>();
    for (Group line : proposed.groups()) {
      for (Resource resource : line.resources()) {
        Optional<Monitor> rule = ruleOf(proposed, line, resource);
        if (loadedGroupOf(resource).isEmpty()) {
          added.add(toAdded(line, resource, rule.isPresent()));
        }
        rule.flatMap(it -> toMonitored(line, resource, it)).ifPresent(monitored::add);
      }
    }
    List<NodeChecks.Tracked> tracked =
        proposed.health().watches().stream()
            .filter(this::isChanged)
            .map(it ->
                new NodeChecks.Tracked(
                    it.check().name().text(),
                    it.check().groups().stream().map(this::loadedNameOf).toList()))
            .toList();
    return new NodeChecks.Changes(loaded.map(_ -> added), monitored, tracked);
  }

  private static Optional<Monitor> ruleOf(Configuration files, Group line, Resource resource) {
    return Monitor.ruleFor(line.name(), resource, files.health().monitors());
  }

  private Optional<Group> loadedGroupOf(Resource resource) {
    return loaded.stream()
        .flatMap(it -> it.groups().stream())
        .filter(it -> it.resources().stream().anyMatch(resource::isSameAs))
        .findFirst();
  }

  private Optional<String> predecessorOf(Group line) {
    return line.resources().stream()
        .flatMap(it -> loadedGroupOf(it).stream())
        .map(it -> it.name().text())
        .findFirst();
  }

  private String loadedNameOf(GroupName group) {
    return proposed.groups().stream()
        .filter(it -> it.name().equals(group))
        .findFirst()
        .flatMap(this::predecessorOf)
        .orElse(group.text());
  }

  private NodeChecks.Added toAdded(Group line, Resource resource, boolean monitored) {
    List<String> owners =
        proposed.policy().allowedOwners(line).stream().map(NodeName::text).toList();
    return new NodeChecks.Added(resource.text(), predecessorOf(line), owners, monitored);
  }

  private Optional<NodeChecks.Monitored> toMonitored(Group line, Resource resource, Monitor rule) {
    Optional<ApplicationCheck> check = proposed.health().applicationCheckOf(line.name(), resource);
    Optional<Group> before = loadedGroupOf(resource);
    boolean changed = before.map(it -> isChanged(it, resource, rule, check)).orElse(true);
    if (!changed && leftOf(resource, before.orElseThrow()).equals(leftOf(resource, line))) {
      return Optional.empty();
    }
    Evidence evidence;
    if (loaded.isEmpty()) {
      evidence = Evidence.WEAK;
    } else if (!changed || before.isEmpty()) {
      evidence = Evidence.NONE;
    } else {
      boolean grows = line.resources().stream().anyMatch(it -> loadedGroupOf(it).isEmpty());
      evidence = grows ? Evidence.WEAK : Evidence.FULL;
    }
    return Optional.of(
        new NodeChecks.Monitored(
            line.name().text(),
            resource.text(),
            loaded.isEmpty() ? Optional.of(line.name().text()) : before.map(it -> it.name().text()),
            check.map(ApplicationCheck::abbreviated),
            evidence,
            rule.interval().toMillis(),
            rule.grace().toMillis()));
  }

  /** A change among these resources restarts the one to their right. */
  private static List<Resource> leftOf(Resource resource, Group line) {
    return line.resources().stream().takeWhile(it -> !it.isSameAs(resource)).toList();
  }

  private boolean isChanged(
      Group before, Resource resource, Monitor rule, Optional<ApplicationCheck> check) {
    Configuration old = loaded.orElseThrow();
    return ruleOf(old, before, resource).filter(it -> isAtLeastAsPatient(rule, it)).isEmpty()
        || !old.health().applicationCheckOf(before.name(), resource).equals(check)
        || (check.orElse(null) instanceof ApplicationCheck.Command command
            && hasOtherInput(command.line()));
  }

  /** Such a rule stops no service that the former one keeps, so it needs no trial. */
  private static boolean isAtLeastAsPatient(Monitor rule, Monitor former) {
    return rule.interval().compareTo(former.interval()) >= 0
        && rule.timeout().compareTo(former.timeout()) >= 0
        && rule.grace().compareTo(former.grace()) >= 0
        && rule.fall() >= former.fall()
        && rule.restarts() >= former.restarts();
  }

  /**
   * The state of an interface is no typing error, and the validation reports a missing one. The
   * check of a replica is generated, and fails on some nodes by design.
   */
  private boolean isChanged(Watch watch) {
    return !(watch.probe() instanceof Probe.Interface || watch.probe() instanceof Probe.Replica)
        && loaded.isPresent()
        && (!loaded.get().health().watches().contains(watch)
            || (watch.probe() instanceof Probe.Script script && hasOtherInput(script.command())));
  }

  private boolean hasOtherInput(String command) {
    return namesEditedFile.test(command) || !loaded.orElseThrow().env().equals(proposed.env());
  }
}
