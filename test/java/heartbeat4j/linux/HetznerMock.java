package heartbeat4j.linux;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The floating IP, action and metadata endpoints of Hetzner Cloud on loopback, modelled on its API
 * reference. The project's last floating IP is the one under test.
 */
final class HetznerMock implements AutoCloseable {
  static final String TOKEN = "hcloud-secret";
  static final String METADATA = "/hetzner/v1/metadata/instance-id";
  static final String ACTIONS = "/v1/floating_ips/42/actions/";

  /** IDs have up to 53 bits. */
  static final String OWN_ID = "9007199254740991";

  static final String OTHER_ID = "815";
  static final String UNASSIGNED = "null";

  /** With a length above the body's, the connection breaks in the middle of the response. */
  record Response(int code, String body, int length) {
    Response(int code, String body) {
      this(code, body, body.length());
    }
  }

  /** API requests other than GET. */
  final List<String> writes = new ArrayList<>();

  String address = "203.0.113.10";
  String owner = OTHER_ID;
  int otherAddresses = 2;
  boolean readOnlyToken;
  boolean refusesReassignment;
  boolean actionsFail;
  int lockedRequests;

  /** The number of polls to which an action still answers "running". */
  int runningPolls;

  /** If set, the response to every API request. */
  Response fault;

  private final HttpServer server;
  private String nextOwner;

  HetznerMock() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::handle);
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  @Override
  public void close() {
    server.stop(0);
  }

  private synchronized void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      Response response = respond(exchange);
      exchange.sendResponseHeaders(response.code(), response.length());
      exchange.getResponseBody().write(response.body().getBytes(StandardCharsets.UTF_8));
      exchange.getResponseBody().flush();
    }
  }

  private Response respond(HttpExchange exchange) throws IOException {
    String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    String request = exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath();
    String authorization = exchange.getRequestHeaders().getFirst("Authorization");
    if (request.equals("GET " + METADATA)) {
      return authorization == null ? new Response(200, OWN_ID) : error(400, "token_leaked");
    }
    if (!request.startsWith("GET ")) {
      writes.add((request + " " + body).strip());
    }
    if (fault != null) {
      return fault;
    }
    if (!("Bearer " + TOKEN).equals(authorization)) {
      return error(401, "unauthorized");
    }
    return switch (request) {
      case "GET /v1/floating_ips" -> list(exchange.getRequestURI().getQuery());
      case "GET /v1/actions/13" -> poll();
      case "POST " + ACTIONS + "assign" ->
          begin(JsonParser.parseString(body).getAsJsonObject().get("server").toString());
      case "POST " + ACTIONS + "unassign" -> begin(UNASSIGNED);
      default -> error(404, "not_found");
    };
  }

  private Response list(String query) {
    int page = parameter(query, "page", 1);
    int size = Math.min(50, parameter(query, "per_page", 25));
    int total = otherAddresses + 1;
    String entries =
        IntStream.range((page - 1) * size, Math.min(total, page * size))
            .mapToObj(this::entry)
            .collect(Collectors.joining(","));
    return json(
        200,
        """
        {"floating_ips": [%s], "meta": {"pagination":
          {"page": %s, "per_page": %s, "next_page": %s, "total_entries": %s}}}
        """
            .formatted(entries, page, size, page * size < total ? page + 1 : null, total));
  }

  private static int parameter(String query, String name, int fallback) {
    Matcher value = Pattern.compile("&" + name + "=(\\d+)").matcher("&" + query);
    return value.find() ? Integer.parseInt(value.group(1)) : fallback;
  }

  // The other addresses resemble the tested one and belong to this server, and nested members
  // repeat the names "id", "ip" and "server": a loose match reads the wrong owner.
  private String entry(int index) {
    boolean tested = index == otherAddresses;
    String other = index == 0 ? "2001:db8:0:10::/64" : "203.0.113." + (100 + index);
    String ip = tested ? address : other;
    return """
    {"description": "a \\"server\\": 1 } ] \\\\", "home_location": {"id": 1, "name": "fsn1"},
     "dns_ptr": [{"ip": "203.0.113.10", "dns_ptr": "example.com"}], "blocked": false,
     "labels": {"server": "1", "ip": "203.0.113.10"}, "protection": {"delete": false},
     "id": %s, "ip": "%s", "type": "%s", "server": %s}
    """
        .formatted(
            tested ? 42 : 100 + index,
            ip,
            ip.contains(":") ? "ipv6" : "ipv4",
            tested ? owner : OWN_ID);
  }

  private Response begin(String target) {
    if (readOnlyToken) {
      return error(403, "token_readonly");
    }
    if (lockedRequests-- > 0) {
      return error(423, "locked");
    }
    if (refusesReassignment && !target.equals(UNASSIGNED) && !owner.equals(UNASSIGNED)) {
      return error(422, "floating_ip_assigned");
    }
    nextOwner = target;
    return action(201, "running", "null");
  }

  private Response poll() {
    if (runningPolls-- > 0) {
      return action(200, "running", "null");
    }
    if (actionsFail) {
      return action(200, "error", "{\"code\":\"action_failed\",\"message\":\"No route\"}");
    }
    owner = nextOwner;
    return action(200, "success", "null");
  }

  private static Response action(int code, String status, String error) {
    return json(
        code,
        """
        {"action": {"resources": [{"id": 42, "type": "floating_ip"}],
          "id": 13, "status": "%s", "error": %s}}
        """
            .formatted(status, error));
  }

  static Response error(int code, String name) {
    return json(code, "{\"error\":{\"code\":\"" + name + "\",\"message\":\"refused\"}}");
  }

  private static Response json(int code, String text) {
    GsonBuilder format = new GsonBuilder().setPrettyPrinting().serializeNulls();
    return new Response(code, format.create().toJson(JsonParser.parseString(text)));
  }
}
