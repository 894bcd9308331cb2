package heartbeat4j.tools.status;

import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.status.DatabaseStatus;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusDocument.Decision;
import heartbeat4j.protocol.model.status.StatusDocument.GroupView;
import heartbeat4j.protocol.model.status.StatusDocument.Node;
import heartbeat4j.protocol.model.status.StatusDocument.ResourceView;
import heartbeat4j.protocol.model.status.StatusProblem;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Formats the explanation of one group or node, from a daemon's or an observer's status.
 *
 * @param scriptErrors the output of failed scripts; each line has a group, a tab and a text
 */
record ExplainView(StatusDocument document, List<String> scriptErrors) {
  private static final int DECISIONS_MAX = 10;

  /** The names of all groups and nodes. */
  List<String> groupAndNodeNames() {
    return Stream.concat(
            document.groups().stream().map(GroupView::displayName),
            document.nodes().stream().map(Node::name))
        .toList();
  }

  /** Explains all groups, or all nodes if there are no groups. */
  Optional<String> explainAll() {
    Stream<String> parts =
        document.groups().isEmpty()
            ? document.nodes().stream().map(this::explainNode)
            : document.groups().stream().map(this::explainGroup);
    return Optional.of(String.join("\n\n", parts.toList())).map(document.labels()::applyTo);
  }

  /** Explains one group or node; empty if the name is unknown. */
  Optional<String> explain(String name) {
    return findGroup(name)
        .map(this::explainGroup)
        .or(() -> document.findNode(name).map(this::explainNode))
        .map(document.labels()::applyTo);
  }

  /** A node takes precedence over a group that matches only by a script or another spelling. */
  Optional<GroupView> findGroup(String name) {
    return document.groups().stream()
        .filter(group -> group.name().equals(name))
        .findFirst()
        .or(() -> document.groups().stream().filter(it -> matchesName(it, name)).findFirst())
        .or(() -> document.findGroup(name).filter(_ -> document.findNode(name).isEmpty()));
  }

  /** Matches the group's name without netmask and interface, or a resource. */
  private static boolean matchesName(GroupView group, String name) {
    return group.name().startsWith(name + "/")
        || group.resources().stream().map(ResourceView::text).anyMatch(name::equals);
  }

  String explainGroup(GroupView group) {
    StringJoiner lines = new StringJoiner("\n");
    lines.add("group " + group.name() + ", which prefers " + group.preferred());
    document
        .observed()
        .ifPresentOrElse(
            observed -> addObserverDetails(group, observed, lines),
            () -> addDaemonDetails(group, lines));
    addDecisions(lines, decision -> isRelevantToGroup(textWithReason(decision), group));
    return Resource.shortenDatabases(lines.toString());
  }

  private void addObserverDetails(
      GroupView group, StatusDocument.Observed observed, StringJoiner lines) {
    String wanted = observed.wanted().get(group.name());
    String prediction = wanted == null ? "would wait" : "would run it on " + wanted;
    lines.add("  heartbeat4j   " + prediction + ": " + group.reason());
    String announced =
        new ObserverView(document, observed, false).describeAnnouncedOwners(group).text();
    lines.add("  announced by  " + announced);
  }

  private void addDaemonDetails(GroupView group, StringJoiner lines) {
    List<String> owners = group.cluster().owners();
    group
        .wanted()
        .map(it -> it.node() + ": " + it.reason())
        .or(() -> Optional.of("no node: none is eligible now").filter(_ -> owners.isEmpty()))
        .ifPresent(text -> lines.add("  wanted on     " + text));
    lines.add("  runs on       " + describeWhereItRuns(group, owners));
    document
        .fences()
        .forEach(fence ->
            lines.add(
                "  waits for     fencing of %s %s".formatted(fence.node(), describeFence(fence))));
    document.condition().waits().stream()
        .filter(wait -> isRelevantToGroup(wait, group))
        .forEach(wait -> lines.add("  waits         " + wait));
    document.describeFindings(group).forEach(text -> lines.add("  note          " + text));
    describeOutdatedNodes(_ -> true).forEach(text -> lines.add("  note          " + text));
    addDatabases(group, lines);
    lines.add("  on this node  " + group.state() + ": " + group.reason());
    for (ResourceView resource : group.resources()) {
      String lastRun = resource.lastRun().isEmpty() ? "not run yet" : resource.lastRun();
      lines.add("    " + resource.text() + "  " + lastRun);
    }
    document.addresses().stream()
        .filter(address -> address.needsAttention() && address.group().equals(group.name()))
        .map(a -> "    address %s %s: %s".formatted(a.address(), a.state(), a.reason()))
        .forEach(lines::add);
    HealthView.linesForGroup(document, group).forEach(lines::add);
    String prefix = group.name() + "\t";
    scriptErrors.stream()
        .filter(line -> line.startsWith(prefix))
        .forEach(line -> lines.add("  " + line.substring(prefix.length())));
  }

