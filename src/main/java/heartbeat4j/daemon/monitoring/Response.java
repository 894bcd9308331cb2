package heartbeat4j.daemon.monitoring;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * An immutable HTTP response. A large body is stored compressed, because each slow client keeps one
 * in the heap.
 */
final class Response {
  private static final int BUFFER_BYTES = 8192;

  private final int status;
  private final String contentType;
  private final byte[] stored;
  private final boolean compressed;
  private final long plainLength;

  /** Produces a body. */
  interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  private Response(
      int status, String contentType, byte[] stored, boolean compressed, long plainLength) {
    this.status = status;
    this.contentType = contentType;
    this.stored = stored;
    this.compressed = compressed;
    this.plainLength = plainLength;
  }

  static Response text(int status, String line) {
    byte[] bytes = (line + "\n").getBytes(StandardCharsets.UTF_8);
    return new Response(status, "text/plain; charset=utf-8", bytes, false, bytes.length);
  }

  static Response gzipped(int status, String contentType, Content content) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    long length;
    try (FastGzip gzip = new FastGzip(bytes)) {
      content.writeTo(gzip);
      gzip.finish();
      length = gzip.plainLength();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new Response(status, contentType, bytes.toByteArray(), true, length);
  }

  int status() {
    return status;
  }

  String contentType() {
    return contentType;
  }

  boolean isCompressed() {
    return compressed;
  }

  long length(boolean gzip) {
    return gzip ? stored.length : plainLength;
  }

  /** The body; {@code gzip} may be true only if it is {@link #isCompressed}. */
  InputStream body(boolean gzip) throws IOException {
    InputStream bytes = new ByteArrayInputStream(stored);
    return compressed && !gzip ? new GZIPInputStream(bytes, BUFFER_BYTES) : bytes;
  }

  private static final class FastGzip extends GZIPOutputStream {
    FastGzip(OutputStream target) throws IOException {
      super(target, BUFFER_BYTES);
      def.setLevel(Deflater.BEST_SPEED);
    }

    long plainLength() {
      return def.getBytesRead();
    }
  }
}
