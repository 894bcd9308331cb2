package heartbeat4j.balancer.config;

import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.ReceivePattern;
import heartbeat4j.balancer.model.ServerCheck;
import heartbeat4j.balancer.model.ServerCheck.Credentials;
import heartbeat4j.balancer.model.ServerCheck.Scheme;
import heartbeat4j.balancer.model.ServiceAddress;
import heartbeat4j.balancer.model.ServiceAddress.Protocol;
import heartbeat4j.balancer.model.ServiceKind;
import heartbeat4j.balancer.model.StatusCodes;
import heartbeat4j.balancer.model.TlsTrust;
import heartbeat4j.config.diagnostics.Problems;
import heartbeat4j.protocol.model.Utf8Text;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/** Builds the health check of each real server of one service. */
final class ServerCheckBuilder {
  private static final int CHECK_TIMEOUT_SECONDS = 5;
  private static final int NEGOTIATE_TIMEOUT_SECONDS = 30;

  private final Section section;
  private final Section globals;
  private final ServiceAddress virtual;
  private final Problems problems;
  private final HostResolver host;

  /** The receive patterns validated so far; thousands of servers may share one. */
  private final Set<String> validatedPatterns = new HashSet<>();

  ServerCheckBuilder(
      Section section,
      Section globals,
      ServiceAddress virtual,
      Problems problems,
      HostResolver host) {
    this.section = section;
    this.globals = globals;
    this.virtual = virtual;
    this.problems = problems;
    this.host = host;
  }

  ServerCheck build(ServerLine line, Endpoint server) {
    ServerCheck check = checkOfType(line, server);
    ServerCheck full = check instanceof ServerCheck.Alternating it ? it.negotiateCheck() : check;
    if (directiveValue(line, "digest").isPresent() && !(full instanceof ServerCheck.Http)) {
      problems
          .at(line.line())
          .warn(
              "digest has no effect on this server; it needs checktype = negotiate"
                  + " and service = http or https");
    }
    if (hasDynamicWeight(line) && !(check instanceof ServerCheck.Program)) {
      problems
          .at(line.line())
          .warn("dynamicweight has no effect on this server; it needs checktype = external");
    }
    return check;
  }

  private boolean hasDynamicWeight(ServerLine line) {
    return directiveValue(line, "dynamicweight").equals(Optional.of("yes"));
  }

  private ServerCheck checkOfType(ServerLine line, Endpoint server) {
    String type = directiveValue(line, "checktype").orElse("negotiate");
    return switch (type) {
      case "on" -> new ServerCheck.Fixed(true);
      case "off" -> new ServerCheck.Fixed(false);
      case "ping" -> pingCheck(line, server);
      case "external", "external-perl" -> programCheck(line, server, type.endsWith("perl"));
      case "connect" -> connectCheck(line, server);
      case "negotiate" -> negotiateCheck(line, server);
      default -> {
        int connectCount = Integer.parseInt(type);
        ServerCheck negotiateCheck = negotiateCheck(line, server);
        yield connectCount == 0
            ? negotiateCheck
            : new ServerCheck.Alternating(connectCount, connectCheck(line, server), negotiateCheck);
      }
    };
  }

  Optional<ServerCheck.Agent> agentCheck(ServerLine line, Endpoint server) {
    return directiveValue(line, "agentport")
        .map(Integer::parseInt)
        .map(port -> new ServerCheck.Agent(server.withPort(port), checkTimeout(line)));
  }

  private Optional<String> directiveValue(ServerLine line, String directive) {
    return line.options().directiveValue(directive).or(() -> section.directiveValue(directive));
  }

  /** checktimeout and negotiatetimeout default to each other. */
  private Duration checkTimeout(ServerLine line) {
    return resolveTimeout(line, "checktimeout", "negotiatetimeout", CHECK_TIMEOUT_SECONDS);
  }

  private Duration negotiateTimeout(ServerLine line) {
    return resolveTimeout(line, "negotiatetimeout", "checktimeout", NEGOTIATE_TIMEOUT_SECONDS);
  }

