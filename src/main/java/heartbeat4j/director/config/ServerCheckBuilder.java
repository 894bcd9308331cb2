package heartbeat4j.director.config;

import heartbeat4j.diagnostics.Problems;
import heartbeat4j.director.model.Endpoint;
import heartbeat4j.director.model.FileText;
import heartbeat4j.director.model.ReceivePattern;
import heartbeat4j.director.model.ServerCheck;
import heartbeat4j.director.model.ServerCheck.Credentials;
import heartbeat4j.director.model.ServerCheck.Scheme;
import heartbeat4j.director.model.ServiceAddress;
import heartbeat4j.director.model.ServiceAddress.Protocol;
import heartbeat4j.director.model.ServiceKind;
import heartbeat4j.director.model.StatusCodes;
import heartbeat4j.director.model.TlsTrust;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/** Builds the health check of each real server of one service. */
final class ServerCheckBuilder {
    private static final int CHEAP_SECONDS = 5;
    private static final int THOROUGH_SECONDS = 30;

    private final Section section;
    private final Section globals;
    private final ServiceAddress virtual;
    private final Problems problems;
    private final HostResolver host;

    /** The receive patterns validated so far; thousands of servers may share one. */
    private final Set<String> valid = new HashSet<>();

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

    ServerCheck of(ServerLine line, Endpoint server) {
        String type = word(line, "checktype").orElse("negotiate");
        return switch (type) {
            case "on" -> new ServerCheck.Fixed(true);
            case "off" -> new ServerCheck.Fixed(false);
            case "ping" -> ping(line, server);
            case "external", "external-perl" -> program(line, server, type.endsWith("perl"));
            case "connect" -> connect(line, server);
            case "negotiate" -> negotiate(line, server);
            default -> {
                int cheap = Integer.parseInt(type);
                ServerCheck thorough = negotiate(line, server);
                yield cheap == 0
                        ? thorough
                        : new ServerCheck.Alternating(cheap, connect(line, server), thorough);
            }
        };
    }

    Optional<ServerCheck.Agent> agent(ServerLine line, Endpoint server) {
        return word(line, "agentport")
                .map(Integer::parseInt)
                .map(port -> new ServerCheck.Agent(server.withPort(port), cheapTimeout(line)));
    }

    private Optional<String> word(ServerLine line, String word) {
        return line.own().text(word).or(() -> section.text(word));
    }

    /** checktimeout and negotiatetimeout default to each other. */
    private Duration cheapTimeout(ServerLine line) {
        return timeout(line, "checktimeout", "negotiatetimeout", CHEAP_SECONDS);
    }

    private Duration thoroughTimeout(ServerLine line) {
        return timeout(line, "negotiatetimeout", "checktimeout", THOROUGH_SECONDS);
    }

    private Duration timeout(ServerLine line, String word, String other, int otherwise) {
        return Stream.of(
                        line.own().get("checktimeout"),
                        section.get(word),
                        section.get(other),
                        globals.get(word),
                        globals.get(other))
                .flatMap(Optional::stream)
                .findFirst()
                .map(Setting::number)
                .map(Duration::ofSeconds)
                .orElse(Duration.ofSeconds(otherwise));
    }

    private ServerCheck ping(ServerLine line, Endpoint server) {
        int attempts =
                section.get("checkcount")
                        .or(() -> globals.get("checkcount"))
                        .map(Setting::number)
                        .orElse(1);
        return new ServerCheck.Ping(server.address(), attempts, cheapTimeout(line));
    }

    private ServerCheck program(ServerLine line, Endpoint server, boolean perl) {
        String command = section.text("checkcommand").orElse("/bin/true");
        List<String> service =
                switch (virtual) {
                    case ServiceAddress.Address a ->
                            List.of(
                                    Endpoint.shown(a.endpoint().address()),
                                    "" + a.endpoint().port());
                    case ServiceAddress.Mark m -> List.of("" + m.number(), "0");
                };
        List<String> arguments =
                List.of(
                        service.get(0),
                        service.get(1),
                        Endpoint.shown(server.address()),
                        "" + server.port());
        return new ServerCheck.Program(command, arguments, perl, cheapTimeout(line));
    }

    private ServerCheck connect(ServerLine line, Endpoint server) {
        if (virtual instanceof ServiceAddress.Address a && a.protocol() == Protocol.UDP) {
            return ping(line, server);
        }
        Endpoint at = checkEndpoint(line, server);
        if (at.port() == 0) {
            problems.at(line.line())
                    .error("real server %s has no port to check; set checkport", server);
        }
        return new ServerCheck.Connect(at, cheapTimeout(line));
    }

    private Endpoint checkEndpoint(ServerLine line, Endpoint server) {
        int port =
                word(line, "checkport")
                        .map(Integer::parseInt)
                        .orElse(server.port() > 0 ? server.port() : kind(line).port());
        return server.withPort(port);
    }

    private ServiceKind kind(ServerLine line) {
        return word(line, "service")
                .flatMap(ServiceKind::named)
                .orElse(
                        switch (virtual) {
                            case ServiceAddress.Address a -> ServiceKind.at(a.endpoint().port());
                            case ServiceAddress.Mark _ -> ServiceKind.NONE;
                        });
    }

