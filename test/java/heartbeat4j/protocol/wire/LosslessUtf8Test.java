package heartbeat4j.protocol.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.Random;
import org.junit.jupiter.api.Test;

class LosslessUtf8Test {
  /** Re-encoding must reproduce the received bytes, or the signature would no longer match. */
  @Test
  void arbitraryBytesSurviveDecodingAndEncoding() {
    Random random = new Random(5);
    for (int i = 0; i < 100_000; i++) {
      byte[] bytes = Samples.noise(random, i % 5);
      String text = LosslessUtf8.decode(bytes, 0, bytes.length);
      assertArrayEquals(bytes, LosslessUtf8.encode(text), text);
    }
  }

  @Test
  void validUnicodeTextSurvivesEncodingAndDecoding() {
    byte[] bytes = LosslessUtf8.encode("Zürich \uD83D\uDE00");

    assertEquals(12, bytes.length);
    assertEquals("Zürich \uD83D\uDE00", LosslessUtf8.decode(bytes, 0, bytes.length));
  }

  @Test
  void unpairedSurrogatesThatEncodeNoByteAreNotEncodable() {
    for (String text : new String[] {"\uD800", "a\uDC7F", "\uDD00", "\uD800x"}) {
      assertFalse(LosslessUtf8.isEncodable(text));
    }
  }
}
