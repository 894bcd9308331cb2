package heartbeat4j.host.netlink;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import org.junit.jupiter.api.Test;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

class NetlinkMonitorTest {
    /** It tries again after a second. */
    private static final int SECONDS_MAX = 60;

    @Test
    void aMistakeInHandlingAChangeDoesNotEndIt() throws Exception {
        BlockingQueue<NetworkEvent> heard = new LinkedBlockingQueue<>();
        AtomicBoolean wrong = new AtomicBoolean(true);
        NetlinkMonitor monitor =
                NetlinkMonitor.start(
                        event -> {
                            heard.add(event);
                            if (wrong.getAndSet(false)) {
                                throw new IllegalStateException("a mistake");
                            }
                        });
        try (monitor) {
            assertNotNull(heard.poll(SECONDS_MAX, TimeUnit.SECONDS));

            NetworkEvent next = heard.poll(SECONDS_MAX, TimeUnit.SECONDS);

            assertEquals(
                    "cannot handle a network event:"
                            + " java.lang.IllegalStateException: a mistake",
                    assertInstanceOf(NetworkEvent.Resync.class, next).reason());
        }
    }
}
