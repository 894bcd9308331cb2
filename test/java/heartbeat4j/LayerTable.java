package heartbeat4j;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Translates the tables of {@link ArchitectureTest} into ArchUnit's package identifiers. */
final class LayerTable {
  private static final String ROOT = "heartbeat4j.";

  private final Map<String, List<String>> packageRows;
  private final List<String> separate;
  private final Map<String, List<String>> libraryRows;

  LayerTable(String packages, List<String> separate, String libraries) {
    this.packageRows = parse(packages);
    this.separate = separate;
    this.libraryRows = parse(libraries);
  }

  /** The qualified names of the listed packages. */
  List<String> packages() {
    return packageRows.keySet().stream().map(name -> ROOT + name).toList();
  }

  /** The top-level package of each run of rows; one whose rows are not adjacent is repeated. */
  List<String> layers() {
    List<String> layers = new ArrayList<>();
    for (String name : packageRows.keySet()) {
      if (layers.isEmpty() || !isWithin(name, layers.getLast())) {
        layers.add(name.split("\\.", 2)[0]);
      }
    }
    return layers;
  }

  /** The packages that one of {@link #packages} may use, including itself. */
  List<String> allowedFor(String qualifiedName) {
    String name = qualifiedName.substring(ROOT.length());
    List<String> patterns = new ArrayList<>(packageRows.get(name));
    patterns.add("linux.threads");
    List<String> allowed = new ArrayList<>(List.of(qualifiedName));
    packageRows.keySet().stream()
        .takeWhile(earlier -> !earlier.equals(name))
        .filter(earlier -> patterns.stream().anyMatch(it -> matches(it, earlier)))
        .forEach(earlier -> allowed.add(ROOT + earlier));
    libraryRows.get("*").forEach(it -> allowed.add(it + ".."));
    librariesOf(name).forEach(it -> allowed.add(it + ".."));
    return allowed;
  }

  private boolean matches(String pattern, String name) {
    if (!pattern.endsWith(".*")) {
      return name.equals(pattern);
    }
    String parent = pattern.replace(".*", "");
    return isWithin(name, parent)
        && separate.stream().noneMatch(it -> isWithin(name, it) && !isWithin(parent, it));
  }

  private List<String> librariesOf(String name) {
    int dot = name.lastIndexOf('.');
    return libraryRows.containsKey(name) || dot < 0
        ? libraryRows.getOrDefault(name, List.of())
        : librariesOf(name.substring(0, dot));
  }

  private static boolean isWithin(String name, String parent) {
    return (name + ".").startsWith(parent + ".");
  }

  private static Map<String, List<String>> parse(String table) {
    Map<String, List<String>> rows = new LinkedHashMap<>();
    for (String row : table.lines().filter(line -> !line.isBlank()).toList()) {
      List<String> words = List.of(row.strip().split(" +", -1));
      if (rows.put(words.getFirst(), words.subList(1, words.size())) != null) {
        throw new IllegalArgumentException(words.getFirst() + " has two rows");
      }
    }
    return rows;
  }
}
