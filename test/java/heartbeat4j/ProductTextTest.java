package heartbeat4j;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.source.tree.LiteralTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Ties each {@link ProductText} to the source file that produces the message. */
class ProductTextTest {
  @ParameterizedTest
  @EnumSource(ProductText.class)
  void textUsedByTestsStillOccursInTheProduct(ProductText text) throws IOException {
    List<String> matches =
        strings(find(text.fileName())).stream().filter(it -> it.contains(text.template())).toList();

    assertEquals(
        text.occurrences(),
        matches.size(),
        "update ProductText.%s: %s has \"%s\" in %s"
            .formatted(text, text.fileName(), text.template(), matches));
  }

  @Test
  void stringScanIgnoresCommentsAndIdentifiers(@TempDir Path directory) throws IOException {
    String source = "class A { /* \"dead\" */ String dead = \"is \" + \"down\"; }";
    Path javaFile = Files.writeString(directory.resolve("A.java"), source);
    Path script = Files.writeString(directory.resolve("a.sh"), " # dead\necho down\n");

    assertEquals(List.of("is down"), strings(javaFile));
    assertEquals(List.of("echo down"), strings(script));
  }

  private static Path find(String fileName) throws IOException {
    try (Stream<Path> files = Files.walk(Path.of("src/main"))) {
      List<Path> found =
          files
              .filter(file -> file.endsWith(fileName) && !file.startsWith("src/main/entry-points"))
              .toList();
      assertEquals(1, found.size(), "files named " + fileName);
      return found.getFirst();
    }
  }

  /** The string literals of a Java file, or the lines of a script that are not comments. */
  private static List<String> strings(Path file) throws IOException {
    if (file.toString().endsWith(".java")) {
      return literals(file);
    }
    return Files.readAllLines(file).stream().filter(it -> !it.strip().startsWith("#")).toList();
  }

  private static List<String> literals(Path file) throws IOException {
    List<String> literals = new ArrayList<>();
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, null)) {
      var sources = manager.getJavaFileObjects(file);
      var task =
          (JavacTask) compiler.getTask(null, manager, null, List.of("-proc:none"), null, sources);
      new TreeScanner<Void, Void>() {
        @Override
        public Void visitLiteral(LiteralTree literal, Void unused) {
          if (literal.getValue() instanceof String value) {
            literals.add(value);
          }
          return null;
        }
      }.scan(task.parse(), null);
    }
    return literals;
  }
}
