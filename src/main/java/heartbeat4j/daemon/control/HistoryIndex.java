package heartbeat4j.daemon.control;

import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupLabels;
import heartbeat4j.protocol.model.resource.GroupName;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The answer to {@link ControlRequest.History#INDEX}: whose history a command can request.
 *
 * @param nodes the local node first
 */
public record HistoryIndex(List<String> nodes, List<Group> groups, GroupLabels labels) {
  private static final String NODE = "node ";
  private static final String GROUP = "group ";
  private static final String LABEL = "label ";

  public HistoryIndex {
    nodes = List.copyOf(nodes);
    groups = List.copyOf(groups);
  }

  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    nodes.forEach(node -> lines.add(NODE + node));
    groups.forEach(group -> lines.add(GROUP + group.name() + " " + group.toHaresourcesLine()));
    labels.byGroup().forEach((group, label) -> lines.add(LABEL + group + " " + label));
    return lines;
  }

  /** Ignores the lines that it does not know. */
  public static HistoryIndex parse(List<String> lines) {
    List<String> nodes = new ArrayList<>();
    List<Group> groups = new ArrayList<>();
    SortedMap<String, String> labels = new TreeMap<>();
    for (String line : lines) {
      String[] tokens = line.split(" +", 3);
      if (line.startsWith(NODE) && ControlRequest.isSingleArgument(tokens[1])) {
        nodes.add(tokens[1]);
      } else if (line.startsWith(GROUP) && tokens.length == 3) {
        Group.parse(new GroupName(tokens[1]), tokens[2]).ifPresent(groups::add);
      } else if (line.startsWith(LABEL) && tokens.length == 3) {
        labels.put(tokens[1], tokens[2]);
      }
    }
    return new HistoryIndex(nodes, groups, new GroupLabels(labels));
  }
}
