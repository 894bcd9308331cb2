package heartbeat4j.daemon.clients;

import heartbeat4j.linux.netlink.TcpConnection;
import java.net.InetAddress;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The lists of this node's addresses, and the messages about them that are due. An update calls
 * {@link #beginUpdate}, reports each open connection, and calls {@link #finishUpdate}.
 */
final class OwnLists {
  /** The updates for which an empty list is still summarised. An idle node then sends nothing. */
  private static final int EMPTY_SUMMARIES = 5;

  private record Due(InetAddress address, ListMessage.Kind kind, int index) {}

  private final Map<InetAddress, ConnectionList> lists = new HashMap<>();
  private final Map<InetAddress, Integer> emptyUpdates = new HashMap<>();

  /** Bounded by the number of pages. */
  private final SequencedSet<Due> due = new LinkedHashSet<>();

  private final Predicate<InetAddress> hasCopy;
  private int room;
  private int unlisted;

  /**
   * Creates the lists.
   *
   * @param hasCopy whether the previous owner has listed connections. Otherwise an empty list is
   *     not announced, because hundreds of idle addresses would flood the peers as they start.
   */
  OwnLists(Predicate<InetAddress> hasCopy) {
    this.hasCopy = hasCopy;
  }

  /** Forgets the lists of all other addresses, of which the peers keep their copies. */
  void beginUpdate(Set<InetAddress> addresses) {
    lists.keySet().retainAll(addresses);
    emptyUpdates.keySet().retainAll(addresses);
    for (InetAddress address : addresses) {
      lists.computeIfAbsent(address, ConnectionList::new);
      emptyUpdates.computeIfAbsent(address, it -> hasCopy.test(it) ? 0 : EMPTY_SUMMARIES);
    }
    room = Pages.CONNECTIONS_MAX - lists.values().stream().mapToInt(ConnectionList::size).sum();
    unlisted = 0;
  }

  /** A new connection never displaces a listed one, so a flood leaves the older clients listed. */
  void onOpen(TcpConnection connection) {
    ConnectionList list = lists.get(connection.local().getAddress());
    if (list == null || list.confirm(connection)) {
      return;
    }
    if (room > 0) {
      room--;
      list.add(connection);
    } else {
      unlisted++;
    }
  }

  /**
   * Removes the connections that were not reported, and queues the messages.
   *
   * @param onlyGrowing the addresses whose lists keep those connections
   */
  void finishUpdate(Set<InetAddress> onlyGrowing) {
    lists.forEach((address, list) -> {
      queuePages(address, 0, list.finishUpdate(!onlyGrowing.contains(address)));
      emptyUpdates.put(address, list.size() > 0 ? 0 : emptyUpdates.get(address) + 1);
      if (emptyUpdates.get(address) <= EMPTY_SUMMARIES) {
        for (int i = 0; i == 0 || i < list.pageCount(); i += ConnectionList.SUMMARY_PAGES) {
          due.add(new Due(address, ListMessage.Kind.SUMMARY, i));
        }
      }
    });
  }

  /** The open connections for which the last update had no room. */
  int unlistedCount() {
    return unlisted;
  }

  void onRequest(ListMessage request) {
    if (lists.containsKey(request.address())) {
      queuePages(request.address(), request.index(), BitSet.valueOf(request.data()));
    }
  }

  private void queuePages(InetAddress address, int offset, BitSet pages) {
    pages.stream()
        .map(index -> offset + index)
        .filter(index -> index < lists.get(address).pageCount())
        .forEach(index -> due.add(new Due(address, ListMessage.Kind.PAGE, index)));
  }

  /** Removes the message that has been due the longest, with its present content. */
  Optional<ListMessage> takeMessage() {
    Optional<ListMessage> message = Optional.empty();
    while (message.isEmpty() && !due.isEmpty()) {
      Due next = due.removeFirst();
      message =
          Optional.ofNullable(lists.get(next.address()))
              .flatMap(list ->
                  next.kind() == ListMessage.Kind.PAGE
                      ? list.page(next.index())
                      : Optional.of(list.summary(next.index())));
    }
    return message;
  }
}
