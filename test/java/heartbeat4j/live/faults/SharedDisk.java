package heartbeat4j.live.faults;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The ext4 disk of test/lab/shared-disk.sh. It asks the kernel and the image, never a daemon. */
final class SharedDisk {
  static final String DEVICE = "/dev/shm/disk";
  static final String DIRECTORY = "/run/data";

  /** The image outlives no lab, so it need not reach the machine's own disk. */
  static final String RESOURCE = "Filesystem::" + DEVICE + "::" + DIRECTORY + "::ext4::nobarrier";

  private final Lab lab;
  private final Map<LabHost, Path> loopDevices = new LinkedHashMap<>();

  SharedDisk(Lab lab) {
    this.lab = lab;
    lab.hosts().forEach(host -> loopDevices.put(host, Path.of(host.read("loop").strip())));
  }

  Path image() {
    return lab.directory().resolve("shared.img");
  }

  /** The hosts whose kernels had the file system open at one moment, whether mounted or not. */
  List<LabHost> openers() {
    Map<LabHost, Object> first = new LinkedHashMap<>();
    lab.hosts().forEach(host -> findOpenInstance(host).ifPresent(it -> first.put(host, it)));
    // The second pass drops a host that had closed it before a later one of the first pass opened
    // it.
    return first.keySet().stream()
        .filter(host -> findOpenInstance(host).equals(Optional.of(first.get(host))))
        .toList();
  }

  /** The inode of its entry in sysfs, which is new each time; empty from a power cut on. */
  private Optional<Object> findOpenInstance(LabHost host) {
    String partition = loopDevices.get(host).getFileName() + "p1";
    try {
      Object inode = Files.getAttribute(Path.of("/sys/fs/ext4", partition), "unix:ino");
      String sectors = Files.readString(Path.of("/sys/class/block", partition, "size")).strip();
      return sectors.equals("1") ? Optional.empty() : Optional.of(inode);
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /** Resets the host at once, without the delay of hosts.sh before its processes end. */
  void resetHost(LabHost host) {
    // Fails only if a power cut has already deleted the partition.
    Shell.run(List.of("resizepart", loopDevices.get(host).toString(), "1", "1"));
    host.namespaces()
        .process()
        .flatMap(ProcessHandle::of)
        .ifPresent(ProcessHandle::destroyForcibly);
    // A process that waits for the thaw cannot die.
    thaw(host);
  }

  /** Fails unless the host has mounted the file system. */
  Shell.Output freeze(LabHost host) {
    return lab.script("freeze_shared", host.name());
  }

  /** Also if the host has unmounted it or lost power since. */
  Shell.Output thaw(LabHost host) {
    return lab.script("thaw_shared", host.name());
  }

  /** Starts a process with a copy of the host's mounts, as a container with a volume has. */
  static Shell.Output startContainer(LabHost host) {
    String process = "sleep infinity </dev/null >/dev/null 2>&1 & echo $! >/run/container.pid";
    return host.run("unshare", "--mount", "--propagation", "private", "sh", "-c", process);
  }

  /** Fails if the host has lost power since. */
  static Shell.Output stopContainer(LabHost host) {
    return host.run("sh", "-c", "read -r pid </run/container.pid && kill $pid");
  }

  /**
   * Cuts the power of all hosts, replays the journal, and runs e2fsck.
   *
   * @param files the content that each file of the directory "files" must have
   * @return the damage
   */
  List<String> powerOffAndExamine(Map<String, String> files) {
    lab.hosts().forEach(LabHost::powerCut);
    List<String> damage = new ArrayList<>();
    for (String options : List.of("-pEjournal_only", "-fn")) {
      Shell.Output check = Shell.run(List.of("e2fsck", options, image().toString()));
      if (check.exit() != 0) {
        damage.add("e2fsck %s exits with %d:%n%s".formatted(options, check.exit(), check.text()));
      }
    }
    try {
      Path copy = Files.createTempDirectory(lab.directory(), "dump");
      Shell.run(List.of("debugfs", "-R", "rdump files " + copy, image().toString())).mustSucceed();
      for (Map.Entry<String, String> expected : files.entrySet()) {
        Path file = copy.resolve("files").resolve(expected.getKey());
        if (!Files.isRegularFile(file)) {
          damage.add("the acknowledged file " + expected.getKey() + " is missing");
        } else if (!Files.readString(file, ISO_8859_1).equals(expected.getValue())) {
          damage.add("the acknowledged file " + expected.getKey() + " has another content");
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return damage;
  }
}
