package heartbeat4j.balancer.probe;

import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;
import org.bouncycastle.crypto.digests.MD5Digest;

/** Computes the MD5 digest of a page while it is read, without keeping the page. */
final class PageDigest extends InputStream {
  private static final int BUFFER_BYTES = 8 << 10;

  private final InputStream page;
  private final MD5Digest digest = new MD5Digest();
  private long totalBytes;

  PageDigest(InputStream page) {
    this.page = page;
  }

  /** Reads the rest of the page, and returns the digest in hexadecimal. */
  String readToEnd(CheckBudget budget) throws IOException {
    byte[] buffer = new byte[BUFFER_BYTES];
    while (read(buffer) >= 0) {
      budget.resetParsedBytes();
      if (totalBytes > ReceiveSearch.RESPONSE_BYTES_MAX) {
        throw new IOException(
            "the page is longer than %d MiB, the limit for a digest"
                .formatted(ReceiveSearch.RESPONSE_BYTES_MAX >> 20));
      }
    }
    return HexFormat.of().formatHex(buffer, 0, digest.doFinal(buffer, 0));
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    int count = page.read(bytes, offset, length);
    if (count > 0) {
      digest.update(bytes, offset, count);
      totalBytes += count;
    }
    return count;
  }
}
