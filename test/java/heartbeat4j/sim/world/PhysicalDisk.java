package heartbeat4j.sim.world;

import heartbeat4j.protocol.model.resource.Resource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A disk that all simulated hosts share. Only the hosts know that its names are one device. */
public record PhysicalDisk(String name) {
  /** The disk of the generated files. */
  static final PhysicalDisk SHARED = new PhysicalDisk("/dev/sdb");

  private static final String MOUNT_UNIT = "data.mount";

  /** The ways to mount {@link #SHARED} on /data. */
  public static final List<Resource> SHARED_MOUNTS =
      Stream.of(
              "Filesystem::/dev/sdb::/data",
              "Filesystem::UUID=5db0::/data",
              "Filesystem::/dev/disk/by-label/data::/data",
              MOUNT_UNIT)
          .map(Resource::parse)
          .toList();

  /** The disk that the resource mounts, whatever its mount point and options. */
  public static Optional<PhysicalDisk> mountedBy(Resource resource) {
    return deviceName(resource)
        .map(name ->
            SHARED_MOUNTS.stream().anyMatch(it -> deviceName(it).orElseThrow().equals(name))
                ? SHARED
                : new PhysicalDisk(name));
  }

  private static Optional<String> deviceName(Resource resource) {
    return resource.script().equals("Filesystem")
        ? resource.arguments().stream().findFirst()
        : Optional.of(resource.script()).filter(MOUNT_UNIT::equals);
  }
}
