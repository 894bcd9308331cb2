import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.Properties;

/**
 * Warns if the JDK that a "release" file describes (first argument) has missed a quarterly security
 * update by a date (second argument). It does not fail, so that an old release can be built again.
 */
public final class RuntimeAge {
  /** Updates appear on the third Tuesday of every third month, so at most 14 weeks apart. */
  private static final int UPDATE_INTERVAL_WEEKS = 14;

  public static void main(String[] arguments) throws IOException {
    warnIfOutdated(Path.of(arguments[0]), LocalDate.parse(arguments[1]));
  }

  static void warnIfOutdated(Path releaseFile, LocalDate date) throws IOException {
    Properties jdk = new Properties();
    jdk.load(new StringReader(Files.readString(releaseFile).replace("\"", "")));
    String published = jdk.getProperty("JAVA_VERSION_DATE");
    if (published != null
        && LocalDate.parse(published).plusWeeks(UPDATE_INTERVAL_WEEKS).isBefore(date)) {
      System.err.printf(
          "[WARNING] The bundled Java %s is from %s, and lacks the security updates since then."
              + " Build with a current JDK before you publish these files.%n",
          jdk.getProperty("JAVA_VERSION"), published);
    }
  }
}
