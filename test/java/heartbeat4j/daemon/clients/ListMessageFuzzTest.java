package heartbeat4j.daemon.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The receivers handle messages on the event loop, where an exception would end the daemon. */
class ListMessageFuzzTest {
  private static final long SEED = 1;
  private static final int TRIES = 20_000;

  private final Random random = new Random(SEED);

  @Test
  void damagedMessageIsRejectedOrHarmless() {
    ListCopies copies = new ListCopies();
    OwnLists lists = new OwnLists(_ -> true);
    int accepted = 0;
    for (int i = 0; i < TRIES; i++) {
      byte[] bytes = damage(Base64.getDecoder().decode(validMessage().encode()));
      String text = Base64.getEncoder().encodeToString(bytes);

      Optional<ListMessage> decoded = ListMessage.decode(text);

      if (decoded.isPresent()) {
        accepted++;
        assertEquals(text, decoded.get().encode());
        receive(decoded.get(), copies, lists);
      }
    }
    assertTrue(TRIES / 10 < accepted && accepted < TRIES * 9 / 10, accepted + " accepted");
  }

  @Test
  void arbitraryTextIsRejected() {
    for (int i = 0; i < TRIES; i++) {
      String text =
          random
              .ints(random.nextInt(40), 0, 0x180)
              .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
              .toString();

      assertEquals(Optional.empty(), ListMessage.decode(text), text);
    }
  }

  private ListMessage validMessage() {
    InetAddress address = InetAddress.ofLiteral(random.nextBoolean() ? "192.0.2.1" : "2001:db8::1");
    byte[] data = new byte[Pages.entryBytes(address) * random.nextInt(8)];
    random.nextBytes(data);
    ListMessage.Kind[] kinds = ListMessage.Kind.values();
    return new ListMessage(
        kinds[random.nextInt(kinds.length)], address, random.nextInt(10), 50, data);
  }

  /** Most changes hit the header, which has all the lengths. */
  private byte[] damage(byte[] bytes) {
    for (int changes = random.nextInt(3); changes > 0; changes--) {
      bytes[random.nextInt(Math.min(bytes.length, 24))] ^= (byte) (1 << random.nextInt(8));
    }
    return random.nextInt(3) == 0 ? Arrays.copyOf(bytes, random.nextInt(700)) : bytes;
  }

  private void receive(ListMessage message, ListCopies copies, OwnLists lists) {
    InetAddress address = message.address();
    if (message.kind() == ListMessage.Kind.REQUEST) {
      lists.beginUpdate(Set.of(address));
      lists.onRequest(message);
      assertEquals(Optional.empty(), lists.takeMessage());
      return;
    }
    copies.removeIf(it -> !it.equals(address));
    copies.update(message).ifPresent(it -> assertTrue(ListMessage.decode(it.encode()).isPresent()));
    copies
        .pagesOf(address)
        .forEach(page ->
            Pages.forEachConnection(
                address, page, it -> assertEquals(address, it.local().getAddress())));
  }
}