  private Duration resolveTimeout(
      ServerLine line, String directive, String fallbackDirective, int defaultSeconds) {
    return Stream.of(
            line.options().get("checktimeout"),
            section.get(directive),
            section.get(fallbackDirective),
            globals.get(directive),
            globals.get(fallbackDirective))
        .flatMap(Optional::stream)
        .findFirst()
        .map(Setting::intValue)
        .map(Duration::ofSeconds)
        .orElse(Duration.ofSeconds(defaultSeconds));
  }

  private ServerCheck pingCheck(ServerLine line, Endpoint server) {
    int attempts =
        section
            .get("checkcount")
            .or(() -> globals.get("checkcount"))
            .map(Setting::intValue)
            .orElse(1);
    return new ServerCheck.Ping(server.address(), attempts, checkTimeout(line));
  }

  private ServerCheck programCheck(ServerLine line, Endpoint server, boolean perl) {
    String command = section.directiveValue("checkcommand").orElse("/bin/true");
    return new ServerCheck.Program(
        command,
        virtual.commandArguments(server),
        perl,
        hasDynamicWeight(line),
        checkTimeout(line));
  }

  private ServerCheck connectCheck(ServerLine line, Endpoint server) {
    if (virtual instanceof ServiceAddress.Address a && a.protocol() == Protocol.UDP) {
      return pingCheck(line, server);
    }
    Endpoint endpoint = endpointToCheck(line, server);
    if (endpoint.port() == 0) {
      problems.at(line.line()).error("real server %s has no port to check; set checkport", server);
    }
    return new ServerCheck.Connect(endpoint, checkTimeout(line));
  }

  private Endpoint endpointToCheck(ServerLine line, Endpoint server) {
    int port =
        directiveValue(line, "checkport")
            .map(Integer::parseInt)
            .orElse(server.port() > 0 ? server.port() : serviceKind(line).port());
    return server.withPort(port);
  }

  private ServiceKind serviceKind(ServerLine line) {
    return directiveValue(line, "service")
        .flatMap(ServiceKind::parse)
        .orElse(
            switch (virtual) {
              case ServiceAddress.Address a -> ServiceKind.fromDefaultPort(a.endpoint().port());
              case ServiceAddress.Mark _ -> ServiceKind.NONE;
            });
  }

  private ServerCheck negotiateCheck(ServerLine line, Endpoint server) {
    ServiceKind kind = serviceKind(line);
    if (kind == ServiceKind.NONE) {
      return new ServerCheck.Fixed(true);
    }
    Endpoint endpoint = endpointToCheck(line, server);
    if (endpoint.port() == 0) {
      problems.at(line.line()).error("real server %s has no port to check; set checkport", server);
    }
    String request =
        line.checkRequest()
            .map(ServerLine.CheckRequest::request)
            .or(() -> section.directiveValue("request"))
            .orElse("");
    Optional<String> receive =
        line.checkRequest()
            .map(ServerLine.CheckRequest::receive)
            .or(() -> section.directiveValue("receive"))
            .filter(text -> !text.isEmpty());
    receive.ifPresent(text -> validateReceivePattern(line, text));
    return switch (kind) {
      case HTTP ->
          httpCheck(line, endpoint, Scheme.HTTP, httpRequestTarget(line, kind, request), receive);
      case HTTPS ->
          httpCheck(line, endpoint, Scheme.HTTPS, httpRequestTarget(line, kind, request), receive);
      case HTTP_PROXY ->
          httpCheck(line, endpoint, Scheme.PROXY, normaliseRequest(kind, request), receive);
      default ->
          new ServerCheck.Exchange(
              endpoint,
              kind,
              kind == ServiceKind.DNS_NOERROR || usesUdp(kind),
              decodeIfClientUsesUtf8(kind, normaliseRequest(kind, request)),
              receive.filter(_ -> usesReceivePattern(kind)),
              credentials(kind),
              new TlsTrust(
                  directiveValue(line, "virtualhost").orElse(""), section.directiveValue("cafile")),
              negotiateTimeout(line));
    };
  }

  /** Whether the protocol's check evaluates {@code receive}; the others need only succeed. */
  private static boolean usesReceivePattern(ServiceKind kind) {
    return switch (kind) {
      case DNS, FTP, LDAP, LDAPS, REDIS, SIMPLETCP -> true;
      default -> false;
    };
  }

