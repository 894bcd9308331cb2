package heartbeat4j.vip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import heartbeat4j.core.Moment;
import heartbeat4j.core.resource.Resource;
import heartbeat4j.host.BootClock;
import heartbeat4j.host.address.AddressResource;
import heartbeat4j.host.netlink.Lifetime;
import heartbeat4j.host.netlink.Netlink;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

class LeaseRenewerTest {
    /** An answer takes microseconds. */
    private static final int SECONDS_MAX = 60;

    private static final AddressResource ADDRESS =
            AddressResource.of(Resource.parse("192.0.2.77")).orElseThrow();

    private final BlockingQueue<LeaseRenewer.Result> heard = new LinkedBlockingQueue<>();
    private final AtomicInteger opened = new AtomicInteger();
    private final LeaseRenewer keeper = new LeaseRenewer(heard::add, this::open, () -> {});

    /** The first two times it goes wrong, in both ways that there are. */
    private Netlink open() throws IOException {
        switch (opened.incrementAndGet()) {
            case 1 -> throw new IOException("no room for a socket");
            case 2 -> throw new IllegalStateException("a mistake of ours");
            default -> {}
        }
        return Netlink.open();
    }

    @AfterEach
    void end() {
        keeper.close();
    }

    private LeaseRenewer.Result refresh() throws InterruptedException {
        return refresh(BootClock.now(), Set.of());
    }

    private LeaseRenewer.Result refresh(Moment heartbeat, Set<AddressResource> there)
            throws InterruptedException {
        keeper.request(
                new LeaseRenewer.Request.Refresh(
                        heartbeat, Lifetime.ofSeconds(5), List.of(ADDRESS), there));
        LeaseRenewer.Result kept = heard.poll(SECONDS_MAX, TimeUnit.SECONDS);
        assertNotNull(kept, "the keeper has ended");
        return kept;
    }

    @Test
    void whatWentWrongIsToldAndTheNextOrderIsCarriedOut() throws Exception {
        assertEquals(Map.of(ADDRESS, "no room for a socket"), refresh().refused());
        assertEquals(Map.of(ADDRESS, "a mistake of ours"), refresh().refused());

        LeaseRenewer.Result third = refresh();

        assertEquals(Map.of(), third.refused());
        assertEquals(List.of(), third.errors());
    }

    @Test
    void addressThatWentBeforeItsFirstRefreshIsMissed() throws Exception {
        refresh();
        refresh();

        // Its script may still be about to add it.
        assertEquals(Set.of(), refresh().missing());
        assertEquals(Set.of(ADDRESS), refresh(BootClock.now(), Set.of(ADDRESS)).missing());
    }

    @Test
    void whoeverWaitsForAnOrderThatFailsIsAnswered() throws Exception {
        CompletableFuture<LeaseRenewer.Result> done = new CompletableFuture<>();

        keeper.request(new LeaseRenewer.Request.Extend(BootClock.now(), List.of(ADDRESS), done));

        assertEquals(
                List.of("cannot renew the leases of virtual IPs: no room for a socket"),
                done.get(SECONDS_MAX, TimeUnit.SECONDS).errors());
    }
}
