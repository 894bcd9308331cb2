import com.google.googlejavaformat.java.Formatter;
import com.google.googlejavaformat.java.FormatterException;
import com.google.googlejavaformat.java.ImportOrderer;
import com.google.googlejavaformat.java.JavaFormatterOptions;
import com.google.googlejavaformat.java.RemoveUnusedImports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Checks (check) or repairs (write) the format of all Java sources below the given folders. */
public final class Format {
  private static final Formatter FORMATTER =
      new Formatter(
          JavaFormatterOptions.builder()
              .style(JavaFormatterOptions.Style.GOOGLE)
              .formatJavadoc(true)
              .build());

  public static void main(String[] arguments) throws Exception {
    boolean write = arguments[0].equals("write");
    List<Path> sources = new ArrayList<>();
    for (int i = 1; i < arguments.length; i++) {
      try (Stream<Path> files = Files.walk(Path.of(arguments[i]))) {
        files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
      }
    }
    List<Path> wrong = sources.parallelStream().filter(file -> differs(file, write)).toList();
    if (!write && !wrong.isEmpty()) {
      wrong.forEach(file -> System.err.println("not in the house format: " + file));
      System.err.println("repair with: mvn -q validate exec:exec@format -Dformat.mode=write");
      System.exit(1);
    }
  }

  private static boolean differs(Path file, boolean repair) {
    try {
      String text = Files.readString(file);
      String wanted =
          FORMATTER.formatSource(
              ImportOrderer.reorderImports(
                  RemoveUnusedImports.removeUnusedImports(text),
                  JavaFormatterOptions.Style.GOOGLE));
      boolean differs = !wanted.equals(text);
      if (differs && repair) {
        Files.writeString(file, wanted);
      }
      return differs;
    } catch (FormatterException | IOException e) {
      throw new IllegalStateException(file + ": " + e.getMessage(), e);
    }
  }
}
