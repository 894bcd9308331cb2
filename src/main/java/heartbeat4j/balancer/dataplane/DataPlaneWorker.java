package heartbeat4j.balancer.dataplane;

import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.ServiceAddress;
import heartbeat4j.balancer.model.TrafficDistribution;
import heartbeat4j.balancer.model.VirtualService;
import heartbeat4j.balancer.runtime.SerialWorker;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Runs a data plane on its own thread and tracks which files are active on this node. Kernel calls
 * can take seconds, and must not delay health checks or commands.
 */
public final class DataPlaneWorker implements AutoCloseable {
  /**
   * How long closing waits for the worker. A large transaction that is still running after this
   * time finishes without the daemon.
   */
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration RECONCILE_INTERVAL = Duration.ofMillis(100);

  /**
   * The state after the latest operation.
   *
   * @param applied whether traffic distributions have been applied at least once
   * @param active the services whose virtual IPs are on this node, by file name
   */
  public record Snapshot(
      boolean applied, DataPlane.Status status, Map<String, Set<ServiceAddress>> active) {
    public boolean isServiceActive(ServiceAddress service) {
      return active.values().stream().anyMatch(services -> services.contains(service));
    }
  }

  private record Desired(
      Map<String, DirectorFile> files, List<TrafficDistribution> distributions) {}

  private final SerialWorker worker = new SerialWorker("director-kernel");
  private final DataPlane plane;
  private final AtomicBoolean applyQueued = new AtomicBoolean();

  private volatile Optional<Desired> desired = Optional.empty();
  private volatile Snapshot snapshot = new Snapshot(false, DataPlane.Status.OK, Map.of());

  // Confined to the worker thread.
  private Map<String, DirectorFile> files;
  private final Map<String, Set<ServiceAddress>> active = new HashMap<>();
  private boolean applied;
  private boolean stopped;

  public DataPlaneWorker(DataPlane plane, Map<String, DirectorFile> files) {
    this.plane = plane;
    this.files = files;
    execute(() -> plane.configure(files));
    worker.scheduleRepeating(RECONCILE_INTERVAL, this::reconcile);
  }

  /** Does not block. */
  public Snapshot snapshot() {
    return snapshot;
  }

  private <T> CompletableFuture<T> submit(Supplier<T> work) {
    return worker.submit(() -> {
      try {
        return work.get();
      } finally {
        publishSnapshot();
      }
    });
  }

  private CompletableFuture<Boolean> submitRunnable(Runnable work) {
    return submit(() -> {
      work.run();
      return true;
    });
  }

  private void execute(Runnable work) {
    var _ = submitRunnable(work);
  }

  private void publishSnapshot() {
    snapshot = new Snapshot(applied, plane.status(), Map.copyOf(active));
  }

  private void reconcile() {
    if (!stopped) {
      plane.reconcile();
      publishSnapshot();
    }
  }

  /** Of several calls while the data plane is busy, only the latest is applied. */
  @SuppressWarnings("ReferenceEquality") // The same object is meant.
  public void requestApply(
      Map<String, DirectorFile> next, List<TrafficDistribution> distributions) {
    if (desired
        .filter(it -> it.files() == next && it.distributions() == distributions)
        .isPresent()) {
      return;
    }
    desired = Optional.of(new Desired(next, distributions));
    if (!applyQueued.getAndSet(true)) {
      execute(() -> {
        applyQueued.set(false);
        applyDistributions(configureLatestFiles());
      });
    }
  }

  @SuppressWarnings("ReferenceEquality") // The same object is meant.
  private List<TrafficDistribution> configureLatestFiles() {
    Desired latest = desired.orElseThrow();
    if (latest.files() != files) {
      files = latest.files();
      active.keySet().retainAll(files.keySet());
      active.replaceAll((name, _) -> serviceAddressesOf(name));
      plane.configure(files);
    }
    return latest.distributions();
  }

  private void applyDistributions(List<TrafficDistribution> distributions) {
    applied = true;
    plane.applyDistributions(distributions);
  }

  private Set<ServiceAddress> serviceAddressesOf(String name) {
    return files.get(name).services().stream()
        .map(VirtualService::virtual)
        .collect(Collectors.toUnmodifiableSet());
  }

  /** See {@link DataPlane#adoptActiveFile}. */
  public void adoptActiveFile(String name) {
    execute(() -> {
      if (files.containsKey(name)) {
        active.put(name, serviceAddressesOf(name));
        plane.adoptActiveFile(name);
      }
    });
  }

  /** See {@link DataPlane#prepareForTakeover}. */
  public void prepareForTakeover() {
    execute(plane::prepareForTakeover);
  }

  /** Starts to serve a file; the result is the error, if any. */
  public CompletableFuture<Optional<String>> activateFile(
      String name, Map<String, DirectorFile> next, List<TrafficDistribution> distributions) {
    desired = Optional.of(new Desired(next, distributions));
    return submit(() -> {
      List<TrafficDistribution> latest = configureLatestFiles();
      if (!files.containsKey(name)) {
        return Optional.of(name + " is not loaded");
      }
      if (active.put(name, serviceAddressesOf(name)) == null) {
        plane.activateFile(name);
      }
      applyDistributions(latest);
      return plane.status().error();
    });
  }

  /** Never fails: a broken data plane must not keep the group from moving. */
  public CompletableFuture<Boolean> deactivateFile(String name) {
    return submitRunnable(() -> {
      if (active.remove(name) != null) {
        plane.deactivateFile(name);
      }
    });
  }

  /** Stops all forwarding. */
  public CompletableFuture<Boolean> removeKernelState() {
    return submitRunnable(() -> {
      stopped = true;
      plane.removeKernelState();
    });
  }

  @Override
  public void close() {
    execute(() -> {
      stopped = true;
      plane.close();
    });
    worker.shutDown(CLOSE_TIMEOUT);
  }
}
