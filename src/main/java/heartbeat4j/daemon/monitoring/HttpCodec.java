package heartbeat4j.daemon.monitoring;

import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpHeaders;
import org.apache.hc.core5.http.HttpStatus;
import org.apache.hc.core5.http.MessageConstraintException;
import org.apache.hc.core5.http.RequestHeaderFieldsTooLargeException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultHttpRequestParser;
import org.apache.hc.core5.http.impl.io.DefaultHttpResponseWriter;
import org.apache.hc.core5.http.impl.io.SessionInputBufferImpl;
import org.apache.hc.core5.http.impl.io.SessionOutputBufferImpl;
import org.apache.hc.core5.http.message.BasicClassicHttpResponse;

/** Reads one HTTP/1 request and writes one response with httpcore; request bodies are ignored. */
final class HttpCodec {
  /** The request line and all headers; a larger request gets status 431. */
  static final int REQUEST_BYTES_MAX = 8192;

  /** Further headers also cause status 431. */
  static final int HEADERS_MAX = 64;

  private static final List<String> METHODS = List.of("GET", "HEAD", "OPTIONS");
  private static final int BUFFER_BYTES = 1024;
  private static final Http1Config LIMITS =
      Http1Config.custom().setMaxHeaderCount(HEADERS_MAX + 1).build();

  /** The result of reading a request. */
  sealed interface Request {
    /**
     * A request that an endpoint answers.
     *
     * @param path decoded, without the query
     * @param head the response has no body
     * @param gzip the client accepts a compressed body
     */
    record Valid(String path, boolean head, boolean gzip) implements Request {}

    record Refused(Response response) implements Request {}
  }

  private HttpCodec() {}

  static Request read(InputStream in) throws IOException {
    try {
      ClassicHttpRequest request =
          new DefaultHttpRequestParser(LIMITS)
              .parse(new SessionInputBufferImpl(BUFFER_BYTES), new Limited(in));
      if (request == null) {
        throw new EOFException();
      }
      if (!METHODS.contains(request.getMethod())) {
        return refused(HttpStatus.SC_METHOD_NOT_ALLOWED, "this listener is read-only");
      }
      String path = request.getPath() == null ? null : new URI(request.getPath()).getPath();
      return new Request.Valid(
          path == null ? "" : path, request.getMethod().equals("HEAD"), acceptsGzip(request));
    } catch (MessageConstraintException | RequestHeaderFieldsTooLargeException _) {
      return tooLarge();
    } catch (HttpException | URISyntaxException | IllegalArgumentException _) {
      return malformed();
    }
  }

  private static boolean acceptsGzip(ClassicHttpRequest request) {
    return Stream.of(request.getHeaders(HttpHeaders.ACCEPT_ENCODING))
        .map(Header::getValue)
        .flatMap(value -> Stream.of(value.toLowerCase(Locale.ROOT).split(",", -1)))
        .anyMatch(coding -> coding.strip().equals("gzip"));
  }

  private static Request tooLarge() {
    return refused(HttpStatus.SC_REQUEST_HEADER_FIELDS_TOO_LARGE, "the request is too large");
  }

  private static Request malformed() {
    return refused(HttpStatus.SC_BAD_REQUEST, "the request is malformed");
  }

  private static Request refused(int status, String reason) {
    return new Request.Refused(Response.text(status, reason));
  }

  static void write(OutputStream out, Response response, boolean head, boolean acceptsGzip)
      throws IOException {
    boolean gzip = acceptsGzip && response.isCompressed();
    ClassicHttpResponse header = new BasicClassicHttpResponse(response.status());
    header.addHeader(HttpHeaders.CONTENT_TYPE, response.contentType());
    header.addHeader(HttpHeaders.CONTENT_LENGTH, response.length(gzip));
    if (gzip) {
      header.addHeader(HttpHeaders.CONTENT_ENCODING, "gzip");
    }
    header.addHeader(HttpHeaders.ALLOW, String.join(", ", METHODS));
    header.addHeader(HttpHeaders.CACHE_CONTROL, "no-store");
    header.addHeader("X-Content-Type-Options", "nosniff");
    if (response.contentType().equals(StatusPage.CONTENT_TYPE)) {
      header.addHeader("Content-Security-Policy", PageAssets.POLICY);
    }
    header.addHeader(HttpHeaders.CONNECTION, "close");
    SessionOutputBufferImpl buffer = new SessionOutputBufferImpl(BUFFER_BYTES);
    try {
      new DefaultHttpResponseWriter().write(header, buffer, out);
    } catch (HttpException e) {
      throw new IOException(e);
    }
    buffer.flush(out);
    if (!head) {
      try (InputStream body = response.body(gzip)) {
        body.transferTo(out);
      }
    }
  }

  /** Fails when the parser asks for more than {@link #REQUEST_BYTES_MAX} bytes. */
  private static final class Limited extends FilterInputStream {
    private int remaining = REQUEST_BYTES_MAX;

    Limited(InputStream in) {
      super(in);
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
      if (remaining == 0) {
        throw new MessageConstraintException("the request is too large");
      }
      int count = in.read(buffer, offset, Math.min(length, remaining));
      remaining -= Math.max(count, 0);
      return count;
    }
  }
}
