package heartbeat4j.tools.migrate;

import heartbeat4j.config.model.LabelRules;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Writes the {@code group_name} lines that name each group after its instance or sync group. */
final class GroupNameWriter {
  /** Makes a label of a name that is a number, a keyword or a node, or is already taken. */
  private static final String PREFIX = "vrrp_";

  private GroupNameWriter() {}

  /** A group whose name yields no valid label gets none. */
  static List<String> of(List<String> nodes, List<ImportedGroup> groups) {
    List<NodeName> members = nodes.stream().map(NodeName::of).toList();
    LabelRules rules =
        new LabelRules(members, groups.stream().map(it -> toGroup(it, members)).toList());
    Set<String> taken = new HashSet<>();
    List<String> lines = new ArrayList<>();
    for (ImportedGroup group : groups) {
      GroupName name = new GroupName(group.haresourcesName());
      String plain = group.keepalivedName().replaceAll("[^\\w.@-]", "_");
      for (String label : List.of(plain, PREFIX + plain)) {
        if (rules.findObjection(label, name).isEmpty() && taken.add(label)) {
          lines.add("group_name " + label + " " + name);
          break;
        }
      }
    }
    return lines;
  }

  private static Group toGroup(ImportedGroup group, List<NodeName> members) {
    return new Group(
        new GroupName(group.haresourcesName()),
        members,
        group.resources().stream().map(Resource::parse).toList());
  }
}
