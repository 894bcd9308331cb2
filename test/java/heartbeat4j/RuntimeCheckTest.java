package heartbeat4j;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the build's check of the bundled runtime on altered copies of a program of this JDK. */
@Tag("slow")
class RuntimeCheckTest {
  private static final Path JDK = Path.of(System.getProperty("java.home"));

  /** The versions whose names are long enough to be overwritten; the others are below 2.10. */
  private static final Pattern LONG_VERSION = Pattern.compile("GLIBC_[\\w.]{4,}");

  @TempDir Path runtime;

  @Test
  void runtimeThatNeedsANewerGlibcOrAnotherLibraryIsRefusedWithTheReasons() throws IOException {
    write("at-the-limit", "GLIBC_2.28", "libc.so.6");
    write("older", "GLIBC_2.3", "libc.so.6");
    write("newer", "GLIBC_2.29", "libc.so.6");
    write("unnumbered", "GLIBC_ABI", "libc.so.6");
    write("system-library", "GLIBC_2.28", "libz.so.1");
    write("bundled-library", "GLIBC_2.28", "libjli.so");
    Files.writeString(runtime.resolve("libjli.so"), "no ELF file, although it names GLIBC_2.99");
    Files.createFile(runtime.resolve("empty"));

    Shell.Output output = check();

    assertEquals(1, output.exit(), output.text());
    assertTrue(output.text().contains("may need only glibc 2.28"), output.text());
    assertEquals(
        List.of(
            "  newer needs GLIBC_2.29",
            "  system-library needs libz.so.1",
            "  unnumbered needs GLIBC_ABI"),
        output.text().lines().filter(line -> line.startsWith("  ")).toList());
  }

  /** Replaces strings with others that are no longer, so that all offsets stay valid. */
  private void write(String name, String version, String library) throws IOException {
    String program = Files.readString(JDK.resolve("lib/jspawnhelper"), ISO_8859_1);
    String altered =
        LONG_VERSION
            .matcher(program.replace("libc.so.6", library))
            .replaceAll(it -> version + "\0".repeat(it.group().length() - version.length()));
    Files.writeString(runtime.resolve(name), altered, ISO_8859_1);
  }

  private Shell.Output check() {
    String java = JDK.resolve("bin/java").toString();
    String source = "src/build/RuntimeCheck.java";
    return Shell.run(
        Map.of(),
        List.of(java, "-XX:TieredStopAtLevel=1", source, runtime.toString(), "2.28"),
        Duration.ofMinutes(2));
  }
}
