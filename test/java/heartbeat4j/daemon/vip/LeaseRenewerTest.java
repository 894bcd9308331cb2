package heartbeat4j.daemon.vip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import heartbeat4j.linux.BootClock;
import heartbeat4j.linux.address.AddressResource;
import heartbeat4j.linux.netlink.Lifetime;
import heartbeat4j.linux.netlink.Netlink;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.resource.Resource;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LeaseRenewerTest {
  /** A generous timeout; a reply normally takes microseconds. */
  private static final int SECONDS_MAX = 60;

  private static final AddressResource ADDRESS =
      AddressResource.of(Resource.parse("192.0.2.77")).orElseThrow();

  private final BlockingQueue<LeaseRenewer.Result> results = new LinkedBlockingQueue<>();
  private final AtomicInteger opened = new AtomicInteger();
  private final LeaseRenewer renewer = new LeaseRenewer(results::add, this::open, () -> {});

  /** Fails first with an I/O error, then with a runtime exception, and succeeds afterwards. */
  private Netlink open() throws IOException {
    switch (opened.incrementAndGet()) {
      case 1 -> throw new IOException("no room for a socket");
      case 2 -> throw new IllegalStateException("a mistake of ours");
      default -> {}
    }
    return Netlink.open();
  }

  @AfterEach
  void tearDown() {
    renewer.close();
  }

  private LeaseRenewer.Result refresh() throws InterruptedException {
    return refresh(BootClock.now(), Set.of());
  }

  private LeaseRenewer.Result refresh(Moment heartbeat, Set<AddressResource> present)
      throws InterruptedException {
    renewer.submit(
        new LeaseRenewer.Request.Refresh(
            heartbeat, Lifetime.ofSeconds(5), List.of(ADDRESS), present));
    LeaseRenewer.Result result = results.poll(SECONDS_MAX, TimeUnit.SECONDS);
    assertNotNull(result, "the keeper has ended");
    return result;
  }

  @Test
  void failureIsReportedAndTheNextRequestIsProcessed() throws Exception {
    assertEquals(Map.of(ADDRESS, "no room for a socket"), refresh().refused());
    assertEquals(Map.of(ADDRESS, "a mistake of ours"), refresh().refused());

    LeaseRenewer.Result third = refresh();

    assertEquals(Map.of(), third.refused());
    assertEquals(List.of(), third.errors());
  }

  @Test
  void addressRemovedBeforeItsFirstRenewalIsReportedMissing() throws Exception {
    refresh();
    refresh();

    // Its script may still be about to add it.
    assertEquals(Set.of(), refresh().missing());
    assertEquals(Set.of(ADDRESS), refresh(BootClock.now(), Set.of(ADDRESS)).missing());
  }

  @Test
  void failedRequestCompletesItsFuture() throws Exception {
    CompletableFuture<LeaseRenewer.Result> done = new CompletableFuture<>();

    renewer.submit(new LeaseRenewer.Request.Extend(BootClock.now(), List.of(ADDRESS), done));

    assertEquals(
        List.of("cannot renew the leases of virtual IPs: no room for a socket"),
        done.get(SECONDS_MAX, TimeUnit.SECONDS).errors());
  }

  @Test
  void queuedDropsSurviveLaterRequests() throws Exception {
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    // Without a socket, each executed request reports its addresses as refused.
    LeaseRenewer stalled =
        new LeaseRenewer(
            results::add,
            () -> {
              throw new IOException("no socket");
            },
            resumed::join);
    List<AddressResource> dropped =
        IntStream.rangeClosed(1, 6)
            .mapToObj(i -> AddressResource.of(Resource.parse("192.0.2." + i)).orElseThrow())
            .toList();
    CompletableFuture<LeaseRenewer.Result> done = new CompletableFuture<>();

    try {
      stalled.submit(
          new LeaseRenewer.Request.Refresh(
              BootClock.now(), Lifetime.ofSeconds(5), List.of(ADDRESS), Set.of()));
      dropped.forEach(it -> stalled.submit(new LeaseRenewer.Request.Drop(List.of(it))));
      stalled.submit(new LeaseRenewer.Request.Extend(BootClock.now(), List.of(ADDRESS), done));
      resumed.complete(null);
      done.get(SECONDS_MAX, TimeUnit.SECONDS);
    } finally {
      stalled.close();
    }

    assertEquals(dropped, results.stream().flatMap(it -> it.refused().keySet().stream()).toList());
  }
}
