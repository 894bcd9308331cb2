package heartbeat4j.daemon.config;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Finds out which IPVS modules the running kernel offers, without loading any. */
final class IpvsModules {
  private IpvsModules() {}

  /**
   * Whether a module is loaded, built in or loadable.
   *
   * @param root the directory that contains proc, sys and lib
   */
  static boolean isAvailable(Path root, String module) {
    boolean running = Files.exists(root.resolve("proc/net/ip_vs"));
    if (Files.exists(root.resolve("sys/module/" + module)) || (running && module.equals("ip_vs"))) {
      return true;
    }
    try {
      Path kernel = root.resolve("proc/sys/kernel");
      Path modules = root.resolve("lib/modules").resolve(readSysctl(kernel.resolve("osrelease")));
      return isListedInIndex(modules.resolve("modules.builtin"), module)
          || (readSysctl(kernel.resolve("modules_disabled")).equals("0")
              && isListedInIndex(modules.resolve("modules.dep"), module));
    } catch (IOException | UncheckedIOException _) {
      // Containers and monolithic kernels have no index; the kernel decides on first use.
      return running;
    }
  }

  private static String readSysctl(Path sysctl) throws IOException {
    try (Stream<String> lines = Files.lines(sysctl)) {
      return lines.findFirst().orElse("");
    }
  }

  private static boolean isListedInIndex(Path index, String module) throws IOException {
    String file = "/" + module + ".ko";
    try (Stream<String> lines = Files.lines(index, StandardCharsets.ISO_8859_1)) {
      return lines.anyMatch(line -> line.contains(file));
    }
  }
}
