package heartbeat4j.linux.address;

import heartbeat4j.linux.ByteText;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Finds the script of a resource: resource.d first, then init.d. */
public final class ScriptLocator {
  private final List<Path> directories;
  private final AddressScripts addressScripts;

  /**
   * Creates a locator that searches the directories in order, without caching.
   *
   * @param directories usually /etc/ha.d/resource.d and /etc/init.d
   * @param addressScripts may substitute a bundled script for the one found
   */
  public ScriptLocator(List<Path> directories, AddressScripts addressScripts) {
    this.directories = List.copyOf(directories);
    this.addressScripts = addressScripts;
  }

  /** The result of a search. */
  public sealed interface Located {
    /** An executable regular file. */
    record Found(Path script) implements Located {}

    /**
     * No executable script exists.
     *
     * @param reason cause and remedy, for the log
     */
    record Missing(String reason) implements Located {}
  }

  public Located locate(String name) {
    List<Path> candidates = directories.stream().map(d -> ByteText.resolve(d, name)).toList();
    return candidates.stream()
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        .findFirst()
        .map(addressScripts::bundledIfSuperseded)
        .or(() -> bundledFallback(name, addressScripts))
        .<Located>map(Located.Found::new)
        .orElseGet(() -> new Located.Missing(describeMissing(name, candidates)));
  }

  /**
   * The bundled script to run if the host has none of that name. The packages cannot install
   * drbddisk in /etc/ha.d/resource.d, because older versions of drbd-utils own that path.
   */
  public static Optional<Path> bundledFallback(String name, AddressScripts scripts) {
    return scripts
        .bundled()
        .filter(_ -> name.equals("drbddisk"))
        .map(directory -> directory.resolve(name))
        .filter(Files::isExecutable);
  }

  private static String describeMissing(String name, List<Path> candidates) {
    String tried =
        candidates.stream()
            .map(file -> file + " " + describeUnusableFile(file))
            .collect(Collectors.joining(", "));
    String fix =
        candidates.stream()
            .filter(Files::isRegularFile)
            .findFirst()
            .map(file -> "run: chmod +x " + file)
            .orElse("install the script, or correct its name in haresources");
    return "Cannot locate resource script " + name + ": " + tried + "; " + fix;
  }

  private static String describeUnusableFile(Path file) {
    if (Files.isRegularFile(file)) {
      return "is not executable";
    }
    return Files.exists(file) ? "is not a regular file" : "does not exist";
  }
}
