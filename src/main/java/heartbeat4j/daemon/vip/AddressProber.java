package heartbeat4j.daemon.vip;

import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.linux.address.AddressProbe;
import heartbeat4j.linux.address.AddressResource;
import heartbeat4j.linux.address.ConflictSearch;
import heartbeat4j.linux.address.DuplicateDetection;
import heartbeat4j.linux.netlink.MacAddress;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.linux.threads.WorkerPool;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.resources.address.AddressAction;
import heartbeat4j.protocol.resources.address.AddressEvent;
import heartbeat4j.protocol.resources.address.ProbeResult;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Runs conflict probes and waits for duplicate address detection, off the event loop's thread. */
final class AddressProber implements AutoCloseable {
  /** The size of the thread pool. When all threads are busy, further tasks wait in its queue. */
  private static final int THREADS_MAX = 32;

  private final DaemonContext context;
  private final WorkerPool pool;

  /**
   * Its thread stays. It runs a probe whenever it is free, and the pool's tasks while the host
   * refuses new threads.
   */
  private final WorkerPool reserve;

  /** Set while a probe runs there. */
  private final AtomicBoolean reserveBusy = new AtomicBoolean();

  AddressProber(DaemonContext context) {
    this.context = context;
    ThreadFactory threads = context.prioritizedThreads("address probe");
    this.pool = Threads.pool(threads, THREADS_MAX).withIdleTimeout(Duration.ofSeconds(1));
    this.reserve = Threads.pool(threads, 1);
  }

  /** Runs work that may block in the kernel. */
  void execute(Runnable work) {
    pool.execute(work);
    if (pool.isStalled()) {
      reserve.execute(pool::runQueuedTasks);
    }
  }

  void startProbe(AddressAction.Probe probe, List<AddressResource> addresses) {
    // A new thread would need milliseconds to start.
    boolean onReserve = !reserveBusy.getAndSet(true);
    Executor executor = onReserve ? reserve : this::execute;
    executor.execute(() -> {
      List<ProbeResult> results = runProbes(addresses, probe.time(), probe.sources());
      if (onReserve) {
        reserveBusy.set(false);
      }
      AddressEvent event = new AddressEvent.Probed(probe, context.now(), results);
      context.eventLoop().post(engine -> engine.onAddressEvent(context.now(), event));
    });
  }

  /**
   * Runs a probe that sends nothing, so that its code is linked and the reserve thread exists
   * before the first takeover.
   */
  void warmUp(AddressResource address) {
    reserve.execute(() -> runProbes(List.of(address), Duration.ZERO, List.of()));
  }

  /** Never throws, because starts wait for the results. */
  private static List<ProbeResult> runProbes(
      List<AddressResource> addresses, Duration time, List<String> sources) {
    try {
      List<InetAddress> hosts = VipManager.parseSourceAddresses(sources);
      var findings = ConflictSearch.find(addresses, time, hosts);
      return addresses.stream().map(it -> toResult(findings.get(it))).toList();
    } catch (RuntimeException e) {
      return Collections.nCopies(addresses.size(), new ProbeResult.Failed(e.toString()));
    }
  }

  private static ProbeResult toResult(ConflictSearch.Finding found) {
    return switch (found.answer()) {
      case AddressProbe.Answer.Free _ -> new ProbeResult.Free();
      case AddressProbe.Answer.Failed(String reason) ->
          found.hasInterface()
              ? new ProbeResult.Failed(reason)
              : new ProbeResult.NoInterface(reason);
      case AddressProbe.Answer.Contested(var mac) ->
          conflictResult(ProbeResult.Evidence.PROBE, mac, found);
      case AddressProbe.Answer.Taken(var mac) ->
          switch (found.origin()) {
            case HOST -> conflictResult(ProbeResult.Evidence.REPLY, mac, found);
            case PROXY_FOR_LIVE_HOST -> conflictResult(ProbeResult.Evidence.PING, mac, found);
            case PROXY -> new ProbeResult.Proxied(mac.toString(), found.iface());
          };
    };
  }

  private static ProbeResult conflictResult(
      ProbeResult.Evidence evidence, MacAddress mac, ConflictSearch.Finding found) {
    return new ProbeResult.Conflict(
        evidence, mac.toString(), found.iface(), found.host().map(InetAddress::getHostAddress));
  }

  /**
   * Waits until the kernel uses an IPv6 address that a script has added.
   *
   * @param force use it even if the kernel has found a duplicate
   * @param callback gets, on the loop's thread, why the start has failed, or nothing
   */
  void awaitUsableAsync(
      AddressResource address, boolean force, Consumer<Optional<String>> callback) {
    execute(() -> {
      Optional<String> refusal = awaitDuplicateDetection(address, force);
      context.eventLoop().post(_ -> callback.accept(refusal));
    });
  }

  private Optional<String> awaitDuplicateDetection(AddressResource address, boolean force) {
    try {
      return switch (DuplicateDetection.awaitVerdict(address)) {
        case DuplicateDetection.Verdict.Used _ -> Optional.empty();
        case DuplicateDetection.Verdict.Pending(String interfaceName) -> {
          String what = "address %s is not in use yet: it is still tentative on %s";
          context.log(Notice.Level.WARN, what.formatted(address, interfaceName));
          yield Optional.empty();
        }
        case DuplicateDetection.Verdict.Duplicate(var entry, String interfaceName) -> {
          String found =
              "another host uses %s on %s (duplicate address detection)"
                  .formatted(address, interfaceName);
          if (!force) {
            yield Optional.of(found + "; not acquiring it");
          }
          context.log(
              Notice.Level.WARN, found + "; acquiring it anyway (ha.cf: address_conflict take)");
          yield DuplicateDetection.readdWithoutDetection(entry);
        }
      };
    } catch (IOException | RuntimeException e) {
      context.log(Notice.Level.WARN, "cannot check %s for duplicates: %s".formatted(address, e));
      return Optional.empty();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    pool.shutdownNow();
    reserve.shutdownNow();
  }
}
