package heartbeat4j.daemon.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.netlink.AddressMessage;
import heartbeat4j.linux.netlink.TcpConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An owner's lists and a standby's copies of them, connected by a link that the test controls. */
class ConnectionListsTest {
  private static final InetAddress V4 = InetAddress.ofLiteral("198.51.100.100");
  private static final InetAddress V6 = InetAddress.ofLiteral("2001:db8::100");

  private final OwnLists owner = new OwnLists(_ -> true);
  private ListCopies standby = new ListCopies();

  @Test
  void standbyHasTheConnectionsOfEachOwnedAddressAfterOneUpdate() {
    List<TcpConnection> open = connections(V4, 0, 1000);
    open.addAll(connections(V6, 0, 1000));
    open.addAll(connections(InetAddress.ofLiteral("198.51.100.5"), 0, 10));

    deliver(update(open));

    assertCopy(V4, connections(V4, 0, 1000));
    assertCopy(V6, connections(V6, 0, 1000));
    assertCopy(InetAddress.ofLiteral("198.51.100.5"), List.of());
  }

  @Test
  void anEmptyListIsAnnouncedOnlyIfItReplacesACopy() {
    OwnLists lists = new OwnLists(V6::equals);

    lists.beginUpdate(Set.of(V4, V6));
    lists.finishUpdate(Set.of());

    assertEquals(V6, lists.takeMessage().orElseThrow().address());
    assertEquals(Optional.empty(), lists.takeMessage());
  }

  @Test
  void oneClosedAndOneNewConnectionChangeTwoPages() {
    deliver(update(connections(V4, 0, 20_000)));
    assertEquals(0, pageCount(update(connections(V4, 0, 20_000))));

    List<ListMessage> messages = update(connections(V4, 1, 20_001));
    deliver(messages);

    assertEquals(2, pageCount(messages));
    assertCopy(V4, connections(V4, 1, 20_001));
  }

  @Test
  void standbyThatHasJustStartedCatchesUpWithTheNextSummary() {
    deliver(update(connections(V6, 0, 20_000)));
    standby = new ListCopies();

    deliver(update(connections(V6, 0, 20_000)));

    assertCopy(V6, connections(V6, 0, 20_000));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void copyRecoversFromLostRepeatedAndLateMessages(long seed) {
    Random random = new Random(seed);
    List<TcpConnection> open = new ArrayList<>();
    List<ListMessage> earlier = new ArrayList<>();
    for (int round = 0; round < 30; round++) {
      int closedPercent = random.nextInt(100);
      open.removeIf(_ -> random.nextInt(100) < closedPercent);
      open.addAll(connections(V4, round * 1000, round * 1000 + random.nextInt(1000)));
      Collections.shuffle(open, random);
      earlier.addAll(update(open));
      Collections.shuffle(earlier, random);
      deliver(earlier.subList(0, earlier.size() / 3));
    }

    deliver(update(open));

    assertCopy(V4, open);
  }

  @Test
  void floodLeavesTheOldestConnectionsListed() {
    List<TcpConnection> oldest = connections(V6, 0, 60_000);
    deliver(update(oldest));
    List<TcpConnection> flood = connections(V6, 0, 100_000).reversed();

    deliver(update(flood));

    assertEquals(100_000 - Pages.CONNECTIONS_MAX, owner.unlistedCount());
    assertEquals(Pages.CONNECTIONS_MAX, copyOf(V6).size());
    assertTrue(new HashSet<>(copyOf(V6)).containsAll(oldest));
  }

  @Test
  void listKeepsItsConnectionsDuringAReleaseOrAfterAFailedRead() {
    deliver(update(connections(V4, 0, 100)));

    owner.beginUpdate(Set.of(V4));
    owner.finishUpdate(Set.of(V4));
    deliver(takeMessages());

    assertCopy(V4, connections(V4, 0, 100));
  }

  @Test
  void copyOutlastsTheReleaseOfItsAddress() {
    deliver(update(connections(V4, 0, 100)));

    owner.beginUpdate(Set.of());
    owner.finishUpdate(Set.of());
    deliver(takeMessages());

    assertCopy(V4, connections(V4, 0, 100));
  }

  @Test
  void ownerWithoutConnectionsEmptiesTheCopyAndFallsSilent() {
    deliver(update(connections(V4, 0, 100)));

    IntStream.range(0, 10).forEach(_ -> deliver(update(List.of())));

    assertCopy(V4, List.of());
    assertEquals(List.of(), update(List.of()));
  }

  @Test
  void copiesAreBoundedWhateverTheOwnersSend() {
    int pages = 0;
    for (int i = 0; i < 20; i++) {
      InetAddress address = InetAddress.ofLiteral("2001:db8::" + i);
      int count = Pages.countMax(address);
      standby.update(
          new ListMessage(ListMessage.Kind.PAGE, address, count - 1, count, Pages.EMPTY));
      pages += standby.pagesOf(address).size();
    }

    assertEquals(ListCopies.PAGES_MAX, pages);
  }

  private static List<TcpConnection> connections(InetAddress server, int from, int to) {
    List<TcpConnection> all = new ArrayList<>();
    for (int i = from; i < to; i++) {
      byte[] client = server.getAddress();
      client[client.length - 1] = (byte) (i / 1000);
      all.add(
          new TcpConnection(
              new InetSocketAddress(server, 443),
              new InetSocketAddress(AddressMessage.toInetAddress(client), 60_000 + i % 1000)));
    }
    return all;
  }

  private List<ListMessage> update(List<TcpConnection> open) {
    owner.beginUpdate(Set.of(V4, V6));
    open.forEach(owner::onOpen);
    owner.finishUpdate(Set.of());
    return takeMessages();
  }

  private List<ListMessage> takeMessages() {
    List<ListMessage> all = new ArrayList<>();
    for (var next = owner.takeMessage(); next.isPresent(); next = owner.takeMessage()) {
      all.add(next.get());
    }
    return all;
  }

  /** Passes the messages to the standby, and then the pages that it requests. */
  private void deliver(List<ListMessage> messages) {
    for (ListMessage message : messages) {
      Optional<ListMessage> request = standby.update(transmit(message));
      request.map(ConnectionListsTest::transmit).ifPresent(owner::onRequest);
    }
    takeMessages().forEach(page -> standby.update(transmit(page)));
  }

  private static ListMessage transmit(ListMessage message) {
    return ListMessage.decode(message.encode()).orElseThrow();
  }

  private static long pageCount(List<ListMessage> messages) {
    return messages.stream().filter(it -> it.kind() == ListMessage.Kind.PAGE).count();
  }

  private List<TcpConnection> copyOf(InetAddress address) {
    List<TcpConnection> all = new ArrayList<>();
    standby.pagesOf(address).forEach(page -> Pages.forEachConnection(address, page, all::add));
    return all;
  }

  private void assertCopy(InetAddress address, List<TcpConnection> expected) {
    assertEquals(expected.size(), copyOf(address).size());
    assertEquals(new HashSet<>(expected), new HashSet<>(copyOf(address)));
  }
}
