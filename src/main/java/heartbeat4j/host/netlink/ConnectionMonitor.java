package heartbeat4j.host.netlink;

import heartbeat4j.host.NativeCallException;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;

/** Reports the outcome of new TCP connections through this host, from conntrack events. */
public final class ConnectionMonitor implements AutoCloseable {
    /** Of connection tracking: new, changed and forgotten ones. */
    private static final int GROUPS = 0b111;

    private static final int CHANGED = 1 << 8;
    private static final int FORGOTTEN = (1 << 8) | 2;
    private static final int FIXED_BYTES = 4;
    private static final int STATUS = 3;
    private static final int ANSWERED = 0b10;
    private static final int PROTOCOL = 4;
    private static final int MARK = 8;
    private static final int ID = 12;

    /** Room for some ten thousand of them; what is beyond is not heard of. */
    private static final int BUFFER_BYTES = 1 << 23;

    private static final Duration WAIT = Duration.ofMillis(20);

    /** The pause after the kernel refused to tell. */
    private static final Duration RETRY = Duration.ofMillis(100);

    /** Hears of one connection. */
    @FunctionalInterface
    public interface Listener {
        /**
         * It is called on the monitor's thread.
         *
         * @param answered a packet has come back
         * @param over the kernel knows it no more
         */
        void heard(int mark, int id, boolean answered, boolean over);
    }

    private final int mark;
    private final int mask;
    private final Listener listener;
    private final Runnable round;
    private final NetlinkSocket socket;
    private final Thread thread;
    private volatile boolean closed;

    private ConnectionMonitor(int mark, int mask, Listener listener, Runnable round)
            throws IOException {
        this.mark = mark & mask;
        this.mask = mask;
        this.listener = listener;
        this.round = round;
        this.socket =
                NetlinkSocket.open(NetlinkSocket.NETLINK_NETFILTER, GROUPS, BUFFER_BYTES, WAIT);
        this.thread = Thread.ofPlatform().name("connections").daemon().unstarted(this::run);
    }

    /**
     * Starts one for the network namespace of the calling thread.
     *
     * @param mark only such ones, in the bits of the mask
     * @param round is called on the same thread, also when nothing is heard: 50 times a second
     */
    public static ConnectionMonitor start(int mark, int mask, Listener listener, Runnable round)
            throws IOException {
        ConnectionMonitor monitor = new ConnectionMonitor(mark, mask, listener, round);
        monitor.thread.start();
        return monitor;
    }

    private void run() {
        try (socket) {
            while (!closed) {
                try {
                    socket.receive().forEach(this::hear);
                } catch (NativeCallException _) {
                    // Some are lost, and others will show the same.
                    Thread.sleep(RETRY);
                }
                round.run();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void hear(NetlinkMessage message) {
        if (message.type() != CHANGED && message.type() != FORGOTTEN) {
            return;
        }
        Map<Integer, byte[]> attributes = message.attributes(FIXED_BYTES);
        int own = number(attributes, MARK);
        boolean begins = (message.flags() & NetlinkMessage.CREATE) != 0;
        if ((own & mask) == mark && (!begins || attributes.containsKey(PROTOCOL))) {
            listener.heard(
                    own,
                    number(attributes, ID),
                    (number(attributes, STATUS) & ANSWERED) != 0,
                    message.type() == FORGOTTEN);
        }
    }

    private static int number(Map<Integer, byte[]> attributes, int type) {
        byte[] value = attributes.get(type);
        return value == null || value.length != Integer.BYTES ? 0 : ByteBuffer.wrap(value).getInt();
    }

    /** Returns when the listener is not called any more. */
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
