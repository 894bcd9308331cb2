package heartbeat4j.daemon.storage;

import heartbeat4j.daemon.storage.MountRecords.Entry;
import heartbeat4j.linux.storage.BlockDevice;
import heartbeat4j.linux.storage.DeviceHolders;
import heartbeat4j.linux.storage.Mount;
import heartbeat4j.protocol.model.resource.Resource;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Decides during one call of a resource which devices it has to release, and whether it has.
 *
 * <p>A device that the resource was seen to mount must have no exclusive holder at all. One that
 * its settings merely name must have no open file system; it is never opened, because on a standby
 * it may be a DRBD secondary, or a path that multipath holds.
 */
final class MountInspector {
  /** The host itself uses a device that is mounted at one of these directories. */
  private static final List<String> SYSTEM_DIRECTORIES = List.of("/", "/boot", "/usr", "/var");

  /** A lookup runs two programs at most. */
  private static final Duration LOOKUP_LIMIT = Duration.ofSeconds(10);

  /** The search for holders reads all of /proc, so a wait repeats it only this often. */
  private static final Duration SEARCH_INTERVAL = Duration.ofSeconds(3);

  /** What all inspectors of a daemon share. */
  record Shared(
      MountRecords records,
      DeviceProbes probes,
      BoundedCalls<Optional<Target>> targets,
      BoundedCalls<Optional<String>> fileNumbers) {}

  /**
   * A resource's settings, and what they mean on this host.
   *
   * @param device empty for an image file, and for a tag that was not resolved
   */
  record Target(MountSettings settings, Optional<BlockDevice> device) {}

  /**
   * The resource and its surroundings.
   *
   * @param mayScan whether the search for a tag may read all devices
   */
  record Subject(
      Resource resource, ConfiguredMounts mounts, MountSettingsReader reader, boolean mayScan) {}

  private record Search(long atNanos, List<String> holders) {}

  private final Shared shared;
  private final MountRecords records;
  private final Subject subject;
  private final String key;
  private final Map<Resource, Optional<Target>> targets = new HashMap<>();
  private final Map<BlockDevice, Search> searches = new HashMap<>();

  MountInspector(Shared shared, Subject subject) {
    this.shared = shared;
    this.records = shared.records;
    this.subject = subject;
    this.key = subject.resource.key().what();
  }

  /** Records the device that is mounted at the resource's directory, if the resource owns it. */
  void recordMount() throws InterruptedException {
    List<Mount> table = readTable();
    Optional<MountSettings> settings = targetOf(subject.resource).map(Target::settings);
    Optional<Mount> mount =
        settings
            .flatMap(own ->
                table.reversed().stream()
                    .filter(it -> it.directory().equals(own.directory()))
                    .findFirst())
            .filter(it -> !MountSettings.isClusterType(it.type()));
    Optional<BlockDevice> device = mount.flatMap(BlockDevice::of);
    if (device.isEmpty() || belongsToHost(device.get(), settings.orElseThrow(), table)) {
      return;
    }
    String directory = mount.orElseThrow().directory();
    Optional<String> numberOfFiles =
        shared
            .fileNumbers
            .call(directory, LOOKUP_LIMIT, () -> DeviceHolders.numberOfFilesIn(directory))
            .flatMap(it -> it);
    records.add(new Entry(key, device.get(), directory, numberOfFiles.orElse("")));
  }

  /** Makes the following stop wait for a device that a start has found in use. */
  void recordConfiguredDevice() throws InterruptedException {
    Optional<BlockDevice> device = configuredDevice();
    if (device.isPresent() && ownRecords().isEmpty() && !isMountedByHost(device.get())) {
      records.add(new Entry(key, device.get(), "", device.get().number()));
    }
  }

  /**
   * Whether the host itself shows a mount of the device. If the resource has not made it, no stop
   * ends it, and if fstab has it, the reboot after a failed stop does not either.
   */
  private boolean isMountedByHost(BlockDevice device) {
    return readTable().stream().anyMatch(device::isSourceOf);
  }

