import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/**
 * Makes, in the folder given first, a Java of this machine's kind for a package that needs no other one. It has only the
 * modules that the classes in the second folder use, and those named after it.
 */
public final class OwnJava {
    public static void main(String[] arguments) throws IOException {
        Path folder = Path.of(arguments[0]);
        if (Files.exists(folder)) {
            try (Stream<Path> files = Files.walk(folder)) {
                files.sorted((a, b) -> b.compareTo(a)).forEach(file -> file.toFile().delete());
            }
        }
        StringWriter used = new StringWriter();
        tool("jdeps").run(new PrintWriter(used), new PrintWriter(System.err), "--ignore-missing-deps", "--print-module-deps", arguments[1]);
        String modules = used.toString().strip() + "," + arguments[2];
        System.out.println("modules: " + modules);
        int code =
                tool("jlink")
                        .run(
                                System.out,
                                System.err,
                                "--add-modules=" + modules,
                                "--output=" + folder,
                                "--vm=server",
                                "--strip-debug",
                                "--no-header-files",
                                "--no-man-pages",
                                "--compress=zip-9");
        if (code == 0) {
            stripNames(folder.resolve("lib/server/libjvm.so"));
            // The GPL requires a pointer to the source, and jlink drops the fields that name it.
            Files.copy(Path.of(System.getProperty("java.home"), "release"), folder.resolve("legal/jdk-release"));
        }
        System.exit(code);
    }

    /** A sixth of the largest file are names that only a debugger reads. Without binutils they stay. */
    private static void stripNames(Path library) {
        try {
            new ProcessBuilder("strip", "--strip-unneeded", library.toString()).inheritIO().start().waitFor();
        } catch (IOException | InterruptedException e) {
            System.out.println("not stripped, so larger: " + e.getMessage());
        }
    }

    private static ToolProvider tool(String name) {
        return ToolProvider.findFirst(name).orElseThrow();
    }
}
