package heartbeat4j.tools.cluster;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.secrets.ConfigFormat;
import heartbeat4j.config.secrets.DiffMasker;
import heartbeat4j.tools.agent.NodeFile;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Describes the change of one file, without showing secrets. */
public final class FileDiff {
  private FileDiff() {}

  static String describe(String name, NodeFile before, NodeFile after) {
    String title = ConfigText.printable(name);
    if (!before.exists()) {
      return title + " is new";
    }
    StringJoiner text = new StringJoiner("\n  ").add(title + " changes");
    if (!before.toString().equals(after.toString())) {
      text.add("from " + before + " to " + after);
    }
    if (before.text().equals(after.text())) {
      return text.toString();
    }
    if (isHidden(name, before) || isHidden(name, after)) {
      return text.add("(the contents are not shown)").toString();
    }
    List<String> nodes = HaCfText.of(before.text() + "\n" + after.text()).members();
    ConfigFormat format = name.equals(ConfigFiles.HA_CF) ? ConfigFormat.HA_CF : ConfigFormat.OTHER;
    UnaryOperator<String> display =
        line -> ConfigText.printable(DiffMasker.mask(format, line.replace('\t', ' '), nodes));
    changedLines(before.text().lines().toList(), after.text().lines().toList(), display)
        .forEach(text::add);
    return text.toString();
  }

  /** The lines that differ between two versions of any file, each after a line break. */
  public static String describeLines(List<String> before, List<String> after) {
    UnaryOperator<String> display =
        line -> ConfigText.printable(DiffMasker.mask(ConfigFormat.OTHER, line, List.of()));
    return changedLines(before, after, display).stream()
        .map(it -> "\n  " + it)
        .collect(Collectors.joining());
  }

  private static boolean isHidden(String name, NodeFile file) {
    boolean isPrivate = file.mode().matches(".{6}-..") && !ClusterNode.THREE_FILES.contains(name);
    return isPrivate
        || name.equals(ConfigFiles.AUTHKEYS)
        || name.contains("token")
        || file.text().contains("\0");
  }

  /** At each difference, skips ahead in the file in which the other's line recurs sooner. */
  private static List<String> changedLines(
      List<String> before, List<String> after, UnaryOperator<String> display) {
    List<String> lines = new ArrayList<>();
    int from = 0;
    int to = 0;
    while (from < before.size() || to < after.size()) {
      int added =
          from < before.size() ? after.subList(to, after.size()).indexOf(before.get(from)) : 1;
      int removed =
          to < after.size() ? before.subList(from, before.size()).indexOf(after.get(to)) : 1;
      if (added == 0) {
        from++;
        to++;
      } else if (added < 0 || (removed > 0 && removed < added)) {
        lines.add("- " + display.apply(before.get(from++)));
      } else {
        lines.add("+ " + display.apply(after.get(to++)));
      }
    }
    return lines;
  }
}
