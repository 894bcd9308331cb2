package heartbeat4j.daemon.clients;

import heartbeat4j.linux.netlink.TcpConnection;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * The owner's list of one address's connections. A connection stays on its page, so that an update
 * changes few pages. An update reports each open connection, and then calls {@link #finishUpdate}.
 */
final class ConnectionList {
  /** The pages whose checksums fit one summary. */
  static final int SUMMARY_PAGES = Pages.BYTES_MAX / Integer.BYTES;

  private final InetAddress address;
  private final int entryBytes;
  private final List<byte[]> pages = new ArrayList<>();

  /** The sorted hash values of the entries, as of the last update. */
  private long[] hashes = {};

  // The state of the current update.
  private final BitSet confirmedHashes = new BitSet();
  private final BitSet changedPages = new BitSet();
  private int firstPageWithRoom;

  ConnectionList(InetAddress address) {
    this.address = address;
    this.entryBytes = Pages.entryBytes(address);
  }

  /** The number of connections, as of the last update. */
  int size() {
    return hashes.length;
  }

  int pageCount() {
    return pages.size();
  }

  /** Notes that the connection is still open; returns false if it is not listed. */
  boolean confirm(TcpConnection connection) {
    int position = Arrays.binarySearch(hashes, hash(Pages.toEntry(connection), 0));
    if (position >= 0) {
      confirmedHashes.set(position);
    }
    return position >= 0;
  }

  void add(TcpConnection connection) {
    while (firstPageWithRoom < pages.size()
        && pages.get(firstPageWithRoom).length + entryBytes > Pages.BYTES_MAX) {
      firstPageWithRoom++;
    }
    if (firstPageWithRoom == pages.size()) {
      pages.add(Pages.EMPTY);
    }
    byte[] page = pages.get(firstPageWithRoom);
    ByteBuffer longer = ByteBuffer.allocate(page.length + entryBytes);
    pages.set(firstPageWithRoom, longer.put(page).put(Pages.toEntry(connection)).array());
    changedPages.set(firstPageWithRoom);
  }

  /**
   * Ends the update, and returns the pages that it has changed.
   *
   * @param complete all open connections were reported, so that the others are removed
   */
  BitSet finishUpdate(boolean complete) {
    if (complete && confirmedHashes.cardinality() < hashes.length) {
      removeUnconfirmed();
    }
    BitSet changed = (BitSet) changedPages.clone();
    if (!changed.isEmpty()) {
      rebuildHashes();
    }
    confirmedHashes.clear();
    changedPages.clear();
    firstPageWithRoom = 0;
    return changed;
  }

  private void removeUnconfirmed() {
    ByteBuffer kept = ByteBuffer.allocate(Pages.BYTES_MAX);
    for (int index = 0; index < pages.size(); index++) {
      byte[] page = pages.get(index);
      kept.clear();
      for (int at = 0; at < page.length; at += entryBytes) {
        // An entry without a position has been added by this update.
        int position = Arrays.binarySearch(hashes, hash(page, at));
        if (position < 0 || confirmedHashes.get(position)) {
          kept.put(page, at, entryBytes);
        }
      }
      if (kept.position() < page.length) {
        pages.set(index, Arrays.copyOf(kept.array(), kept.position()));
        changedPages.set(index);
      }
    }
    while (!pages.isEmpty() && pages.getLast().length == 0) {
      pages.removeLast();
    }
  }

  private void rebuildHashes() {
    hashes = new long[pages.stream().mapToInt(page -> page.length / entryBytes).sum()];
    int next = 0;
    for (byte[] page : pages) {
      for (int at = 0; at < page.length; at += entryBytes) {
        hashes[next++] = hash(page, at);
      }
    }
    Arrays.sort(hashes);
  }

  /** FNV-1a. With 64 bits, a collision is negligible; it would leave one connection unlisted. */
  private long hash(byte[] page, int at) {
    long hash = 0xcbf29ce484222325L;
    for (int i = at; i < at + entryBytes; i++) {
      hash = (hash ^ (page[i] & 0xff)) * 0x100000001b3L;
    }
    return hash;
  }

  /** Empty if the list no longer has that page. */
  Optional<ListMessage> page(int index) {
    return index < pages.size()
        ? Optional.of(toMessage(ListMessage.Kind.PAGE, index, pages.get(index)))
        : Optional.empty();
  }

  /** The summary of up to {@link #SUMMARY_PAGES} pages. */
  ListMessage summary(int firstIndex) {
    int from = Math.min(firstIndex, pages.size());
    List<byte[]> part = pages.subList(from, Math.min(from + SUMMARY_PAGES, pages.size()));
    ByteBuffer checksums = ByteBuffer.allocate(part.size() * Integer.BYTES);
    part.forEach(page -> checksums.putInt(Pages.checksum(page)));
    return toMessage(ListMessage.Kind.SUMMARY, from, checksums.array());
  }

  private ListMessage toMessage(ListMessage.Kind kind, int index, byte[] data) {
    return new ListMessage(kind, address, index, pages.size(), data);
  }
}
