package heartbeat4j.sim.scenarios;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Finds the scenarios below test/scenarios by name: the file name without directory and ".txt". */
public final class ScenarioFiles {
  private static final Path ROOT = Path.of("test/scenarios");
  private static final String SUFFIX = ".txt";
  private static final Map<String, Path> FILES = findAll();

  private ScenarioFiles() {}

  /** Returns the lines of the scenario. */
  public static List<String> read(String name) throws IOException {
    return Files.readAllLines(path(name));
  }

  static List<String> names() {
    return List.copyOf(FILES.keySet());
  }

  /** The scenario or the directory that {@code -Dscenario} names; by default, all scenarios. */
  static List<String> selectedNames() {
    String selection = System.getProperty("scenario");
    if (selection == null) {
      return names();
    }
    List<String> selected = FILES.containsKey(selection) ? List.of(selection) : namesIn(selection);
    assertFalse(selected.isEmpty(), "no scenario or directory " + selection + " below " + ROOT);
    return selected;
  }

  /** The names of the scenarios in one directory of test/scenarios. */
  static List<String> namesIn(String subject) {
    return names().stream().filter(name -> path(name).startsWith(ROOT.resolve(subject))).toList();
  }

  static Path path(String name) {
    Path file = FILES.get(name);
    if (file == null) {
      throw new IllegalArgumentException("no scenario " + name + " below " + ROOT);
    }
    return file;
  }

  private static Map<String, Path> findAll() {
    Map<String, Path> byName = new TreeMap<>();
    try (Stream<Path> files = Files.walk(ROOT)) {
      for (Path file : files.filter(it -> it.toString().endsWith(SUFFIX)).toList()) {
        String name = file.getFileName().toString().replace(SUFFIX, "");
        assertNull(byName.put(name, file), "another scenario has the name of " + file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    assertFalse(byName.isEmpty(), "no scenarios below " + ROOT);
    return byName;
  }
}
