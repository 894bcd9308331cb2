package heartbeat4j.linux.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartbeat4j.linux.ByteText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Searches /proc for what keeps a block device in use. Each result is a clause for a message. */
public final class DeviceHolders {
  private static final Path PROC = Path.of("/proc");
  private static final Path SELF = PROC.resolve("self");

  /** The kernel gives its first PID namespace this fixed number. */
  private static final String HOST_PID_NAMESPACE = "pid:[4026531836]";

  private DeviceHolders() {}

  /** False in a container, whose kernel also serves processes that it cannot see. */
  public static boolean areAllProcessesVisible() {
    return readLink(SELF.resolve("ns/pid")).orElse(HOST_PID_NAMESPACE).equals(HOST_PID_NAMESPACE);
  }

  /** Its mounts in all namespaces that have a process, and the devices that are built on it. */
  public static List<String> findMounts(BlockDevice device) {
    List<String> found = new ArrayList<>();
    Set<String> namespaces = new HashSet<>();
    for (Path process : Stream.concat(Stream.of(SELF), processes().stream()).toList()) {
      if (readLink(process.resolve("ns/mnt")).filter(namespaces::add).isPresent()) {
        String place = process.equals(SELF) ? "" : " in the mount namespace of " + name(process);
        mountOf(device, process)
            .ifPresent(it -> found.add("it is mounted at " + it.directory() + place));
      }
    }
    device.stackedDevices().forEach(it -> found.add("the device " + it + " is built on it"));
    return found;
  }

  private static Optional<Mount> mountOf(BlockDevice device, Path process) {
    try {
      return Mount.readTable(process).stream().filter(device::isSourceOf).findFirst();
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /**
   * The number that stat reports for the files below a mount point. It differs from that of the
   * device on btrfs.
   */
  public static Optional<String> numberOfFilesIn(String directory) {
    try {
      return Optional.of(numberOfFileSystem(ByteText.toPath(directory)));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private static String numberOfFileSystem(Path file) throws IOException {
    return BlockDevice.formatNumber((long) Files.getAttribute(file, "unix:dev"));
  }

  /**
   * The processes that have the device open, or a file of its file system, as after a lazy unmount.
   * This blocks while any process has a file open on a network file system that does not answer.
   *
   * @param numberOfFiles see {@link #numberOfFilesIn}
   */
  public static List<String> findProcesses(BlockDevice device, String numberOfFiles) {
    List<String> found = new ArrayList<>();
    for (Path process : processes()) {
      List<Path> links = new ArrayList<>(list(process.resolve("fd")));
      Stream.of("cwd", "root", "exe").map(process::resolve).forEach(links::add);
      if (links.stream().anyMatch(it -> leadsTo(it, device, numberOfFiles))) {
        found.add(name(process) + " has the device, or a file or directory on it, open");
      }
    }
    return found;
  }

  private static boolean leadsTo(Path link, BlockDevice device, String numberOfFiles) {
    try {
      return numberOfFileSystem(link).equals(numberOfFiles)
          || BlockDevice.numberAt(link).equals(Optional.of(device.number()));
    } catch (IOException _) {
      return false;
    }
  }

  private static List<Path> processes() {
    return list(PROC).stream()
        .filter(it -> it.getFileName().toString().matches("[0-9]+"))
        .sorted(Comparator.comparingLong(it -> Long.parseLong(it.getFileName().toString())))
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
    String name = "process " + process.getFileName();
    try {
      return name + " (" + Files.readString(process.resolve("comm"), ISO_8859_1).strip() + ")";
    } catch (IOException _) {
      return name;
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