  Optional<BlockDevice> configuredDevice() throws InterruptedException {
    return targetOf(subject.resource).flatMap(Target::device);
  }

  private List<Entry> ownRecords() {
    return records.matching(it -> it.resource().equals(key));
  }

  /** Whether the device that the resource has mounted is still at its directory. */
  boolean isStillMounted() {
    List<Mount> table = readTable();
    return ownRecords().stream().anyMatch(it -> isMountedAt(it.device(), it.directory(), table));
  }

  /** The recorded devices that the resource has mounted or bound, by mount point. */
  Map<String, BlockDevice> currentMounts() throws InterruptedException {
    Optional<String> bound =
        lookUp(subject.resource)
            .map(Target::settings)
            .filter(MountSettings::isBind)
            .map(MountSettings::directory);
    List<Mount> table = readTable();
    Map<String, BlockDevice> mounts = new TreeMap<>();
    for (Entry entry : bound.isPresent() ? records.matching(_ -> true) : ownRecords()) {
      String directory = bound.orElse(entry.directory());
      if (isMountedAt(entry.device(), directory, table)) {
        mounts.put(directory, entry.device());
      }
    }
    return mounts;
  }

  /** What keeps a resource in use that its script has reported as stopped. */
  Optional<Hold> findHoldAfterStop() throws InterruptedException {
    return ownRecords().isEmpty() && configuredDevice().filter(this::isMountedByHost).isPresent()
        ? Optional.empty()
        : findAnyHold();
  }

  /**
   * As {@link #findHoldAfterStop}, but also a mount that the host has made in another directory.
   */
  Optional<Hold> findAnyHold() throws InterruptedException {
    return findHold(/* starting= */ false);
  }

  /** What would make a mount continue with the caches of an earlier one. */
  Optional<Hold> findHoldBeforeStart() throws InterruptedException {
    return findHold(/* starting= */ true);
  }

  private Optional<Hold> findHold(boolean starting) throws InterruptedException {
    records.removeAll(records.matching(it -> it.device().hasVanished()));
    for (Entry entry : ownRecords()) {
      Optional<Hold> hold = findHoldOnRecorded(entry, starting);
      if (hold.isPresent()) {
        return hold;
      }
    }
    return subject.mounts.local().contains(subject.resource)
        ? findHoldOnConfigured(starting)
        : Optional.empty();
  }

  private Optional<Hold> findHoldOnRecorded(Entry entry, boolean starting)
      throws InterruptedException {
    BlockDevice device = entry.device();
    List<Mount> table = readTable();
    if (starting && isMountedAsConfigured(device, subject.resource, table)) {
      return Optional.empty();
    }
    // Of several resources on one device, the last one to stop waits for its release.
    if (isMountedByAnotherResource(
        device, table, starting ? List.of() : subject.mounts.separable())) {
      records.removeAll(List.of(entry));
      return Optional.empty();
    }
    List<Entry> known = records.matching(it -> it.device().number().equals(device.number()));
    Optional<Boolean> claimed =
        isOpen(device, table) ? Optional.of(true) : shared.probes.isClaimed(device);
    if (claimed.isEmpty()) {
      return Optional.of(Hold.stalled(device));
    }
    if (claimed.get()) {
      return Optional.of(Hold.by(device, findHolders(device, entry.numberOfFiles())));
    }
    records.removeAll(known);
    return Optional.empty();
  }

  private Optional<Hold> findHoldOnConfigured(boolean starting) throws InterruptedException {
    Optional<Target> target = targetOf(subject.resource);
    if (target.flatMap(Target::device).isEmpty()) {
      return Optional.empty();
    }
    BlockDevice device = target.get().device().orElseThrow();
    List<Mount> table = readTable();
    if (!isOpen(device, table)
        || (starting && isMountedAsConfigured(device, subject.resource, table))
        || table.stream()
            .anyMatch(it -> MountSettings.isClusterType(it.type()) && device.isSourceOf(it))
        || belongsToHost(device, target.get().settings(), table)
        || isMountedByAnotherResource(device, table, List.of())) {
      return Optional.empty();
    }
    if (starting || !DeviceHolders.isContainer()) {
      return Optional.of(Hold.by(device, findHolders(device, device.number())));
    }
    // Any other holder may be the owner, in another container on this kernel.
    List<String> mounts = shared.probes.findMountsInContainer(device);
    return mounts.isEmpty() ? Optional.empty() : Optional.of(Hold.by(device, mounts));
  }

