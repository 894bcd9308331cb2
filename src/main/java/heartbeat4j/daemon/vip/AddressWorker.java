package heartbeat4j.daemon.vip;

import heartbeat4j.linux.address.AddressActions;
import heartbeat4j.linux.netlink.Netlink;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.linux.threads.WorkerPool;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Adds, finds and removes virtual IPs through netlink, in batches on its own thread. */
public final class AddressWorker implements AutoCloseable {
  /**
   * One batch.
   *
   * @param callback receives the results, in task order, on the worker's thread
   */
  public record Request(
      List<AddressActions.Task> tasks, Consumer<List<AddressActions.Answer>> callback) {}

  /** Bounded by the number of addresses, since each has at most one pending operation. */
  private final WorkerPool executor;

  private final LeaseRenewer.NetlinkOpener netlinkOpener;
  private Optional<Netlink> socket = Optional.empty();

  /**
   * Creates the worker; its thread starts with {@link #start} or the first request.
   *
   * @param onStart runs first on the worker's thread
   */
  public AddressWorker(LeaseRenewer.NetlinkOpener netlinkOpener, Runnable onStart) {
    this.netlinkOpener = netlinkOpener;
    this.executor =
        Threads.pool(work -> Threads.unstarted("addresses", () -> run(onStart, work)), 1);
  }

  private void run(Runnable onStart, Runnable work) {
    onStart.run();
    work.run();
    socket.ifPresent(Netlink::close);
  }

  /** Acquires the thread and the socket, which the host may refuse at the time of a takeover. */
  public void start() {
    executor.execute(() -> {
      try {
        openSocket();
      } catch (IOException _) {
        // The first request tries again.
      }
    });
  }

  /** Queues a batch without blocking. */
  public void submit(Request request) {
    executor.execute(() -> request.callback().accept(execute(request.tasks())));
  }

  private Netlink openSocket() throws IOException {
    if (socket.isEmpty()) {
      socket = Optional.of(netlinkOpener.open());
    }
    return socket.get();
  }

  /** After any failure the tasks fall back to the scripts, which determine the actual state. */
  private List<AddressActions.Answer> execute(List<AddressActions.Task> tasks) {
    try {
      return AddressActions.execute(openSocket(), tasks);
    } catch (IOException | RuntimeException | AssertionError e) {
      socket.ifPresent(Netlink::close);
      socket = Optional.empty();
      String reason = e.getMessage() == null ? e.toString() : e.getMessage();
      return tasks.stream()
          .<AddressActions.Answer>map(_ -> new AddressActions.Answer.ForScript(reason))
          .toList();
    }
  }

  @Override
  public void close() {
    executor.shutdownNow();
  }
}
