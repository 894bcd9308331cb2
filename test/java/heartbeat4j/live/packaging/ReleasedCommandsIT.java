package heartbeat4j.live.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.PreviousRelease;
import heartbeat4j.tools.Ha;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Each subcommand and option of {@code ha} in the latest release still exists. */
class ReleasedCommandsIT {
  @Test
  void noSubcommandOrOptionOfTheReleaseIsMissing() throws Exception {
    Set<String> missing;
    try (URLClassLoader release = loaderOf(PreviousRelease.home())) {
      Class<?> ha = release.loadClass("heartbeat4j.tools.Ha");
      missing = usages("ha", ha.getMethod("commandLine").invoke(null));
    }
    assertTrue(missing.contains("ha node add --witness"), missing::toString);

    missing.removeAll(usages("ha", Ha.commandLine()));

    assertEquals(Set.of(), missing);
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
