import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * Recompiles the Java sources in the given directories, and fails on any warning of the compiler or of Error Prone. The
 * directories are checked in parallel, each against the compiled classes of the others. The output is discarded.
 */
public final class Lint {
    /** Checks that ask for what the house style does otherwise. */
    private static final List<String> OFF =
            List.of(
                    "StringSplitter",
                    "VoidUsed",
                    "CanIgnoreReturnValueSuggester",
                    "NotJavadoc",
                    "AnnotateFormatMethod",
                    "EnumOrdinal",
                    "CanonicalDuration");

    public static void main(String[] directories) {
        String findings = Stream.of(directories).parallel().map(Lint::findings).collect(Collectors.joining());
        System.err.print(findings);
        System.exit(findings.isEmpty() ? 0 : 1);
    }

    private static String findings(String directory) {
        try {
            return compile(Path.of(directory));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String compile(Path directory) throws IOException {
        String classpath = System.getProperty("java.class.path");
        Path thrownAway = Files.createTempDirectory("lint");
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "--release",
                                String.valueOf(Runtime.version().feature()),
                                "-encoding",
                                "UTF-8",
                                "-proc:none",
                                "-Xlint:all,-restricted",
                                "-Xmaxwarns",
                                "1000",
                                "-XDcompilePolicy=simple",
                                "--should-stop=ifError=FLOW",
                                "-classpath",
                                classpath,
                                "--processor-path",
                                classpath,
                                "-d",
                                thrownAway.toString()));
        arguments.add("-Xplugin:ErrorProne " + String.join(" ", OFF.stream().map(check -> "-Xep:" + check + ":OFF").toList()));
        try (Stream<Path> files = Files.walk(directory)) {
            files.map(Path::toString).filter(file -> file.endsWith(".java")).forEach(arguments::add);
        }
        // Not -Werror, which stops at the first class that has a warning.
        ByteArrayOutputStream findings = new ByteArrayOutputStream();
        ToolProvider.getSystemJavaCompiler().run(null, null, findings, arguments.toArray(String[]::new));
        try (Stream<Path> files = Files.walk(thrownAway)) {
            files.sorted((a, b) -> b.compareTo(a)).forEach(file -> file.toFile().delete());
        }
        return findings.toString();
    }
}
