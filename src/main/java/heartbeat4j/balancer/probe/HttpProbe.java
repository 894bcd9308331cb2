package heartbeat4j.balancer.probe;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.balancer.model.CheckFailure;
import heartbeat4j.balancer.model.CheckFailure.Cause;
import heartbeat4j.balancer.model.ServerCheck.Http;
import heartbeat4j.balancer.model.ServerCheck.Scheme;
import heartbeat4j.balancer.probe.ProbeRunner.ProbeOutcome;
import heartbeat4j.protocol.model.Utf8Text;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpHeaders;
import org.apache.hc.core5.http.NoHttpResponseException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultBHttpClientConnection;
import org.apache.hc.core5.http.impl.io.HttpRequestExecutor;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.apache.hc.core5.http.protocol.HttpCoreContext;

/** The HTTP and HTTPS health check: requests a page over a new connection each time. */
final class HttpProbe {
  /** More redirects are taken for a loop and fail the check. */
  private static final int REDIRECTS_MAX = 7;

  /** A response with a longer header line, or with more of them, fails the check. */
  private static final int LINE_BYTES_MAX = 64 << 10;

  private static final int HEADERS_MAX = 256;

  /** Small buffers: hundreds of checks run concurrently, and most responses are short. */
  private static final Http1Config HTTP_CONFIG =
      Http1Config.custom()
          .setBufferSize(2048)
          .setMaxLineLength(LINE_BYTES_MAX)
          .setMaxHeaderCount(HEADERS_MAX)
          .build();

  /** Scheme and authority, path, and query; each may be empty. */
  private static final Pattern URL = Pattern.compile("(?s)((?:\\w+:)?//[^/?]*|)([^?]*)(.*)");

  /** ldirectord accepts these in a request; a percent sign may already begin an escape. */
  private static final Pattern ILLEGAL_IN_URI =
      Pattern.compile("[^!-~]+|[\"<>\\\\^`{|}]|%(?!\\p{XDigit}{2})");

  static final ProbeOutcome NO_RESPONSE =
      ProbeOutcome.failure(Cause.CLOSED, "the server closed the connection without a response");

  private final Http httpCheck;
  private final ResolvedNames hosts;
  private final ProbeSockets sockets;
  private final URI initialUri;

  private HttpProbe(Http httpCheck, ResolvedNames hosts, ProbeSockets sockets) {
    this.hosts = hosts;
    this.httpCheck = httpCheck;
    this.sockets = sockets;
    String scheme = httpCheck.scheme() == Scheme.HTTPS ? "https" : "http";
    String origin = httpCheck.request().startsWith("/") ? scheme + "://" + httpCheck.server() : "";
    this.initialUri = toEscapedUri(origin + httpCheck.request());
  }

  static ProbeOutcome run(Http httpCheck, ResolvedNames hosts, ProbeSockets sockets)
      throws IOException, HttpException {
    try {
      return new HttpProbe(httpCheck, hosts, sockets).run();
    } catch (NoHttpResponseException _) {
      return NO_RESPONSE;
    }
  }

  private ProbeOutcome run() throws IOException, HttpException {
    URI uri = initialUri;
    for (int i = 0; i <= REDIRECTS_MAX; i++) {
      // Close the socket, not the response, which would wait for the rest of the body.
      try (Socket socket = connect(uri)) {
        ClassicHttpResponse response = sendRequest(socket, uri);
        int code = response.getCode();
        if (httpCheck.healthyCodes().contains(code)) {
          return httpCheck.digest().isPresent()
              ? matchDigestAndBody(code, body(response))
              : matchBody(code, body(response));
        }
        Optional<URI> next = redirectTarget(uri, response);
        if (next.isEmpty()) {
          return ProbeOutcome.failure(new CheckFailure(Cause.HTTP_STATUS, code), "HTTP " + code);
        }
        uri = next.get();
      }
    }
    return ProbeOutcome.failure("more than " + REDIRECTS_MAX + " redirects");
  }

  static URI toEscapedUri(String url) {
    Matcher parts = URL.matcher(url);
    check(parts.matches(), "%s is not a URL", url);
    String path = percentEncode(parts.group(2)).replace("[", "%5B").replace("]", "%5D");
    return URI.create(parts.group(1) + path + percentEncode(parts.group(3)));
  }

  /** In the file and in a header, each character stands for one byte. */
  private static String percentEncode(String text) {
    HexFormat percent = HexFormat.of().withPrefix("%").withUpperCase();
    return ILLEGAL_IN_URI
        .matcher(text)
        .replaceAll(
            match -> percent.formatHex(match.group().getBytes(StandardCharsets.ISO_8859_1)));
  }

  private boolean usesProxy(URI uri) {
    return httpCheck.scheme() == Scheme.PROXY && uri.getScheme().equals("http");
  }

