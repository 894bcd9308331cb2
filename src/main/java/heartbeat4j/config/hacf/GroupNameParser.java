package heartbeat4j.config.hacf;

import static heartbeat4j.config.model.ConfigText.printable;
import static heartbeat4j.config.model.ConfigText.quoted;

import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.LabelRules;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupFinder;
import heartbeat4j.protocol.model.resource.GroupLabels;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Collects the {@code group_name} lines, and resolves their resources to groups. */
public final class GroupNameParser {
  private record Line(Place place, String label, String resource) {}

  private final ConfigDraft draft;
  private final List<Line> lines = new ArrayList<>();
  private final Map<String, Line> byLabel = new HashMap<>();

  GroupNameParser(ConfigDraft draft) {
    this.draft = draft;
  }

  void parseLine(Place place, List<String> words) {
    if (words.size() != 2) {
      place.error(
          "group_name: expected a label and one resource of the group; write for example"
              + " \"group_name web nginx\"");
      return;
    }
    Line line = new Line(place, words.getFirst(), words.getLast());
    Line earlier = byLabel.putIfAbsent(line.label(), line);
    if (earlier == null) {
      lines.add(line);
    } else {
      place.error(
          "group_name: line %d already uses the label %s; choose another label, or remove a line",
          earlier.place().line(), quoted(line.label()));
    }
  }

  /** The labels of the valid lines; the other lines are reported. */
  public GroupLabels resolve(List<Group> groups) {
    List<NodeName> nodes = new ArrayList<>(draft.nodes);
    draft.pingNodes.keySet().stream()
        .filter(NodeName::isValid)
        .forEach(it -> nodes.add(NodeName.of(it)));
    LabelRules rules = new LabelRules(nodes, groups);
    SortedMap<String, String> labels = new TreeMap<>();
    for (Line line : lines) {
      if (!draft.problems.hasReachedErrorLimit()) {
        findGroup(line, groups).ifPresent(group -> assign(line, group, rules, labels));
      }
    }
    return new GroupLabels(labels);
  }

  private static Optional<GroupName> findGroup(Line line, List<Group> groups) {
    List<Group> found = GroupFinder.findMatches(groups, line.resource());
    if (found.size() == 1) {
      return Optional.of(found.getFirst().name());
    }
    String problem =
        found.isEmpty()
            ? "is not a resource in haresources" + suggestCorrection(line, groups)
            : "occurs in %d groups; name a resource that only one of them has, such as %s"
                .formatted(found.size(), printable(found.getFirst().name().text()));
    line.place().error("group_name: %s %s", quoted(line.resource()), problem);
    return Optional.empty();
  }

  private static String suggestCorrection(Line line, List<Group> groups) {
    List<String> scripts =
        groups.stream().flatMap(it -> it.resources().stream()).map(Resource::script).toList();
    String similar = ConfigText.didYouMean(line.resource(), scripts);
    if (!similar.isEmpty()) {
      return similar;
    }
    return GroupFinder.findMatches(groups, line.label()).isEmpty()
        ? "; name a resource or virtual IP of the group, or remove this line"
        : "; write the label first, and then a resource of the group";
  }

  private void assign(Line line, GroupName group, LabelRules rules, Map<String, String> labels) {
    Optional<String> objection = rules.findObjection(line.label(), group);
    if (objection.isPresent()) {
      line.place().error("group_name: the label %s %s", quoted(line.label()), objection.get());
      return;
    }
    String earlier = labels.putIfAbsent(group.text(), line.label());
    if (earlier != null) {
      line.place()
          .error(
              "group_name: line %d already gives this group the label %s; remove one of the lines",
              byLabel.get(earlier).place().line(), quoted(earlier));
    }
  }
}
