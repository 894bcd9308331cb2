package heartbeat4j.linux.address;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lists the UDP sockets of this network namespace. */
public final class UdpSockets {
  private UdpSockets() {}

  /** The local addresses of the sockets with this port. */
  public static Set<InetAddress> addressesBoundTo(int port) {
    Pattern socket = Pattern.compile("\\s*\\d+: (\\p{XDigit}+):%04X .*".formatted(port));
    Set<InetAddress> addresses = new HashSet<>();
    for (String table : List.of("/proc/net/udp", "/proc/net/udp6")) {
      try (Stream<String> lines = Files.lines(Path.of(table))) {
        for (Matcher match : lines.map(socket::matcher).filter(Matcher::matches).toList()) {
          addresses.add(InetAddress.getByAddress(decode(match.group(1))));
        }
      } catch (IOException | UncheckedIOException _) {
        // A host without IPv6 lacks that table.
      }
    }
    return addresses;
  }

  /** The kernel prints each 32 bits as a number in the host's byte order. */
  private static byte[] decode(String hex) {
    ByteBuffer printed = ByteBuffer.wrap(HexFormat.of().parseHex(hex));
    ByteBuffer address = ByteBuffer.allocate(printed.capacity()).order(ByteOrder.nativeOrder());
    address.asIntBuffer().put(printed.asIntBuffer());
    return address.array();
  }
}
