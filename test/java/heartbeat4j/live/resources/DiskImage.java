package heartbeat4j.live.resources;

import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A real ext4 in a file. Each host gets a loop device of its own for it, so the kernel keeps
 * separate caches, as the kernels of two machines do for a shared disk.
 */
final class DiskImage implements AutoCloseable {
  /** A frozen file system outlives its last mount, and can only be thawed through a new one. */
  private static final String THAW =
      "[ ! -e /sys/fs/ext4/${0##*/} ] || { mount -t ext4 $0 /mnt && fsfreeze -u /mnt; }";

  private final Path file;
  private final List<String> devices = new ArrayList<>();
  private final List<FileChannel> handles = new ArrayList<>();

  DiskImage() throws IOException {
    LabCondition.need("mkfs.ext4", "e2fsprogs");
    LabCondition.need(
        Shell.run(List.of("losetup", "--find")).exit() == 0, "needs root and a free loop device");
    file = Files.createTempFile(Path.of("/dev/shm"), "disk", ".img");
    Shell.run(List.of("mkfs.ext4", "-qF", file.toString(), "16M")).mustSucceed();
  }

  /** Gives the host a device for the image, with a symbolic link at this path. */
  void attach(LabHost host, String link) {
    String device =
        Shell.run(List.of("losetup", "--find", "--show", file.toString())).mustSucceed().line();
    try {
      handles.add(FileChannel.open(Path.of(device)));
      devices.add(device);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      // Deferred while the device is open, so even a killed JVM leaves none behind.
      Shell.run(List.of("losetup", "--detach", device)).mustSucceed();
    }
    host.run("ln", "-s", device, link).mustSucceed();
  }

  /** The number of kernels that would have the file system open. */
  long countOpenFileSystems() {
    return devices.stream()
        .filter(it -> Files.exists(Path.of("/sys/fs/ext4").resolve(Path.of(it).getFileName())))
        .count();
  }

  void assertConsistent() {
    Shell.run(List.of("e2fsck", "-fn", file.toString())).mustSucceed();
  }

  @Override
  public void close() throws IOException {
    devices.forEach(it -> Shell.run(List.of("unshare", "--mount", "sh", "-c", THAW, it)));
    for (FileChannel handle : handles) {
      handle.close();
    }
    Files.delete(file);
  }
}
