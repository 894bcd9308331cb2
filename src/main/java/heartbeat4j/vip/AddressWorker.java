package heartbeat4j.vip;

import heartbeat4j.host.address.AddressActions;
import heartbeat4j.host.netlink.Netlink;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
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
    private final BlockingQueue<Request> requests = new LinkedBlockingQueue<>();

    private final LeaseRenewer.NetlinkOpener netlinkOpener;
    private final Runnable onStart;
    private Optional<Netlink> socket = Optional.empty();
    private Optional<Thread> thread = Optional.empty();

    /**
     * Creates the worker; its thread starts with the first request.
     *
     * @param onStart runs first on the worker's thread
     */
    public AddressWorker(LeaseRenewer.NetlinkOpener netlinkOpener, Runnable onStart) {
        this.netlinkOpener = netlinkOpener;
        this.onStart = onStart;
    }

    /** Queues a batch without blocking. */
    public void submit(Request request) {
        requests.add(request);
        if (thread.isEmpty()) {
            Thread started = Thread.ofPlatform().name("addresses").daemon().unstarted(this::run);
            thread = Optional.of(started);
            started.start();
        }
    }

    private void run() {
        onStart.run();
        try {
            while (true) {
                Request request = requests.take();
                request.callback().accept(execute(request.tasks()));
            }
        } catch (InterruptedException _) {
            socket.ifPresent(Netlink::close);
        }
    }

    /** After any failure the tasks fall back to the scripts, which determine the actual state. */
    private List<AddressActions.Answer> execute(List<AddressActions.Task> tasks) {
        try {
            if (socket.isEmpty()) {
                socket = Optional.of(netlinkOpener.open());
            }
            return AddressActions.execute(socket.get(), tasks);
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
        thread.ifPresent(Thread::interrupt);
    }
}
