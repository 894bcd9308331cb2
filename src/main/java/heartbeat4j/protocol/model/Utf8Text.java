package heartbeat4j.protocol.model;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Optional;

/** Decodes configuration text, in which each character stands for one byte of the file. */
public final class Utf8Text {
  private Utf8Text() {}

  /** Empty if the bytes are not UTF-8, or if the text has been decoded already. */
  public static Optional<String> tryDecode(String bytes) {
    String text = new String(bytes.getBytes(ISO_8859_1), UTF_8);
    boolean lossless = new String(text.getBytes(UTF_8), ISO_8859_1).equals(bytes);
    return lossless ? Optional.of(text) : Optional.empty();
  }

  /** Leaves text that is not UTF-8 as it is. */
  public static String decode(String bytes) {
    return tryDecode(bytes).orElse(bytes);
  }
}
