package heartbeat4j.balancer.model;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

/** Decodes a value from ldirectord.cf, in which each character stands for one byte of the file. */
public final class FileText {
  private FileText() {}

  /** As UTF-8 if it is valid in that encoding, otherwise as Latin-1. */
  public static String decode(String bytes) {
    String text = new String(bytes.getBytes(ISO_8859_1), UTF_8);
    return new String(text.getBytes(UTF_8), ISO_8859_1).equals(bytes) ? text : bytes;
  }
}
