package heartbeat4j.config.model;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Decides which labels a group may have: a label must not change what any other name means. */
public final class LabelRules {
  private static final int LENGTH_MAX = 40;
  private static final Pattern SYNTAX = Pattern.compile("[A-Za-z]([\\w.@-]*\\w)?");

  /** Commands and directives use these words for sets of groups, or as values. */
  private static final Set<String> KEYWORDS =
      Set.of("all", "failback", "foreign", "local", "none", "off", "on");

  private final List<NodeName> nodes;

  /** By the names of their scripts, and by their name in metrics and URLs. */
  private final Map<String, List<GroupName>> groupsByWord = new HashMap<>();

  /** The nodes include the ping nodes. */
  public LabelRules(Collection<NodeName> nodes, List<Group> groups) {
    this.nodes = List.copyOf(nodes);
    Map<String, String> publicNames = PublicNames.ofGroups(groups);
    for (Group group : groups) {
      index(publicNames.get(group.name().text()), group);
      group.resources().forEach(it -> index(it.script(), group));
    }
  }

  private void index(String word, Group group) {
    groupsByWord.computeIfAbsent(word, _ -> new ArrayList<>()).add(group.name());
  }

  /** Why the group cannot have that label, and the remedy; continues "the label ...". */
  public Optional<String> findObjection(String label, GroupName group) {
    if (label.length() > LENGTH_MAX || !SYNTAX.matcher(label).matches()) {
      return Optional.of(
          ("is invalid; begin with a letter, and use up to %d letters, digits and underscores,"
                  + " with \"-\", \".\" or \"@\" between them")
              .formatted(LENGTH_MAX));
    }
    return findOtherMeaning(label, group).map(it -> it + "; choose another label");
  }

  private Optional<String> findOtherMeaning(String label, GroupName group) {
    if (KEYWORDS.contains(ConfigText.lowerCase(label))) {
      return Optional.of("is a keyword");
    }
    if (nodes.contains(NodeName.of(label))) {
      return Optional.of("is the name of a node");
    }
    return groupsByWord.getOrDefault(label, List.of()).stream()
        .filter(it -> !it.equals(group))
        .findFirst()
        .map(it -> "names a resource of another group, " + ConfigText.printable(it.text()));
  }
}
