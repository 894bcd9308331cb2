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
     * @param then receives the results, in task order, on the worker's thread
     */
    public record Request(
            List<AddressActions.Task> tasks, Consumer<List<AddressActions.Answer>> then) {}

    /** Bounded by the number of addresses, since each has at most one pending operation. */
    private final BlockingQueue<Request> requests = new LinkedBlockingQueue<>();

    private final LeaseRenewer.Kernel kernel;
    private final Runnable onStart;
    private Optional<Netlink> socket = Optional.empty();
    private Optional<Thread> thread = Optional.empty();

    /**
     * @param onStart runs first on the worker's thread
     */
    public AddressWorker(LeaseRenewer.Kernel kernel, Runnable onStart) {
        this.kernel = kernel;
        this.onStart = onStart;
    }

    /** Queues a batch without blocking. */
    public void request(Request request) {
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
                request.then().accept(answers(request.tasks()));
            }
        } catch (InterruptedException _) {
            socket.ifPresent(Netlink::close);
        }
    }

    /** After any failure the tasks fall back to the scripts, which determine the actual state. */
    private List<AddressActions.Answer> answers(List<AddressActions.Task> all) {
        try {
            if (socket.isEmpty()) {
                socket = Optional.of(kernel.open());
            }
            return AddressActions.execute(socket.get(), all);
        } catch (IOException | RuntimeException | AssertionError e) {
            socket.ifPresent(Netlink::close);
            socket = Optional.empty();
            String why = e.getMessage() == null ? e.toString() : e.getMessage();
            return all.stream()
                    .<AddressActions.Answer>map(_ -> new AddressActions.Answer.ForScript(why))
                    .toList();
        }
    }

    @Override
    public void close() {
        thread.ifPresent(Thread::interrupt);
    }
}