    private ServerCheck negotiate(ServerLine line, Endpoint server) {
        ServiceKind kind = kind(line);
        if (kind == ServiceKind.NONE) {
            return new ServerCheck.Fixed(true);
        }
        Endpoint at = checkEndpoint(line, server);
        if (at.port() == 0) {
            problems.at(line.line())
                    .error("real server %s has no port to check; set checkport", server);
        }
        String request =
                line.checkRequest()
                        .map(ServerLine.CheckRequest::request)
                        .or(() -> section.text("request"))
                        .orElse("");
        Optional<String> receive =
                line.checkRequest()
                        .map(ServerLine.CheckRequest::receive)
                        .or(() -> section.text("receive"))
                        .filter(text -> !text.isEmpty());
        receive.ifPresent(text -> validateReceive(line, text));
        return switch (kind) {
            case HTTP -> page(line, at, Scheme.HTTP, target(line, kind, request), receive);
            case HTTPS -> page(line, at, Scheme.HTTPS, target(line, kind, request), receive);
            case HTTP_PROXY -> page(line, at, Scheme.PROXY, request(kind, request), receive);
            default ->
                    new ServerCheck.Exchange(
                            at,
                            kind,
                            udp(kind),
                            forLibrary(kind, request(kind, request)),
                            receive.filter(_ -> compares(kind)),
                            account(kind),
                            new TlsTrust(
                                    word(line, "virtualhost").orElse(""), section.text("cafile")),
                            thoroughTimeout(line));
        };
    }

    /** Whether the protocol's check evaluates {@code receive}; the others need only succeed. */
    private static boolean compares(ServiceKind kind) {
        return switch (kind) {
            case DNS, FTP, LDAP, LDAPS, REDIS, SIMPLETCP -> true;
            default -> false;
        };
    }

    /** A firewall mark can cover both protocols; there, only DNS is checked over UDP. */
    private boolean udp(ServiceKind kind) {
        return switch (virtual) {
            case ServiceAddress.Address a -> a.protocol() == Protocol.UDP;
            case ServiceAddress.Mark _ -> kind == ServiceKind.DNS;
        };
    }

    /** Follows ldirectord, which prepends a slash to every request and strips it from non-paths. */
    private static String request(ServiceKind kind, String written) {
        return switch (kind) {
            case FTP -> written.isEmpty() ? "" : path(written);
            case SIMPLETCP -> written;
            default -> written.replaceFirst("^/", "");
        };
    }

    private void validateReceive(ServerLine line, String receive) {
        if (valid.contains(receive)) {
            return;
        }
        try {
            ReceivePattern.compile(receive);
            valid.add(receive);
        } catch (PatternSyntaxException e) {
            int at = section.get("receive").map(Setting::line).orElse(line.line());
            problems.at(line.checkRequest().isPresent() ? line.line() : at)
                    .error(
                            "receive: invalid regular expression \"%s\": %s",
                            receive, e.getDescription());
        }
    }

    /** As in ldirectord, only a server's own request may be a whole URL. */
    private static String target(ServerLine line, ServiceKind kind, String request) {
        String url = request(kind, request);
        boolean whole = line.checkRequest().isPresent() && url.startsWith(kind.word() + "://");
        return whole ? url : path(request);
    }

    private static String path(String request) {
        return request.startsWith("/") ? request : "/" + request;
    }

    private ServerCheck page(
            ServerLine line, Endpoint at, Scheme scheme, String request, Optional<String> receive) {
        if (scheme == Scheme.PROXY && !request.contains("://")) {
            problems.at(line.line())
                    .error("a proxy health check needs a full URL; set request = \"http://...\"");
        }
        int usual = scheme == Scheme.HTTPS ? 443 : 80;
        String name = (at.port() == usual ? at.withPort(0) : at).toString();
        String host = word(line, "virtualhost").filter(text -> !text.isEmpty()).orElse(name);
        return new ServerCheck.Http(
                at,
                scheme,
                section.text("httpmethod").orElse("GET"),
                request,
                host,
                receive,
                word(line, "status").flatMap(StatusCodes::parse).orElse(StatusCodes.SUCCESS),
                new TlsTrust(host.replaceFirst(":\\d+$", ""), section.text("cafile")),
                thoroughTimeout(line));
    }

    private Credentials account(ServiceKind kind) {
        String me = "ldirectord@" + host.name();
        String login =
                switch (kind) {
                    case FTP -> "anonymous";
                    case SIP -> me;
                    default -> "";
                };
        return new Credentials(
                forLibrary(kind, section.text("login").orElse(login)),
                forLibrary(kind, section.text("passwd").orElse(kind == ServiceKind.FTP ? me : "")),
                forLibrary(kind, section.text("database").orElse("")),
                forLibrary(kind, section.text("secret").orElse("")));
    }

    /** The server must get the file's bytes, and these libraries encode their text as UTF-8. */
    private static String forLibrary(ServiceKind kind, String value) {
        return switch (kind) {
            case LDAP, LDAPS, MYSQL, ORACLE, PGSQL, RADIUS, REDIS, SIP -> FileText.decoded(value);
            default -> value;
        };
    }
}