  private static boolean isOpen(BlockDevice device, List<Mount> table) {
    return device.hasOpenFileSystem() || table.stream().anyMatch(device::isSourceOf);
  }

  /**
   * Whether the device holds the operating system, or the resource is a subvolume of a file system
   * that was mounted before any resource had it.
   */
  private boolean belongsToHost(BlockDevice device, MountSettings settings, List<Mount> table)
      throws InterruptedException {
    boolean recorded =
        !records.matching(it -> it.device().number().equals(device.number())).isEmpty();
    for (Mount mount : table) {
      if (!device.isSourceOf(mount) || mount.directory().equals(settings.directory())) {
        continue;
      }
      if (SYSTEM_DIRECTORIES.contains(mount.directory())
          || (settings.isSubvolume()
              && !recorded
              && !isMountedByAnotherResource(device, List.of(mount), List.of()))) {
        return true;
      }
    }
    return false;
  }

  private boolean isMountedByAnotherResource(
      BlockDevice device, List<Mount> table, List<Resource> ignored) throws InterruptedException {
    if (table.stream().noneMatch(device::isSourceOf)) {
      return false;
    }
    List<String> excluded =
        Stream.concat(Stream.of(subject.resource), ignored.stream())
            .map(it -> it.key().what())
            .toList();
    for (Entry other : records.matching(it -> !excluded.contains(it.resource()))) {
      if (isMountedAt(device, other.directory(), table)) {
        return true;
      }
    }
    for (Resource other : subject.mounts.local()) {
      if (!excluded.contains(other.key().what()) && isMountedAsConfigured(device, other, table)) {
        return true;
      }
    }
    return false;
  }

  private boolean isMountedAsConfigured(BlockDevice device, Resource resource, List<Mount> table)
      throws InterruptedException {
    return targetOf(resource)
        .filter(it -> isMountedAt(device, it.settings().directory(), table))
        .isPresent();
  }

  private static boolean isMountedAt(BlockDevice device, String directory, List<Mount> table) {
    return table.stream().anyMatch(it -> it.directory().equals(directory) && device.isSourceOf(it));
  }

  private List<String> findHolders(BlockDevice device, String numberOfFiles)
      throws InterruptedException {
    Search last = searches.get(device);
    if (last == null || System.nanoTime() - last.atNanos >= SEARCH_INTERVAL.toNanos()) {
      List<String> holders = shared.probes.findHolders(device, numberOfFiles);
      last = new Search(System.nanoTime(), holders);
      searches.put(device, last);
    }
    return last.holders;
  }

  /** Empty if the resource needs no device to itself, or if its settings cannot be read in time. */
  private Optional<Target> targetOf(Resource resource) throws InterruptedException {
    return lookUp(resource).filter(it -> !it.settings().isBind());
  }

  private Optional<Target> lookUp(Resource resource) throws InterruptedException {
    if (!targets.containsKey(resource)) {
      boolean mayScan = subject.mayScan && resource.equals(subject.resource);
      MountSettingsReader reader = subject.reader;
      targets.put(
          resource,
          shared
              .targets
              .call(
                  mayScan + " " + resource.key().what(),
                  LOOKUP_LIMIT,
                  () ->
                      reader
                          .read(resource)
                          .map(it -> new Target(it, reader.findDevice(it, mayScan))))
              .flatMap(it -> it));
    }
    return targets.get(resource);
  }

  /** Without the table, sysfs and the exclusive open still show a device that is in use. */
  private static List<Mount> readTable() {
    try {
      return Mount.readOwnTable();
    } catch (IOException _) {
      return List.of();
    }
  }
}
