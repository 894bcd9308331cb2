package heartbeat4j;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Translates the tables of {@link ArchitectureTest} into ArchUnit's package identifiers. */
final class LayerTable {
    private static final String ROOT = "heartbeat4j.";

    private final Map<String, List<String>> packageRows;
    private final Map<String, List<String>> libraryRows;

    LayerTable(String packages, String libraries) {
        packageRows = parse(packages);
        libraryRows = parse(libraries);
    }

    /** The qualified names of the listed packages. */
    List<String> packages() {
        return packageRows.keySet().stream().map(name -> ROOT + name).toList();
    }

    /** The packages that one of {@link #packages} may use, including itself. */
    List<String> allowedFor(String qualifiedName) {
        String name = qualifiedName.substring(ROOT.length());
        List<String> patterns = new ArrayList<>(packageRows.get(name));
        patterns.add("threads");
        List<String> allowed = new ArrayList<>(List.of(qualifiedName));
        packageRows.keySet().stream()
                .takeWhile(earlier -> !earlier.equals(name))
                .filter(earlier -> patterns.stream().anyMatch(it -> matches(it, earlier)))
                .forEach(earlier -> allowed.add(ROOT + earlier));
        for (String row : List.of("*", name.split("\\.", 2)[0])) {
            libraryRows.getOrDefault(row, List.of()).forEach(it -> allowed.add(it + ".."));
        }
        return allowed;
    }

    private static boolean matches(String pattern, String name) {
        return pattern.endsWith(".*")
                ? (name + ".").startsWith(pattern.replace("*", ""))
                : name.equals(pattern);
    }

    private static Map<String, List<String>> parse(String table) {
        Map<String, List<String>> rows = new LinkedHashMap<>();
        for (String row : table.lines().toList()) {
            List<String> words = List.of(row.strip().split(" +", -1));
            if (rows.put(words.getFirst(), words.subList(1, words.size())) != null) {
                throw new IllegalArgumentException(words.getFirst() + " has two rows");
            }
        }
        return rows;
    }
}
