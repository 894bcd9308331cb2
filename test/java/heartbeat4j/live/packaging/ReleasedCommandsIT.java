package heartbeat4j.live.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.JsonKeys;
import heartbeat4j.live.lab.PreviousRelease;
import heartbeat4j.live.lab.Program;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.tools.Ha;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Each subcommand, option and JSON key of {@code ha} in the previous release still exists. {@link
 * ReleaseIT} compares the JSON of the commands that need a daemon.
 */
class ReleasedCommandsIT {
  private final Path release = PreviousRelease.home();

  @Test
  void noSubcommandOrOptionOfTheReleaseIsMissing() throws Exception {
    Set<String> missing;
    try (URLClassLoader loader = loaderOf(release)) {
      Class<?> ha = loader.loadClass("heartbeat4j.tools.Ha");
      missing = usages("ha", ha.getMethod("commandLine").invoke(null));
    }
    assertTrue(missing.contains("ha node add --witness"), missing::toString);

    missing.removeAll(usages("ha", Ha.commandLine()));

    assertEquals(Set.of(), missing);
  }

  @Test
  void theSchemaOfTheStatusKeepsEachKeyTypeAndValue() throws IOException {
    Set<String> missing = schemaRules(release);
    assertTrue(missing.contains(".required[] = \"verdict\""), missing::toString);

    missing.removeAll(schemaRules(Program.HOME));

    assertEquals(Set.of(), missing);
  }

  private static Set<String> schemaRules(Path home) throws IOException {
    Set<String> rules = new TreeSet<>();
    JsonKeys.forEachValue(
        Files.readString(home.resolve("share/status.schema.json")),
        (path, value) -> {
          if (value.isJsonPrimitive() && !path.endsWith(".description")) {
            rules.add(path + " = " + value);
          }
        });
    return rules;
  }

  @ParameterizedTest
  @CsvSource({"deadtime 10, 0", "deadtme 10, 5"})
  void checkKeepsItsJsonKeys(String directive, int exit, @TempDir Path directory)
      throws IOException {
    Files.writeString(directory.resolve("ha.cf"), "bcast lo\nnode alice bob\n" + directive + "\n");
    Files.writeString(directory.resolve("haresources"), "alice 192.0.2.10/24/lo\n");
    Path keys = Files.writeString(directory.resolve("authkeys"), "auth 1\n1 sha1 not-a-secret\n");
    Files.setPosixFilePermissions(keys, PosixFilePermissions.fromString("rw-------"));

    assertKeysAreKept("\"$0\" check --json --node alice --dir '" + directory + "'", exit);
  }

  @Test
  void decodeKeepsItsJsonKeys() {
    String packet = ">>>\nt=status\nst=active\nsrc=alice\nseq=1\nts=1\nauth=1 00\n<<<\n\0";
    String hex = HexFormat.of().formatHex(packet.getBytes(StandardCharsets.US_ASCII));

    assertKeysAreKept("echo " + hex + " | \"$0\" decode --json", 0);
  }

  /** The script gets the program {@code ha} as $0. */
  private void assertKeysAreKept(String script, int exit) {
    Set<String> missing = printedKeys(release, script, exit);

    missing.removeAll(printedKeys(Program.HOME, script, exit));

    assertEquals(Set.of(), missing);
  }

  private static Set<String> printedKeys(Path home, String script, int exit) {
    Shell.Output output = Shell.run(List.of("sh", "-c", script, home + "/bin/ha"));
    assertEquals(exit, output.exit(), output.text());
    return JsonKeys.of(output.text());
  }

  private static URLClassLoader loaderOf(Path home) throws IOException {
    List<URL> urls = new ArrayList<>();
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(home.resolve("lib"), "*.jar")) {
      for (Path jar : jars) {
        urls.add(jar.toUri().toURL());
      }
    }
    return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
  }

  /** Uses reflection, because the release has its own copy of picocli. */
  private static Set<String> usages(String name, Object commandLine)
      throws ReflectiveOperationException {
    Set<String> usages = new TreeSet<>(Set.of(name));
    Map<?, ?> options = (Map<?, ?>) get(get(commandLine, "getCommandSpec"), "optionsMap");
    options.keySet().forEach(option -> usages.add(name + " " + option));
    for (var subcommand : ((Map<?, ?>) get(commandLine, "getSubcommands")).entrySet()) {
      usages.addAll(usages(name + " " + subcommand.getKey(), subcommand.getValue()));
    }
    return usages;
  }

  private static Object get(Object target, String method) throws ReflectiveOperationException {
    return target.getClass().getMethod(method).invoke(target);
  }
}
