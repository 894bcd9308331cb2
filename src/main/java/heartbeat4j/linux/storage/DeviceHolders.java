package heartbeat4j.linux.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartbeat4j.linux.ByteText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Searches /proc for what keeps a block device in use. Each result is a clause for a message. */
public final class DeviceHolders {
  private static final Path PROC = Path.of("/proc");
  private static final Path SELF = PROC.resolve("self");

  private static final String UTS_NAMESPACE = "ns/uts";

  /** The kernel gives its first UTS namespace this fixed number. */
  private static final String HOST_UTS_NAMESPACE = "uts:[4026531838]";

  private DeviceHolders() {}

  /** Whether this process has a host name of its own, and so shares the kernel with other hosts. */
  public static boolean isContainer() {
    return readLink(SELF.resolve(UTS_NAMESPACE))
        .filter(it -> !it.equals(HOST_UTS_NAMESPACE))
        .isPresent();
  }

  /** As {@link #findMounts(BlockDevice)}, among the processes of this container. */
  public static List<String> findMountsInContainer(BlockDevice device) {
    Optional<String> own = readLink(SELF.resolve(UTS_NAMESPACE));
    return findMounts(device, (process, _) -> readLink(process.resolve(UTS_NAMESPACE)).equals(own));
  }

  /** Its mounts in all namespaces that have a process, and the devices that are built on it. */
  public static List<String> findMounts(BlockDevice device) {
    return findMounts(device, (_, _) -> true);
  }

  /** Its mounts that would outlast an unmount here, except in the cgroups that end before it. */
  public static List<String> findLastingMounts(BlockDevice device, Predicate<String> ends) {
    List<Mount> own = mountsOf(device, SELF);
    return findMounts(
        device,
        (process, mount) ->
            !process.equals(SELF)
                && !own.isEmpty()
                && own.stream().noneMatch(mount::follows)
                && !ends.test(readText(process.resolve("cgroup"))));
  }

  /** The filter gets each mount with the first process of its namespace. */
  private static List<String> findMounts(BlockDevice device, BiPredicate<Path, Mount> filter) {
    List<String> found = new ArrayList<>();
    Set<String> namespaces = new HashSet<>();
    for (Path process : Stream.concat(Stream.of(SELF), processes().stream()).toList()) {
      if (readLink(process.resolve("ns/mnt")).filter(namespaces::add).isPresent()) {
        String place = process.equals(SELF) ? "" : " in the mount namespace of " + name(process);
        mountsOf(device, process).stream()
            .filter(it -> filter.test(process, it))
            .findFirst()
            .ifPresent(it -> found.add("it is mounted at " + it.directory() + place));
      }
    }
    device.stackedDevices().forEach(it -> found.add("the device " + it + " is built on it"));
    return found;
  }

  private static List<Mount> mountsOf(BlockDevice device, Path process) {
    try {
      return Mount.readTable(process).stream().filter(device::isSourceOf).toList();
    } catch (IOException _) {
      return List.of();
    }
  }

  /**
   * The number that stat reports for the files below a mount point. It differs from that of the
   * device on btrfs.
   */
  public static Optional<String> numberOfFilesIn(String directory) {
    return numberOfFileSystem(ByteText.toPath(directory));
  }

  private static Optional<String> numberOfFileSystem(Path file) {
    try {
      return Optional.of(BlockDevice.formatNumber((long) Files.getAttribute(file, "unix:dev")));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /**
   * The processes that use the device's file system, as after a lazy unmount. If it has none open,
   * those that have opened the device itself. This blocks while any process has a file open on a
   * network file system that does not answer.
   *
   * @param numberOfFiles see {@link #numberOfFilesIn}
   */
  public static List<String> findProcesses(BlockDevice device, String numberOfFiles) {
    List<String> users =
        findProcessesWith(
            it -> numberOfFileSystem(it).equals(Optional.of(numberOfFiles)),
            " has a file or directory on it open");
    return !users.isEmpty() || device.hasOpenFileSystem()
        ? users
        : findProcessesWith(
            it -> BlockDevice.numberAt(it.toString()).equals(Optional.of(device.number())),
            " has opened it");
  }

  private static List<String> findProcessesWith(Predicate<Path> openFile, String finding) {
    List<String> found = new ArrayList<>();
    for (Path process : processes()) {
      List<Path> links = new ArrayList<>(list(process.resolve("fd")));
      Stream.of("cwd", "root", "exe").map(process::resolve).forEach(links::add);
      if (links.stream().anyMatch(openFile)) {
        found.add(name(process) + finding);
      }
    }
    return found;
  }

  /** The kernel lists them in the order of their numbers. */
  private static List<Path> processes() {
    return Stream.of(Objects.requireNonNullElse(PROC.toFile().list(), new String[0]))
        .filter(it -> Character.isDigit(it.charAt(0)))
        .map(PROC::resolve)
        .toList();
  }

  private static List<Path> list(Path directory) {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.toList();
    } catch (IOException | UncheckedIOException _) {
      return List.of();
    }
  }

  private static String name(Path process) {
    return "process %s (%s)".formatted(process.getFileName(), readText(process.resolve("comm")));
  }

  /** Empty if the file cannot be read. */
  public static String readText(Path file) {
    try {
      return Files.readString(file, ISO_8859_1).strip();
    } catch (IOException _) {
      return "";
    }
  }

  private static Optional<String> readLink(Path link) {
    try {
      return Optional.of(Files.readSymbolicLink(link).toString());
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
