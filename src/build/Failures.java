import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * Lists the tests that failed in the last run, each with its message and location, and the threads
 * of a test JVM that was killed after its timeout.
 */
final class Failures {
  private static final List<String> KINDS = List.of("failure", "error");
  private static final int PLACES_MAX = 6;
  private static final int LINE_MAX = 300;

  private Failures() {}

  public static void main(String[] arguments)
      throws IOException, ParserConfigurationException, SAXException {
    var parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
    for (Path report : reports("TEST-.*\\.xml")) {
      var tests = parser.parse(report.toFile());
      for (String kind : KINDS) {
        NodeList failures = tests.getElementsByTagName(kind);
        for (int i = 0; i < failures.getLength(); i++) {
          tell((Element) failures.item(i));
        }
      }
    }
    for (Path dump : reports(".*\\.dump")) {
      printThreads(dump);
    }
  }

  private static List<Path> reports(String name) throws IOException {
    try (Stream<Path> files = Files.walk(Path.of("."), 3)) {
      return files
          .filter(it -> it.toString().matches("./target/.*-reports/" + name))
          .sorted()
          .toList();
    }
  }

  /** Prints only the threads that are in the project's code. */
  private static void printThreads(Path dump) throws IOException {
    System.out.println("thread dump: " + dump);
    for (String thread : Files.readString(dump).split("(?m)^(?=\")", -1)) {
      List<String> places =
          thread
              .lines()
              .map(String::strip)
              .filter(it -> it.matches("at (app//)?heartbeat4j\\..*"))
              .limit(PLACES_MAX)
              .toList();
      if (!places.isEmpty()) {
        System.out.println(thread.lines().findFirst().orElseThrow());
        places.forEach(it -> System.out.println("    " + it));
      }
    }
  }

  private static void tell(Element failed) {
    Element test = (Element) failed.getParentNode();
    System.out.printf(
        "%s: %s %s%n",
        failed.getTagName(), test.getAttribute("classname"), test.getAttribute("name"));
    List<String> lines = failed.getTextContent().strip().lines().map(String::strip).toList();
    Stream.of(
            lines.stream().limit(2),
            lines.stream().filter(it -> it.contains("==> expected")).limit(1),
            lines.stream().filter(it -> it.startsWith("at heartbeat4j.")).limit(PLACES_MAX))
        .flatMap(some -> some)
        .distinct()
        .map(it -> "    " + it.substring(0, Math.min(it.length(), LINE_MAX)))
        .forEach(System.out::println);
  }
}
