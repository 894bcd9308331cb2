package heartbeat4j.daemon.storage;

import heartbeat4j.linux.storage.Mount;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Finds a file system that is read-only although its resource is not configured so, as after an
 * error with {@code errors=remount-ro}. It reads only the mount table, so a freeze has no effect.
 */
final class ReadOnlyCheck {
  private static final Duration LOOKUP_LIMIT = Duration.ofSeconds(10);

  /** The kernel mounts these read-only whatever the options are. */
  private static final Set<String> READ_ONLY_TYPES =
      Set.of("cramfs", "erofs", "iso9660", "romfs", "squashfs", "udf");

  private final BoundedCalls<Optional<MountSettings>> lookups = new BoundedCalls<>();

  /** Saves each check a process; forgotten when the resource starts or stops. */
  private final Map<ResourceKey, MountSettings> known = new ConcurrentHashMap<>();

  /** Describes the failure; empty if there is none, or if that cannot be determined. */
  Optional<String> findFailure(Resource resource, MountSettingsReader reader)
      throws InterruptedException {
    List<Mount> table;
    try {
      table = Mount.readOwnTable();
    } catch (IOException _) {
      return Optional.empty();
    }
    MountSettings earlier = known.get(resource.key());
    if (earlier != null && findFailure(earlier, table, _ -> false).isEmpty()) {
      return Optional.empty();
    }
    // The settings may have changed, so a failure is never based on earlier ones.
    Optional<MountSettings> settings =
        lookups
            .call(resource.key().what(), LOOKUP_LIMIT, () -> reader.readAnyType(resource))
            .flatMap(it -> it);
    settings.ifPresent(it -> known.put(resource.key(), it));
    return settings.flatMap(it -> findFailure(it, table, ReadOnlyCheck::isWriteProtected));
  }

  static Optional<String> findFailure(
      MountSettings settings, List<Mount> table, Predicate<Mount> writeProtected) {
    return table.reversed().stream()
        .filter(it -> it.directory().equals(settings.directory()))
        .findFirst()
        .filter(it -> !settings.isReadOnly() && !READ_ONLY_TYPES.contains(it.type()))
        // A bind mount inherits "ro" from its source, where that may be intended.
        .filter(it -> it.hasOption("emergency_ro") || (it.hasOption("ro") && !settings.isBind()))
        .filter(writeProtected.negate())
        .map(it -> "%s has turned read-only; see the kernel log".formatted(it.directory()));
  }

  /** mount falls back to read-only on such a device, and a restart would change nothing. */
  private static boolean isWriteProtected(Mount mount) {
    try {
      return Files.readString(Path.of("/sys/dev/block", mount.deviceNumber(), "ro"))
          .startsWith("1");
    } catch (IOException _) {
      return false;
    }
  }

  void forget(Resource resource) {
    known.remove(resource.key());
  }
}
