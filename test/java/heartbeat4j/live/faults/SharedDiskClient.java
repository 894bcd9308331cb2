package heartbeat4j.live.faults;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.SYNC;

import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/**
 * Stores files on the {@link SharedDisk} through every host that runs the resource {@code
 * Writer::disk}, and watches which kernels have the file system open.
 */
final class SharedDiskClient {
  private static final Duration STORE_INTERVAL = Duration.ofMillis(250);
  private static final Duration WATCH_INTERVAL = Duration.ofMillis(20);

  private final Lab lab;
  private final SharedDisk disk;
  private final List<Thread> threads;
  private final Map<String, String> acknowledged = new LinkedHashMap<>();
  private final Set<LabHost> paused = new HashSet<>();
  private int attempts;
  private volatile Optional<String> overlap = Optional.empty();
  private volatile boolean stopped;

  /** Runs until {@link #stop}. */
  SharedDiskClient(Lab lab, SharedDisk disk) {
    this.lab = lab;
    this.disk = disk;
    threads =
        List.of(repeat(STORE_INTERVAL, this::storeFiles), repeat(WATCH_INTERVAL, this::watch));
  }

  private Thread repeat(Duration interval, Runnable action) {
    return Thread.ofPlatform()
        .daemon()
        .start(() -> {
          while (!stopped) {
            action.run();
            LockSupport.parkNanos(interval.toNanos());
          }
        });
  }

  private void watch() {
    List<String> names = disk.openers().stream().map(LabHost::name).toList();
    if (names.size() > 1 && overlap.isEmpty()) {
      String text = "at %tT, the kernels of %s have the file system open";
      overlap =
          Optional.of(text.formatted(System.currentTimeMillis(), String.join(" and ", names)));
    }
  }

  private synchronized void storeFiles() {
    for (LabHost host : lab.hosts()) {
      if (!paused.contains(host) && host.serves("disk")) {
        // This directory exists only on the disk.
        host.namespaces()
            .file(SharedDisk.DIRECTORY + "/files")
            .ifPresent(directory -> store(directory, host.name() + "-" + ++attempts));
      }
    }
  }

  private void store(Path directory, String name) {
    String content = (name + "\n").repeat(1 + attempts % 200);
    Path file = directory.resolve(name);
    try (FileChannel parent = FileChannel.open(directory)) {
      Files.writeString(file, content, ISO_8859_1, CREATE_NEW, SYNC);
      parent.force(true);
      acknowledged.put(name, content);
      // The host always has data in its cache that a power cut must discard.
      Files.writeString(directory.resolve("unsynced"), name, CREATE, APPEND);
    } catch (IOException _) {
      // The host has lost power, or has unmounted the disk.
      return;
    }
  }

  /** As a backup does with an application before a freeze; returns when no write is in progress. */
  synchronized void pause(LabHost host) {
    paused.add(host);
  }

  synchronized void resume(LabHost host) {
    paused.remove(host);
  }

  /** The name and content of each file whose data and directory entry were synced. */
  synchronized Map<String, String> acknowledged() {
    return new LinkedHashMap<>(acknowledged);
  }

  synchronized int acknowledgedCount() {
    return acknowledged.size();
  }

  /** The first time that two kernels had the file system open. */
  Optional<String> overlap() {
    return overlap;
  }

  void stop() {
    stopped = true;
    try {
      for (Thread thread : threads) {
        thread.join(Await.GENEROUS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
