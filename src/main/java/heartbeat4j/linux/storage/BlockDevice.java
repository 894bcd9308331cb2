package heartbeat4j.linux.storage;

import heartbeat4j.linux.ByteText;
import heartbeat4j.linux.Libc;
import heartbeat4j.linux.NativeCallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A block device of this kernel. Only {@link #isClaimed} opens it.
 *
 * @param number MAJOR:MINOR
 * @param sequence tells it from a later device with the same number; empty before Linux 5.15
 * @param node its path in /dev
 */
public record BlockDevice(String number, String sequence, String node) {
  /** With write access, DRBD would promote the device, and udev would examine it afterwards. */
  private static final int O_RDONLY = 0;

  private static final int O_EXCL = 0x80;
  private static final int O_NONBLOCK = 0x800;
  private static final int O_CLOEXEC = 0x80000;

  private static final Path BY_NUMBER = Path.of("/sys/dev/block");
  private static final Path FILE_SYSTEMS = Path.of("/sys/fs");

  /** The drivers that have a directory in /sys/fs for each device that they have open. */
  private static final List<String> DRIVERS = List.of("ext4", "xfs", "f2fs", "nilfs2");

  private static final String BTRFS = "btrfs";
  private static final int S_IFMT = 0xF000;
  private static final int S_IFBLK = 0x6000;

  /** The device with this path, which may be a symbolic link. */
  public static Optional<BlockDevice> at(String path) {
    return numberAt(path).map(it -> new BlockDevice(it, readSequence(it).orElse(""), path));
  }

  /** The device of a mount; empty for NFS, tmpfs and the like. */
  public static Optional<BlockDevice> of(Mount mount) {
    String number = mount.deviceNumber();
    if (number.startsWith("0:")) {
      return mount.type().equals(BTRFS) ? at(mount.source()) : Optional.empty();
    }
    String sequence = readSequence(number).orElse("");
    return at(mount.source())
        .filter(it -> it.number.equals(number))
        .or(() -> kernelName(number).map(it -> new BlockDevice(number, sequence, "/dev/" + it)));
  }

  static Optional<String> numberAt(String path) {
    try {
      return path.startsWith("/") ? numberAt(ByteText.toPath(path)) : Optional.empty();
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private static Optional<String> numberAt(Path path) throws IOException {
    Map<String, Object> file = Files.readAttributes(path, "unix:mode,rdev");
    return ((int) file.get("mode") & S_IFMT) == S_IFBLK
        ? Optional.of(formatNumber((long) file.get("rdev")))
        : Optional.empty();
  }

  /** Splits a dev_t, which has 12 bits for the major and 20 bits for the minor number. */
  static String formatNumber(long device) {
    return ((device >> 8) & 0xfff) + ":" + ((device & 0xff) | ((device >> 12) & 0xfff00));
  }

  /** A partition has the sequence number of its disk. */
  private static Optional<String> readSequence(String number) {
    Path device = BY_NUMBER.resolve(number);
    String file = Files.exists(device.resolve("partition")) ? "../diskseq" : "diskseq";
    try {
      return Optional.of(Files.readString(device.resolve(file)).strip());
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private static Optional<String> kernelName(String number) {
    try {
      return Optional.of(
          Files.readSymbolicLink(BY_NUMBER.resolve(number)).getFileName().toString());
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /** Whether it was removed, or its number now belongs to another device. */
  public boolean hasVanished() {
    return (Files.isDirectory(BY_NUMBER) && Files.notExists(BY_NUMBER.resolve(number)))
        || (!sequence.isEmpty() && !readSequence(number).orElse(sequence).equals(sequence));
  }

  /** Whether the mount shows a file system on this device. */
  public boolean isSourceOf(Mount mount) {
    if (!mount.type().equals(BTRFS)) {
      return mount.deviceNumber().equals(number);
    }
    // The table names only one of the devices of a btrfs.
    Optional<String> named = numberAt(mount.source());
    return named.equals(Optional.of(number))
        || named.flatMap(BlockDevice::openBtrfs).filter(this::isMemberOf).isPresent();
  }

  private boolean isMemberOf(Path btrfs) {
    return openBtrfs(number).equals(Optional.of(btrfs));
  }

  private static Optional<Path> openBtrfs(String number) {
    Optional<String> name = kernelName(number);
    try (Stream<Path> all = Files.list(FILE_SYSTEMS.resolve(BTRFS))) {
      return name.flatMap(
          it -> all.filter(each -> Files.exists(each.resolve("devices").resolve(it))).findAny());
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /**
   * Whether sysfs shows an open file system on it, mounted or not. False proves nothing: some
   * drivers show none, and the others end their entry before their last write.
   */
  public boolean hasOpenFileSystem() {
    Optional<String> name = kernelName(number);
    return name.isPresent()
        && (DRIVERS.stream()
                .anyMatch(it -> Files.isDirectory(FILE_SYSTEMS.resolve(it).resolve(name.get())))
            || openBtrfs(number).isPresent());
  }

  /** The names of the devices that are built on it, such as a device mapper's. */
  List<String> stackedDevices() {
    try (Stream<Path> holders = Files.list(BY_NUMBER.resolve(number).resolve("holders"))) {
      return holders.map(it -> it.getFileName().toString()).sorted().toList();
    } catch (IOException _) {
      return List.of();
    }
  }

  /**
   * Whether a file system, another device or a program holds it exclusively. The test is such a
   * claim itself, so a mount at the same moment would fail. It blocks if the device has stalled.
   *
   * @throws IOException if the device cannot be tested
   */
  public boolean isClaimed() throws IOException {
    String path =
        Stream.concat(Stream.of(node), kernelName(number).map(it -> "/dev/" + it).stream())
            .filter(it -> numberAt(it).equals(Optional.of(number)))
            .findFirst()
            .orElseThrow(() -> new IOException("it has no device file"));
    try {
      Libc.close(Libc.open(ByteText.toBytes(path), O_RDONLY | O_EXCL | O_NONBLOCK | O_CLOEXEC));
      return false;
    } catch (NativeCallException e) {
      if (e.errno() != NativeCallException.EBUSY) {
        throw e;
      }
      return true;
    }
  }
}
