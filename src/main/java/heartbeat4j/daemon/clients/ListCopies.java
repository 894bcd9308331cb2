package heartbeat4j.daemon.clients;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * This node's copies of the lists that the owners of addresses send. A copy stays when its owner
 * falls silent. The event loop updates them, and the {@link ClientPrompter} reads them.
 */
final class ListCopies {
  /** Over all addresses, about 4.5 MB. The pages of a list that would exceed it are ignored. */
  static final int PAGES_MAX = 8192;

  private final Map<InetAddress, List<byte[]>> lists = new HashMap<>();
  private int pageTotal;

  /**
   * Applies a page or summary, and returns the request for the pages that a summary shows wrong.
   */
  synchronized Optional<ListMessage> update(ListMessage message) {
    List<byte[]> pages = lists.computeIfAbsent(message.address(), _ -> new ArrayList<>());
    resize(pages, Math.min(message.pageCount(), PAGES_MAX - pageTotal + pages.size()));
    if (message.kind() == ListMessage.Kind.SUMMARY) {
      return requestDifferences(message, pages);
    }
    if (message.index() < pages.size()) {
      pages.set(message.index(), message.data());
    }
    return Optional.empty();
  }

  private void resize(List<byte[]> pages, int count) {
    pageTotal += count - pages.size();
    while (pages.size() > count) {
      pages.removeLast();
    }
    while (pages.size() < count) {
      pages.add(Pages.EMPTY);
    }
  }

  private static Optional<ListMessage> requestDifferences(ListMessage summary, List<byte[]> pages) {
    ByteBuffer checksums = ByteBuffer.wrap(summary.data());
    BitSet wanted = new BitSet();
    for (int index = summary.index(); checksums.hasRemaining() && index < pages.size(); index++) {
      wanted.set(index - summary.index(), checksums.getInt() != Pages.checksum(pages.get(index)));
    }
    return wanted.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new ListMessage(
                ListMessage.Kind.REQUEST,
                summary.address(),
                summary.index(),
                pages.size(),
                wanted.toByteArray()));
  }

  synchronized List<byte[]> pagesOf(InetAddress address) {
    return List.copyOf(lists.getOrDefault(address, List.of()));
  }

  synchronized void removeIf(Predicate<InetAddress> unwanted) {
    lists.keySet().removeIf(unwanted);
    pageTotal = lists.values().stream().mapToInt(List::size).sum();
  }
}
