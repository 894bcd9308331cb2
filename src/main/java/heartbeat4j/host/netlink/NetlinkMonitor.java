package heartbeat4j.host.netlink;

import static heartbeat4j.host.NativeCallException.ENOBUFS;

import heartbeat4j.host.NativeCallException;
import heartbeat4j.host.netlink.NetlinkAnswer.Told;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reports interface and address changes from netlink, on its own thread. Whatever the consumer is
 * too slow for becomes one {@link NetworkEvent.LookAgain}.
 */
public final class NetlinkMonitor implements AutoCloseable {
    private static final int GROUPS =
            NetlinkSocket.GROUP_INTERFACES
                    | NetlinkSocket.GROUP_IPV4_ADDRESSES
                    | NetlinkSocket.GROUP_IPV6_ADDRESSES;

    /** Room for some thousand changes that the consumer has not yet taken. */
    private static final int BUFFER_BYTES = 1 << 21;

    /** So long {@link #close} may wait for a reader that hears nothing. */
    private static final Duration WAIT = Duration.ofMillis(200);

    /** The pause after the kernel refused to be asked. */
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final Consumer<NetworkEvent> consumer;
    private final int bufferBytes;
    private final Thread thread;
    private final Netlink netlink;
    private NetlinkSocket socket;
    private NetworkStateTracker picture;
    private volatile boolean closed;

    private NetlinkMonitor(Consumer<NetworkEvent> consumer, int bufferBytes) throws IOException {
        this.consumer = consumer;
        this.bufferBytes = bufferBytes;
        this.netlink = Netlink.open();
        try {
            this.socket = NetlinkSocket.open(GROUPS, bufferBytes, WAIT);
        } catch (IOException e) {
            netlink.close();
            throw e;
        }
        this.thread = Thread.ofPlatform().name("network monitor").daemon().unstarted(this::run);
    }

    /**
     * Starts one for the network namespace of the calling thread.
     *
     * @param consumer is called on the monitor's thread
     */
    public static NetlinkMonitor start(Consumer<NetworkEvent> consumer) throws IOException {
        return start(consumer, BUFFER_BYTES);
    }

    static NetlinkMonitor start(Consumer<NetworkEvent> consumer, int bufferBytes)
            throws IOException {
        NetlinkMonitor monitor = new NetlinkMonitor(consumer, bufferBytes);
        monitor.thread.start();
        return monitor;
    }

    private void run() {
        Optional<String> look = Optional.of("the network is watched from now on");
        try (netlink) {
            while (!closed) {
                look = hear(look);
            }
        } finally {
            socket.close();
        }
    }

    /**
     * Whatever goes wrong: a monitor that ended would never tell that an address has gone.
     *
     * @param look why everything is to be looked at first, if it is
     * @return the same for the next time
     */
    private Optional<String> hear(Optional<String> look) {
        try {
            look.ifPresent(this::lookAgain);
            hear();
            return Optional.empty();
        } catch (RuntimeException e) {
            pause();
            return Optional.of("a change of the network could not be handled: " + e);
        }
    }

    private void hear() {
        try {
            for (NetlinkMessage message : socket.receive()) {
                picture.heard(message).forEach(consumer);
            }
        } catch (NativeCallException e) {
            String reason =
                    e.errno() == ENOBUFS
                            ? "the network changed faster than the changes were handled"
                            : "changes of the network cannot be read: " + e.getMessage();
            reopen();
            lookAgain(reason);
        }
    }

    /** What waits in the old socket may be older than the look that follows. */
    private void reopen() {
        try {
            NetlinkSocket fresh = NetlinkSocket.open(GROUPS, bufferBytes, WAIT);
            socket.close();
            socket = fresh;
        } catch (NativeCallException _) {
            // The old one goes on, and what was lost before the look is in the look.
            pause();
        }
    }

    private void lookAgain(String reason) {
        while (!closed) {
            if (netlink.interfaces() instanceof Told<List<InterfaceState>>(var interfaces)
                    && netlink.addresses() instanceof Told<List<InterfaceAddress>>(var addresses)) {
                picture = new NetworkStateTracker(interfaces, addresses);
                consumer.accept(new NetworkEvent.LookAgain(reason, interfaces, addresses));
                return;
            }
            pause();
        }
    }

    private static void pause() {
        try {
            Thread.sleep(RETRY);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns when the consumer is not called any more. */
    @Override
    public void close() {
        closed = true;
        try {
            thread.join();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
