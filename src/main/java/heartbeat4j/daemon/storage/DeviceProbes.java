package heartbeat4j.daemon.storage;

import heartbeat4j.linux.log.Log;
import heartbeat4j.linux.storage.BlockDevice;
import heartbeat4j.linux.storage.DeviceHolders;
import heartbeat4j.protocol.model.Notice;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Asks the kernel about devices, within a time limit and without disturbing a mount. */
final class DeviceProbes {
  private static final Duration LIMIT = Duration.ofSeconds(5);

  private final BoundedCalls<Boolean> claims = new BoundedCalls<>();
  private final BoundedCalls<List<String>> searches = new BoundedCalls<>();

  /** The device number of each start script that is running. */
  private final List<String> mounting = new ArrayList<>();

  /** Whether anything holds the device exclusively; empty if the device does not answer. */
  Optional<Boolean> isClaimed(BlockDevice device) throws InterruptedException {
    return claims.call(device.number(), LIMIT, () -> !isMounting(device) && probe(device));
  }

  private synchronized boolean isMounting(BlockDevice device) {
    return mounting.contains(device.number());
  }

  private static boolean probe(BlockDevice device) {
    try {
      return device.isClaimed();
    } catch (IOException e) {
      String line = "Cannot open %s to confirm its release".formatted(device.node());
      String reason = e.getMessage() + "; no file system on it is visible, so it counts as free";
      Log.write(new Notice(Notice.Level.INFO, line, reason));
      return false;
    }
  }

  /** Suspends the probes of a device, which would fail its mount; false while one is under way. */
  synchronized boolean tryBeginMount(BlockDevice device) {
    return !claims.isRunning(device.number()) && mounting.add(device.number());
  }

  synchronized void endMount(BlockDevice device) {
    mounting.remove(device.number());
  }

  /** The mounts of the device in the container that runs this daemon. */
  List<String> findMountsInContainer(BlockDevice device) throws InterruptedException {
    return searches
        .call(
            "container " + device.number(),
            LIMIT,
            () -> DeviceHolders.findMountsInContainer(device))
        .orElse(List.of());
  }

  /** The mounts that hold the device, or else the processes; empty if none is visible. */
  List<String> findHolders(BlockDevice device, String numberOfFiles) throws InterruptedException {
    List<String> mounts =
        searches
            .call("mounts " + device.number(), LIMIT, () -> DeviceHolders.findMounts(device))
            .orElse(List.of());
    if (!mounts.isEmpty()) {
      return mounts;
    }
    return searches
        .call(
            "processes " + device.number(),
            LIMIT,
            () -> DeviceHolders.findProcesses(device, numberOfFiles))
        .orElse(List.of());
  }
}
