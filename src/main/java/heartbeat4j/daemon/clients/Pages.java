package heartbeat4j.daemon.clients;

import heartbeat4j.linux.netlink.AddressMessage;
import heartbeat4j.linux.netlink.TcpConnection;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * The format of a page, which lists some connections of one address. Lists stay in this form in
 * memory too, because an object for each connection would lengthen the garbage collector's pauses.
 *
 * <pre>
 * for each connection:  LOCAL-PORT (2 bytes)  REMOTE-PORT (2)  REMOTE-ADDRESS (4 or 16)
 * </pre>
 */
final class Pages {
  /** Over all addresses of a node. Further connections are not listed, and the status says so. */
  static final int CONNECTIONS_MAX = 65_536;

  /** With its header and signature, a page fits an unfragmented datagram. */
  static final int BYTES_MAX = 560;

  static final byte[] EMPTY = {};

  private Pages() {}

  static int entryBytes(InetAddress address) {
    return 2 * Character.BYTES + (address instanceof Inet4Address ? 4 : 16);
  }

  /** The length of the longest list of that address. */
  static int countMax(InetAddress address) {
    return Math.ceilDiv(CONNECTIONS_MAX, BYTES_MAX / entryBytes(address));
  }

  static byte[] toEntry(TcpConnection connection) {
    return ByteBuffer.allocate(entryBytes(connection.local().getAddress()))
        .putChar((char) connection.local().getPort())
        .putChar((char) connection.remote().getPort())
        .put(connection.remote().getAddress().getAddress())
        .array();
  }

  static void forEachConnection(
      InetAddress address, byte[] page, Consumer<TcpConnection> consumer) {
    ByteBuffer entries = ByteBuffer.wrap(page);
    byte[] remote = address.getAddress();
    while (entries.hasRemaining()) {
      InetSocketAddress local = new InetSocketAddress(address, entries.getChar());
      int port = entries.getChar();
      entries.get(remote);
      consumer.accept(
          new TcpConnection(
              local, new InetSocketAddress(AddressMessage.toInetAddress(remote), port)));
    }
  }

  static int checksum(byte[] page) {
    CRC32C checksum = new CRC32C();
    checksum.update(page);
    return (int) checksum.getValue();
  }
}
