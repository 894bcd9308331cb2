package heartbeat4j.tools.status;

import heartbeat4j.daemon.control.status.AgeFormat;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.status.StatusDocument.GroupView;
import heartbeat4j.protocol.model.status.StatusDocument.ResourceView;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** Formats groups as the rows of a table that fits the terminal. */
final class GroupTable {
  private static final int RESOURCES_COLUMN = 4;

  private GroupTable() {}

  static List<List<Cell>> rows(List<GroupView> groups) {
    List<List<Cell>> rows = new ArrayList<>();
    rows.add(Cell.row("GROUP", "STATE", "NODE", "AGE", "RESOURCES"));
    for (GroupView it : groups) {
      List<String> nodes = it.cluster().nodes();
      rows.add(
          new ArrayList<>(
              Cell.row(
                  it.displayName(),
                  it.cluster().state(),
                  nodes.isEmpty() ? "-" : String.join(",", nodes),
                  formatAge(it.ageMillis()),
                  "")));
    }
    int width = TextLayout.columnWidths(rows)[RESOURCES_COLUMN];
    for (int i = 0; i < groups.size(); i++) {
      rows.get(i + 1).set(RESOURCES_COLUMN, Cell.of(formatResources(groups.get(i), width)));
    }
    return TextLayout.fitTableToWidth(rows);
  }

  static String formatAge(OptionalLong millis) {
    return millis.isPresent() ? AgeFormat.of(millis.getAsLong()) : "-";
  }

  /**
   * Drops the arguments, then the last resources, until the list fits. The arguments of the first
   * resource are in the group's name, unless it has a label. A virtual IP is only its address.
   */
  private static String formatResources(GroupView group, int width) {
    List<String> texts = new ArrayList<>();
    List<String> scripts = new ArrayList<>();
    for (ResourceView view : group.resources()) {
      Resource resource = Resource.parse(Resource.shortenDatabases(view.text()));
      boolean namesGroup = texts.isEmpty() && group.label().isEmpty();
      scripts.add(resource.publicName());
      texts.add((namesGroup || resource.isVirtualIp()) ? scripts.getLast() : resource.text());
    }
    String list = String.join(" ", texts);
    for (int shown = scripts.size(); list.length() > width && shown > 0; shown--) {
      int omitted = scripts.size() - shown;
      list = String.join(" ", scripts.subList(0, shown)) + (omitted == 0 ? "" : " +" + omitted);
    }
    return list.isEmpty() ? "-" : list;
  }
}
