package heartbeat4j.tools.replica;

import static java.util.stream.Collectors.joining;

import heartbeat4j.linux.database.settings.AccessRules;
import heartbeat4j.linux.database.settings.SharedFiles;
import heartbeat4j.tools.agent.NodeFile;
import heartbeat4j.tools.agent.NodeSettings.Shared;
import heartbeat4j.tools.cluster.FileDiff;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Derives one node's PostgreSQL files from another's. It keeps its locations and its address. */
record SettingsCopy(Shared source, Shared target) {
  /** Quoted texts and other words, up to a comment. */
  private static final Pattern WORD =
      Pattern.compile("\\G\\s*+((?:'(?:[^'\\\\]|\\\\.)*+'|\"[^\"]*+\"|[^\\s#])++)");

  /** The files that the target is to get or to lose, because their active lines differ. */
  Map<String, NodeFile> changes() {
    Map<String, NodeFile> changes = new TreeMap<>();
    Stream.of(source, target)
        .flatMap(it -> it.files().keySet().stream())
        .filter(it -> !activeLines(derive(it)).equals(activeLines(fileOf(target, it))))
        .forEach(it -> changes.put(it, derive(it)));
    return changes;
  }

  /** The target's lines that go, and the source's lines that come, each after a line break. */
  String describeLines(String name) {
    return FileDiff.describeLines(activeLines(fileOf(target, name)), activeLines(derive(name)));
  }

  /** The names of the edited settings for which a value from ALTER SYSTEM stays in force. */
  Stream<String> overriddenEdits() {
    List<String> overriding =
        activeLines(fileOf(source, SharedFiles.ALTER_SYSTEM)).stream()
            .map(SettingsCopy::keyOf)
            .toList();
    return changes().keySet().stream()
        .filter(it -> !it.equals(SharedFiles.ALTER_SYSTEM))
        .flatMap(this::addedLines)
        .map(SettingsCopy::keyOf)
        .filter(overriding::contains);
  }

  private Stream<String> addedLines(String name) {
    List<String> present = activeLines(fileOf(target, name));
    return activeLines(derive(name)).stream().filter(it -> !present.contains(it));
  }

  static NodeFile fileOf(Shared node, String name) {
    return node.files().getOrDefault(name, NodeFile.MISSING);
  }

  private NodeFile derive(String name) {
    NodeFile file = fileOf(source, name);
    NodeFile own = fileOf(target, name);
    List<String> locations =
        new ArrayList<>(own.text().lines().filter(SettingsCopy::isLocation).toList());
    List<String> lines = new ArrayList<>();
    for (String line : file.text().lines().toList()) {
      if (isLocation(line)) {
        locations.stream().filter(it -> keyOf(it).equals(keyOf(line))).forEach(lines::add);
        locations.removeAll(lines);
      } else {
        lines.add(keyOf(line).equals("listen_addresses") ? withTargetAddress(line) : line);
      }
    }
    lines.addAll(locations);
    String text = lines.stream().map(it -> it + "\n").collect(joining());
    return ((file.exists() || lines.isEmpty()) ? file : own).withText(text);
  }

  private String withTargetAddress(String line) {
    return line.replaceAll(
        "(?<=[', ])" + Pattern.quote(source.address().orElseThrow()) + "(?=[', ])",
        target.address().orElseThrow());
  }

  private static boolean isLocation(String line) {
    return SharedFiles.LOCATIONS.contains(keyOf(line));
  }

  static String keyOf(String line) {
    return line.strip().split("[\\s=]", 2)[0].toLowerCase(Locale.ROOT);
  }

  /**
   * Without comments, layout, locations and the driver's own access rules. A backslash continues a
   * line of the access rules, even in a comment, so such a line stays as it is.
   */
  static List<String> activeLines(NodeFile file) {
    return AccessRules.withoutManagedBlock(file.text())
        .lines()
        .map(line ->
            line.endsWith("\\")
                ? line
                : WORD.matcher(line).results().map(it -> it.group(1)).collect(joining(" ")))
        .filter(it -> !it.isEmpty())
        .filter(it -> !isLocation(it))
        .toList();
  }
}
