package heartbeat4j.linux.netlink;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import heartbeat4j.StoredData;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The backup of a route that each release has left in the kernel, as "ip route save" prints it. */
class StoredRoutesTest {
  private static final int MAGIC_BYTES = 4;

  @ParameterizedTest
  @ValueSource(ints = {4, 5, 6, 7})
  void backupKeepsTheOriginalRoute(int format, @TempDir Path directory) throws IOException {
    assumeTrue(ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN, "another byte order");
    byte[] saved =
        Files.readAllBytes(StoredData.copy(format, "routes", directory).resolve("table-default"));

    List<NetlinkMessage> messages =
        NetlinkMessage.splitDatagram(Arrays.copyOfRange(saved, MAGIC_BYTES, saved.length));

    StaticRoute route = StaticRoute.decode(messages.getFirst()).orElseThrow();
    assertTrue(route.isBackup());
    assertEquals(0, route.key().prefix());
    assertEquals(0, route.key().metric());
    assertEquals(Optional.of(InetAddress.ofLiteral("198.51.100.254")), route.gateway());
    assertEquals(Optional.of(InetAddress.ofLiteral("198.51.100.5")), route.preferredSource());
  }
}
