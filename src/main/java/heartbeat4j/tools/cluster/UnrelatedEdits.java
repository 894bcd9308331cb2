package heartbeat4j.tools.cluster;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.syntax.PlainText;
import heartbeat4j.tools.agent.NodeFile;
import heartbeat4j.tools.agent.NodeNetwork;
import heartbeat4j.tools.cluster.HaCfText.Line;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the edits that a change of one member would load or copy although they do not concern that
 * member. Comments and layout are no edit. The lines that do concern it are ignored, because the
 * operator or an interrupted command may have changed them on any node.
 *
 * @param subjects the nodes that join or leave; one that is unreachable has no addresses
 * @param others the other members
 */
record UnrelatedEdits(
    Coordinator coordinator, List<NodeNetwork> subjects, List<NodeNetwork> others) {
  /** Call when the wanted files of these nodes are set. */
  List<String> findRisks(List<ClusterNode> nodes) {
    List<String> unloaded = nodes.stream().flatMap(this::findUnloadedEdits).toList();
    return unloaded.isEmpty()
        ? nodes.stream().flatMap(this::findDifferingFiles).toList()
        : unloaded;
  }

  private Stream<String> findUnloadedEdits(ClusterNode node) {
    if (node.daemon.isEmpty()) {
      return Stream.empty();
    }
    boolean membersLoaded = node.runsWith(node.members());
    // ha apply refuses while the member list has an edit.
    String remedy =
        membersLoaded
            ? "run ha apply on %s first, or undo the edit".formatted(node.name)
            : "undo the edit, and apply it after this change of the members";
    String risk = "%s: %s has an edit that is not loaded and does not concern %s; %s%s";
    String names = String.join(" or ", subjectNames());
    if (node.loaded.isEmpty()) {
      return findByStatus(node, membersLoaded).stream()
          .map(it -> risk.formatted(node.name, it, names, remedy, ""));
    }
    return ClusterNode.THREE_FILES.stream()
        .flatMap(name ->
            compare(node, name, node.loaded, node.present).stream()
                .map(lines -> risk.formatted(node.name, name, names, remedy, lines)));
  }

  /** Without the copy of the loaded files, only some settings can be compared. */
  private static Optional<String> findByStatus(ClusterNode node, boolean membersLoaded) {
    var stored = KeyFile.parse(node.presentText(ConfigFiles.AUTHKEYS)).map(KeyFile::numbers);
    var loaded = node.daemon.orElseThrow().keys();
    if (loaded.isPresent() && !loaded.equals(stored)) {
      return Optional.of(ConfigFiles.AUTHKEYS);
    }
    return Optional.of("ha.cf or haresources")
        .filter(_ -> membersLoaded && !node.files.validate(Map.of()).loaded());
  }

  private Stream<String> findDifferingFiles(ClusterNode node) {
    String risk =
        "%s: its %s differs from that of %s, and would be replaced; run ha apply on the"
            + " node with the right file first%s";
    return node.changedFiles().stream()
        .filter(name -> node.present.get(name).exists())
        .flatMap(name ->
            compare(node, name, node.present, node.wanted).stream()
                .map(lines ->
                    risk.formatted(
                        node.name, ConfigText.printable(name), coordinator.local().name, lines)));
  }

  /** Present if the versions differ; the text has the lines that may be shown. */
  private Optional<String> compare(
      ClusterNode node, String name, Map<String, NodeFile> before, Map<String, NodeFile> after) {
    String old = before.get(name).text();
    String changed = after.get(name).text();
    return switch (name) {
      case ConfigFiles.HA_CF ->
          describeDifference(
              name,
              unrelatedDirectives(node, old, changed),
              unrelatedDirectives(node, changed, old));
      case ConfigFiles.HARESOURCES ->
          describeDifference(name, unrelatedGroups(old, changed), unrelatedGroups(changed, old));
      case ConfigFiles.AUTHKEYS ->
          Optional.of("").filter(_ -> !KeyFile.parse(old).equals(KeyFile.parse(changed)));
      default -> Optional.of("").filter(_ -> !old.equals(changed));
    };
  }

  private static Optional<String> describeDifference(
      String name, List<String> before, List<String> after) {
    if (before.equals(after)) {
      return Optional.empty();
    }
    String text =
        FileDiff.describe(
            name,
            NodeFile.of(String.join("\n", before), "rw-------"),
            NodeFile.of(String.join("\n", after), "rw-------"));
    return Optional.of(text.substring(text.indexOf('\n')));
  }

  /** Sorted, because files that were written by hand often differ only in their order. */
  private List<String> unrelatedDirectives(ClusterNode node, String text, String otherText) {
    HaCfText file = HaCfText.of(text);
    HaCfText other = HaCfText.of(otherText);
    List<String> lines = new ArrayList<>();
    for (Line line : file.lines()) {
      boolean related =
          line.isUnicast()
              ? isRelatedLink(line, file, other) || node.network.isNamedBy(line.word(2))
              : line.is(Directive.STONITH_HOST) && isRelatedDevice(line, other);
      if (!related) {
        withoutSubjects(line).ifPresent(it -> lines.addAll(normalize(it)));
      }
    }
    return lines.stream().sorted().toList();
  }

  private Optional<Line> withoutSubjects(Line line) {
    Optional<Line> rest = Optional.of(line);
    for (String name : subjectNames()) {
      rest = rest.flatMap(it -> MemberEdits.withoutName(it, name));
    }
    return rest;
  }

  private List<String> subjectNames() {
    return subjects.stream().map(NodeNetwork::name).distinct().toList();
  }

  private static List<String> normalize(Line line) {
    if (line.is(Directive.NODE, Directive.WITNESS)) {
      return line.words().stream()
          .skip(1)
          .map(it -> line.word(0) + " " + ConfigText.lowerCase(it))
          .toList();
    }
    return line.words().isEmpty() ? List.of() : List.of(String.join(" ", line.words()));
  }

  /** A node in another subnet may need a whole new link, with a line for each member. */
  private boolean isRelatedLink(Line line, HaCfText file, HaCfText other) {
    List<Line> link = file.select(it -> it.isUnicast() && it.link().equals(line.link()));
    boolean isNew = other.select(it -> it.link().equals(line.link())).isEmpty();
    return (isNew ? link : List.of(line)).stream().anyMatch(it -> isSubject(it.word(2)));
  }

  private boolean isSubject(String host) {
    return subjects.stream()
        .anyMatch(subject ->
            subject.addresses().isEmpty()
                ? others.stream().noneMatch(it -> it.isNamedBy(host))
                : subject.isNamedBy(host));
  }

  /** A stonith device has a line for the subject, or one line that lists all hosts. */
  private boolean isRelatedDevice(Line line, HaCfText other) {
    List<String> words = wordsWithoutSubject(line);
    return !words.equals(line.words())
        || !other
            .select(it -> !it.words().equals(words) && wordsWithoutSubject(it).equals(words))
            .isEmpty();
  }

  private List<String> wordsWithoutSubject(Line line) {
    return line.words().stream()
        .filter(it -> subjectNames().stream().noneMatch(Line.valueOf(it)::equalsIgnoreCase))
        .toList();
  }

  /** Omits the nodes of a line if either version lists the subject, or only a pair remains. */
  private List<String> unrelatedGroups(String text, String otherText) {
    List<String> lines = groupLines(text);
    List<String> otherLines = groupLines(otherText);
    return IntStream.range(0, lines.size())
        .mapToObj(i ->
            i < otherLines.size() && isReassignment(lines.get(i), otherLines.get(i))
                ? lines.get(i).replaceFirst("\\S+", "...")
                : lines.get(i))
        .toList();
  }

  private boolean isReassignment(String line, String otherLine) {
    List<String> one = nodesOf(line);
    List<String> other = nodesOf(otherLine);
    boolean shortened =
        others.size() <= 2 && one.size() != other.size() && one.getFirst().equals(other.getFirst());
    return !one.equals(other)
        && (shortened
            || subjectNames().stream().anyMatch(it -> one.contains(it) || other.contains(it)));
  }

  private static List<String> nodesOf(String line) {
    return List.of(ConfigText.lowerCase(line.split(" ", 2)[0]).split(",", -1));
  }

  /** Whether a reload would activate an edit of the node's haresources. */
  static boolean hasUnloadedGroups(ClusterNode node) {
    return !node.loaded.isEmpty()
        && !groupLines(node.loaded.get(ConfigFiles.HARESOURCES).text())
            .equals(groupLines(node.presentText(ConfigFiles.HARESOURCES)));
  }

  /** The lines of haresources, joined, and without comments and repeated spaces. */
  static List<String> groupLines(String text) {
    return PlainText.normalize(text)
        .replaceAll("#.*", "")
        .replaceAll("\\\\\r?\n", "")
        .lines()
        .map(it -> it.strip().replaceAll("\\s+", " "))
        .filter(it -> !it.isEmpty())
        .toList();
  }
}