  private void addDatabases(GroupView group, StringJoiner lines) {
    List<DatabaseStatus> databases = document.databasesOf(group.name());
    for (DatabaseStatus database : databases) {
      lines.add("  database      " + String.join("\n                ", database.explain()));
    }
    document.problems().stream()
        .filter(it -> !databases.isEmpty() && it.subject().equals(group.name()))
        .filter(it -> it.code() == StatusProblem.Code.GROUP_NOT_RUNNING && it.cause().isPresent())
        .forEach(it -> lines.add("  next          " + it.nextStep()));
  }

  /**
   * A node keeps the ownership of a group that has failed there, and until it is known to be off.
   */
  private String describeWhereItRuns(GroupView group, List<String> owners) {
    if (owners.isEmpty()) {
      return "nobody";
    }
    String names = String.join(", ", owners);
    if (owners.stream().anyMatch(document::isDead)) {
      return "unknown; its owner " + names + " is not in contact";
    }
    return group.cluster().down() ? "nobody; its owner is " + names : names;
  }

  private String explainNode(Node node) {
    StringJoiner lines = new StringJoiner("\n");
    lines.add(
        "node "
            + node.name()
            + (node.self() ? " (this node)" : "")
            + (node.witness() ? ", a witness" : ""));
    String lastHeartbeat =
        node.silentMillis().isPresent()
            ? ", last heartbeat " + StatusView.formatAgo(node.silentMillis().getAsLong())
            : node.self() ? "" : ", no heartbeat received";
    lines.add("  state         " + node.effectiveState() + lastHeartbeat);
    if (node.shutDown()) {
      lines.add("  because       it has shut down cleanly");
    }
    String diagnosis = document.condition().diagnoses().get(node.name());
    if (diagnosis != null) {
      lines.add("  because       " + diagnosis);
    }
    describeOutdatedNodes(node.name()::equals).forEach(it -> lines.add("  note          " + it));
    node.version().ifPresent(version -> lines.add("  version       " + version));
    document
        .admin()
        .standbySetting(node.name())
        .ifPresent(it -> lines.add("  standby       " + SettingsView.describeOrigin(it)));
    lines.add("  owns          " + describeOwnedGroups(node));
    if (node.self() && document.condition().health() > 0) {
      lines.add("  condition     " + document.condition().detail());
    }
    if (node.self() && !document.condition().tiebreaker().isEmpty()) {
      lines.add("  tie-breaker   " + document.condition().tiebreaker());
    }
    List<String> links = new ArrayList<>();
    node.links().forEach(link -> links.add(link.name() + " " + link.state()));
    lines.add("  links         " + (links.isEmpty() ? "-" : String.join(", ", links)));
    document.fences().stream()
        .filter(fence -> fence.node().text().equals(node.name()))
        .forEach(fence -> lines.add("  fencing       " + describeFence(fence)));
    addDecisions(
        lines, decision -> Mentions.in(textWithReason(decision)).containsNode(node.name()));
    return lines.toString();
  }

  private String describeOwnedGroups(Node node) {
    List<String> owned =
        document.groups().stream()
            .filter(it -> it.cluster().owners().contains(node.name()))
            .map(GroupView::displayName)
            .toList();
    if (owned.isEmpty()) {
      return node.self() || node.holdings().isPresent() ? "no group" : "unknown";
    }
    return String.join(", ", owned);
  }

  private Stream<String> describeOutdatedNodes(Predicate<String> nodes) {
    return document.problems().stream()
        .filter(it -> it.code() == StatusProblem.Code.NODE_OUTDATED && nodes.test(it.subject()))
        .map(it -> it.text() + "; " + it.nextStep());
  }

  private static String describeFence(Status.Fence fence) {
    return "by " + fence.device() + ": " + fence.describe();
  }

  /** Adds the latest decisions in the order in which they were made. */
  private void addDecisions(StringJoiner lines, Predicate<Decision> filter) {
    List<Decision> newest =
        document.decisions().reversed().stream()
            .map(Decision::inPlainWords)
            .filter(filter)
            .limit(DECISIONS_MAX)
            .toList();
    lines.add(newest.isEmpty() ? "  no decisions yet" : "  last decisions");
    for (Decision decision : newest.reversed()) {
      StatusView.addDecision("    ", decision, lines);
    }
  }

  /**
   * True unless the text names only other groups. Most decisions name none, because they move a
   * whole local or foreign resource set.
   */
  private boolean isRelevantToGroup(String text, GroupView group) {
    Mentions mentions = Mentions.in(text);
    return mentions.containsGroup(group.name())
        || document.groups().stream().map(GroupView::name).noneMatch(mentions::containsGroup);
  }

  private static String textWithReason(Decision decision) {
    return decision.text() + " " + decision.reason();
  }
}
