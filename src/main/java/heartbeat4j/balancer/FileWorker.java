package heartbeat4j.balancer;

import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.RealServer;
import heartbeat4j.balancer.model.VirtualService;
import heartbeat4j.balancer.runtime.DirectorContext;
import heartbeat4j.balancer.runtime.SerialWorker;
import heartbeat4j.linux.ByteText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Polls and writes files on its own thread, because a disk may be slow or on an unreachable host.
 */
final class FileWorker implements AutoCloseable {
  /** How long shutdown waits for weight overrides to be written. */
  private static final Duration SHUTDOWN_WAIT_MAX = Duration.ofSeconds(3);

  private final DirectorContext context;
  private final AtomicBoolean polling = new AtomicBoolean();
  private final SerialWorker worker = new SerialWorker("director-disk");

  FileWorker(DirectorContext context) {
    this.context = context;
  }

  /**
   * Polls for changed configuration and maintenance files, unless the last poll is still running.
   *
   * @param inMaintenance receives the servers named in a maintenance directory, on another thread
   */
  void startPollIfIdle(Map<String, DirectorFile> files, Consumer<Set<Endpoint>> inMaintenance) {
    if (!polling.getAndSet(true)) {
      worker.execute(() -> {
        try {
          inMaintenance.accept(pollConfigAndMaintenanceFiles(files));
        } finally {
          polling.set(false);
        }
      });
    }
  }

  private Set<Endpoint> pollConfigAndMaintenanceFiles(Map<String, DirectorFile> files) {
    Set<Endpoint> inMaintenance = new LinkedHashSet<>();
    files.forEach((name, file) -> {
      if (file.autoreload()) {
        context.reread().accept(name);
      }
      Optional<String> directory = file.maintenanceDir();
      directory.ifPresent(
          it -> inMaintenance.addAll(serversInMaintenance(ByteText.toPath(it), file)));
    });
    return inMaintenance;
  }

  private static Set<Endpoint> serversInMaintenance(Path directory, DirectorFile file) {
    Set<String> names = Set.of();
    if (Files.isDirectory(directory)) {
      try (Stream<Path> all = Files.list(directory)) {
        names = all.map(f -> f.getFileName().toString()).collect(Collectors.toSet());
      } catch (IOException | java.io.UncheckedIOException _) {
        // The directory was just removed, or is not readable.
      }
    }
    Set<Endpoint> inMaintenance = new LinkedHashSet<>();
    for (VirtualService service : file.services()) {
      for (RealServer server : service.servers()) {
        String address = Endpoint.formatAddress(server.endpoint().address());
        if (names.contains(address) || names.contains(server.endpoint().toString())) {
          inMaintenance.add(server.endpoint());
        }
      }
    }
    return inMaintenance;
  }

  /** Saves the weight overrides for the next daemon. */
  void saveWeightOverrides(WeightOverrides overrides, List<String> lines) {
    worker.execute(() -> {
      try {
        overrides.writeStateFile(lines);
      } catch (IOException e) {
        context.log().warn("cannot save weight overrides for the next start: " + e);
      }
    });
  }

  @Override
  public void close() {
    worker.shutDown(SHUTDOWN_WAIT_MAX);
  }
}