  /** A firewall mark can cover both protocols; there, only DNS is checked over UDP. */
  private boolean usesUdp(ServiceKind kind) {
    return switch (virtual) {
      case ServiceAddress.Address a -> a.protocol() == Protocol.UDP;
      case ServiceAddress.Mark _ -> kind == ServiceKind.DNS;
    };
  }

  /** Follows ldirectord, which prepends a slash to every request and strips it from non-paths. */
  private static String normaliseRequest(ServiceKind kind, String written) {
    return switch (kind) {
      case FTP -> written.isEmpty() ? "" : withLeadingSlash(written);
      case SIMPLETCP -> written;
      default -> written.replaceFirst("^/", "");
    };
  }

  private void validateReceivePattern(ServerLine line, String receive) {
    if (validatedPatterns.contains(receive)) {
      return;
    }
    try {
      ReceivePattern.compile(receive);
      validatedPatterns.add(receive);
    } catch (PatternSyntaxException e) {
      int lineNumber = section.get("receive").map(Setting::line).orElse(line.line());
      problems
          .at(line.checkRequest().isPresent() ? line.line() : lineNumber)
          .error("receive: invalid regular expression \"%s\": %s", receive, e.getDescription());
    }
  }

  /** As in ldirectord, only a server's own request may be a whole URL. */
  private static String httpRequestTarget(ServerLine line, ServiceKind kind, String request) {
    String url = normaliseRequest(kind, request);
    boolean isFullUrl = line.checkRequest().isPresent() && url.startsWith(kind.word() + "://");
    return isFullUrl ? url : withLeadingSlash(request);
  }

  private static String withLeadingSlash(String request) {
    return request.startsWith("/") ? request : "/" + request;
  }

  private ServerCheck httpCheck(
      ServerLine line, Endpoint endpoint, Scheme scheme, String request, Optional<String> receive) {
    if (scheme == Scheme.PROXY && !request.contains("://")) {
      problems
          .at(line.line())
          .error("a proxy health check needs a full URL; set request = \"http://...\"");
    }
    String method = section.directiveValue("httpmethod").orElse("GET");
    Optional<String> digest = directiveValue(line, "digest");
    if (digest.isPresent() && method.equals("HEAD")) {
      problems.at(line.line()).error("digest needs the page; remove httpmethod = HEAD");
    }
    int defaultPort = scheme == Scheme.HTTPS ? 443 : 80;
    String name = (endpoint.port() == defaultPort ? endpoint.withPort(0) : endpoint).toString();
    String host = directiveValue(line, "virtualhost").filter(text -> !text.isEmpty()).orElse(name);
    return new ServerCheck.Http(
        endpoint,
        scheme,
        method,
        request,
        host,
        receive,
        digest,
        directiveValue(line, "status").flatMap(StatusCodes::parse).orElse(StatusCodes.SUCCESS),
        new TlsTrust(host.replaceFirst(":\\d+$", ""), section.directiveValue("cafile")),
        negotiateTimeout(line));
  }

  private Credentials credentials(ServiceKind kind) {
    String defaultIdentity = "ldirectord@" + host.localHostName();
    String login =
        switch (kind) {
          case FTP -> "anonymous";
          case SIP -> defaultIdentity;
          default -> "";
        };
    return new Credentials(
        decodeIfClientUsesUtf8(kind, section.directiveValue("login").orElse(login)),
        decodeIfClientUsesUtf8(
            kind,
            section
                .directiveValue("passwd")
                .orElse(kind == ServiceKind.FTP ? defaultIdentity : "")),
        decodeIfClientUsesUtf8(kind, section.directiveValue("database").orElse("")),
        decodeIfClientUsesUtf8(kind, section.directiveValue("secret").orElse("")));
  }

  /** The server must get the file's bytes, and these libraries encode their text as UTF-8. */
  private static String decodeIfClientUsesUtf8(ServiceKind kind, String value) {
    return switch (kind) {
      case LDAP, LDAPS, MYSQL, ORACLE, PGSQL, RADIUS, REDIS, SIP -> Utf8Text.decode(value);
      default -> value;
    };
  }
}
