package heartbeat4j.balancer.probe;

import heartbeat4j.balancer.model.CheckFailure;
import heartbeat4j.balancer.model.CheckFailure.Cause;
import heartbeat4j.balancer.model.ServerCheck;
import heartbeat4j.balancer.model.TlsTrust;
import heartbeat4j.balancer.probe.ProbeRunner.ProbeOutcome;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.ContentLengthStrategy;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpHeaders;
import org.apache.hc.core5.http.HttpStatus;
import org.apache.hc.core5.http.NoHttpResponseException;
import org.apache.hc.core5.http.ParseException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultBHttpClientConnection;
import org.apache.hc.core5.http.impl.io.DefaultHttpResponseParserFactory;
import org.apache.hc.core5.http.message.BasicHeader;
import org.apache.hc.core5.http.message.LazyLineParser;
import org.apache.hc.core5.util.CharArrayBuffer;

/**
 * The URL check of a monitor: passes with a status from 200 to 399.
 *
 * <p>A redirect to HTTPS says nothing about the site, so its target is requested too, from the
 * address that has answered. Nobody has chosen that request, and a healthy site may refuse it: TLS
 * may end at a proxy, or need another name. It therefore fails the check only with a server error
 * from a target that has passed before; other errors give {@link Cause#ONLY_REDIRECT}.
 */
final class UrlProbe {
  /** The size of a response is bounded by the {@link CheckBudget}. */
  private static final Http1Config HTTP_CONFIG =
      Http1Config.custom().setMaxLineLength(0).setMaxHeaderCount(0).build();

  private final ResolvedNames hosts;

  /** For each URL that ha.cf has had, the origin of its last redirect target that has passed. */
  private final Map<String, String> passedTargets;

  UrlProbe(ResolvedNames hosts, Map<String, String> passedTargets) {
    this.hosts = hosts;
    this.passedTargets = passedTargets;
  }

  ProbeOutcome run(ServerCheck.Url check, ProbeSockets sockets) throws IOException, HttpException {
    URI uri = HttpProbe.toEscapedUri(check.url());
    List<InetAddress> addresses = hosts.resolve(uri.getHost(), sockets);
    InetAddress server;
    ClassicHttpResponse response;
    try (Socket socket = connect(uri, addresses, check, sockets)) {
      server = socket.getInetAddress();
      response = get(socket, uri);
    } catch (NoHttpResponseException _) {
      return HttpProbe.NO_RESPONSE;
    }
    int code = response.getCode();
    if (code >= HttpStatus.SC_CLIENT_ERROR) {
      return ProbeOutcome.failure(new CheckFailure(Cause.HTTP_STATUS, code), "HTTP " + code);
    }
    Optional<URI> target = httpsTarget(uri, response);
    return target.isEmpty()
        ? ProbeOutcome.success("HTTP " + code)
        : checkTarget("HTTP " + code + " to HTTPS, then ", target.get(), server, check, sockets);
  }

  /** A redirect to another page of another host, such as a login, comes from the application. */
  private static Optional<URI> httpsTarget(URI from, ClassicHttpResponse response) {
    Header location = response.getFirstHeader(HttpHeaders.LOCATION);
    if (response.getCode() / 100 != 3 || location == null || !from.getScheme().equals("http")) {
      return Optional.empty();
    }
    try {
      URI to = HttpProbe.toEscapedUri(location.getValue());
      if (!"https".equalsIgnoreCase(to.getScheme()) || to.getHost() == null) {
        return Optional.empty();
      }
      boolean sameHost = from.getHost().equalsIgnoreCase(to.getHost());
      boolean samePage = List.of("", "/", from.getRawPath()).contains(to.getRawPath());
      String login = sameHost && from.getRawUserInfo() != null ? from.getRawUserInfo() + "@" : "";
      return sameHost || samePage
          ? Optional.of(
              URI.create("https://" + login + hostHeader(to) + HttpProbe.pathAndQuery(to)))
          : Optional.empty();
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private ProbeOutcome checkTarget(
      String prefix, URI target, InetAddress server, ServerCheck.Url check, ProbeSockets sockets) {
    sockets.setTimeoutOutcome(ProbeOutcome.failure(Cause.ONLY_REDIRECT, prefix + "no answer"));
    try (Socket socket = connect(target, List.of(server), check, sockets)) {
      int code = get(socket, target).getCode();
      String text = prefix + "HTTP " + code;
      if (code < HttpStatus.SC_CLIENT_ERROR
          || code == HttpStatus.SC_UNAUTHORIZED
          || code == HttpStatus.SC_FORBIDDEN) {
        passedTargets.put(check.url(), hostHeader(target));
        return ProbeOutcome.success(text);
      }
      boolean hasPassed = hostHeader(target).equals(passedTargets.get(check.url()));
      return hasPassed && code >= HttpStatus.SC_SERVER_ERROR
          ? ProbeOutcome.failure(new CheckFailure(Cause.HTTP_STATUS, code), text)
          : ProbeOutcome.failure(Cause.ONLY_REDIRECT, text);
    } catch (IOException | HttpException | IllegalArgumentException e) {
      return ProbeOutcome.failure(Cause.ONLY_REDIRECT, prefix + ProbeRunner.describeFailure(e));
    }
  }

  private static Socket connect(
      URI uri, List<InetAddress> addresses, ServerCheck.Url check, ProbeSockets sockets)
      throws IOException {
    ProbeSockets factory =
        uri.getScheme().equals("https")
            ? sockets.withTls(new TlsTrust(uri.getHost(), Optional.empty()))
            : sockets;
    return factory.openAny(addresses, HttpProbe.portOf(uri), check.timeout());
  }

  /** Only the status matters, so a malformed header or length is no reason to restart a service. */
  private static ClassicHttpResponse get(Socket socket, URI uri) throws IOException, HttpException {
    var connection =
        new DefaultBHttpClientConnection(
            HTTP_CONFIG,
            null,
            null,
            _ -> ContentLengthStrategy.UNDEFINED,
            null,
            null,
            new DefaultHttpResponseParserFactory(HTTP_CONFIG, new LenientLineParser(), null));
    connection.bind(socket);
    var request = HttpProbe.newRequest("GET", uri, hostHeader(uri));
    // Web application firewalls refuse a request without it.
    request.setHeader(HttpHeaders.ACCEPT, "*/*");
    return HttpProbe.execute(request, connection);
  }

  private static String hostHeader(URI uri) {
    return uri.getHost() + (uri.getPort() < 0 ? "" : ":" + uri.getPort());
  }

  /** Accepts any line as a header. */
  private static final class LenientLineParser extends LazyLineParser {
    @Override
    public Header parseHeader(CharArrayBuffer line) {
      try {
        return super.parseHeader(line);
      } catch (ParseException _) {
        return new BasicHeader("Malformed", "");
      }
    }
  }
}