  private Socket connect(URI uri) throws IOException {
    if (uri.getHost() == null && !usesProxy(uri)) {
      throw new IOException("no valid host name in the URL or redirect");
    }
    boolean tls = uri.getScheme().equals("https");
    ProbeSockets factory = tls ? sockets.withTls(httpCheck.trust()) : sockets;
    if (usesProxy(uri)) {
      return factory.open(httpCheck.server());
    }
    return factory.openAny(hosts.resolve(uri.getHost(), sockets), portOf(uri), httpCheck.timeout());
  }

  static int portOf(URI uri) {
    int defaultPort = uri.getScheme().equals("https") ? 443 : 80;
    return uri.getPort() < 0 ? defaultPort : uri.getPort();
  }

  private ClassicHttpResponse sendRequest(Socket socket, URI uri)
      throws IOException, HttpException {
    DefaultBHttpClientConnection connection = new DefaultBHttpClientConnection(HTTP_CONFIG);
    connection.bind(socket);
    String host = targetsCheckedServer(uri) ? httpCheck.host() : uri.getRawAuthority();
    BasicClassicHttpRequest request = newRequest(httpCheck.method(), uri, host);
    request.setAbsoluteRequestUri(usesProxy(uri));
    return execute(request, connection);
  }

  static BasicClassicHttpRequest newRequest(String method, URI uri, String host) {
    BasicClassicHttpRequest request = new BasicClassicHttpRequest(method, uri);
    request.setHeader(HttpHeaders.HOST, host);
    request.setHeader(HttpHeaders.CONNECTION, "close");
    request.setHeader(HttpHeaders.USER_AGENT, "heartbeat4j");
    if (uri.getRawUserInfo() != null) {
      request.setHeader(HttpHeaders.AUTHORIZATION, "Basic " + encodeLogin(uri.getRawUserInfo()));
    }
    return request;
  }

  /** RFC 7617 requires the colon also without a password. The bytes need not be UTF-8. */
  private static String encodeLogin(String userInfo) {
    String login = userInfo.contains(":") ? userInfo : userInfo + ":";
    String bytes = URLDecoder.decode(login.replace("+", "%2B"), StandardCharsets.ISO_8859_1);
    return Base64.getEncoder().encodeToString(bytes.getBytes(StandardCharsets.ISO_8859_1));
  }

  static ClassicHttpResponse execute(
      BasicClassicHttpRequest request, DefaultBHttpClientConnection connection)
      throws IOException, HttpException {
    return new HttpRequestExecutor().execute(request, connection, HttpCoreContext.create());
  }

  private boolean targetsCheckedServer(URI uri) {
    return httpCheck.scheme() != Scheme.PROXY && initialUri.getHost().equals(uri.getHost());
  }

  /** The redirect target. One within the virtual host is requested from the same real server. */
  private Optional<URI> redirectTarget(URI from, ClassicHttpResponse response) {
    Header location = response.getFirstHeader(HttpHeaders.LOCATION);
    if (response.getCode() / 100 != 3 || location == null) {
      return Optional.empty();
    }
    URI to = from.resolve(toEscapedUri(location.getValue()));
    boolean sameVirtualHost =
        httpCheck.host().replaceFirst(":\\d+$", "").equalsIgnoreCase(to.getHost())
            && targetsCheckedServer(from)
            && from.getScheme().equals(to.getScheme());
    return Optional.of(sameVirtualHost ? from.resolve(pathAndQuery(to)) : to);
  }

  static String pathAndQuery(URI uri) {
    String path = uri.getRawPath().isEmpty() ? "/" : uri.getRawPath();
    return uri.getRawQuery() == null ? path : path + "?" + uri.getRawQuery();
  }

  private ProbeOutcome matchDigestAndBody(int code, InputStream body) throws IOException {
    PageDigest page = new PageDigest(body);
    ProbeOutcome matched = matchBody(code, page);
    if (!matched.healthy()) {
      return matched;
    }
    String found = page.readToEnd(sockets.budget());
    String wanted = httpCheck.digest().orElseThrow();
    return found.equals(wanted)
        ? ProbeOutcome.success("HTTP " + code + ", the digest matches")
        : ProbeOutcome.failure(
            Cause.MISMATCH,
            "HTTP %d, but the page has the digest %s instead of %s".formatted(code, found, wanted));
  }

  private ProbeOutcome matchBody(int code, InputStream body) throws IOException {
    if (httpCheck.receive().isEmpty() || httpCheck.method().equals("HEAD")) {
      return ProbeOutcome.success("HTTP " + code);
    }
    String wanted = httpCheck.receive().get();
    return ReceiveSearch.containsMatch(wanted, body, sockets)
        ? ProbeOutcome.success("HTTP " + code + ", the page matches")
        : ProbeOutcome.failure(
            Cause.MISMATCH,
            "HTTP %d, but the page does not match \"%s\"".formatted(code, Utf8Text.decode(wanted)));
  }

  private static InputStream body(ClassicHttpResponse response) throws IOException {
    return response.getEntity() == null
        ? InputStream.nullInputStream()
        : response.getEntity().getContent();
  }
}
