package heartbeat4j;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The part of a manual page that a test generates from the product, between two comments. */
public final class GeneratedSection {
  private static final String END = "<!-- End of what is written. -->\n";

  private GeneratedSection() {}

  /** Fails if the section differs from the text. With {@code -Drewrite}, replaces it instead. */
  public static void assertUpToDate(Path page, Class<?> test, String text) throws IOException {
    String command = "mvn test -Dtest=" + test.getSimpleName() + " -Drewrite";
    String mark = "<!-- Written by: " + command + " -->\n";
    String content = Files.readString(page);
    int begin = content.indexOf(mark) + mark.length();
    int end = content.indexOf(END);
    assertTrue(begin >= mark.length() && end >= begin, page + " has lost its marks");

    if (System.getProperty("rewrite") != null) {
      Files.writeString(page, content.substring(0, begin) + text + content.substring(end));
      return;
    }

    assertEquals(text, content.substring(begin, end), page + " is stale; run " + command);
  }
}
