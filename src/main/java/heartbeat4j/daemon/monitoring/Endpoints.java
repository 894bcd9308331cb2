package heartbeat4j.daemon.monitoring;

import static org.apache.hc.core5.http.HttpStatus.SC_NOT_FOUND;
import static org.apache.hc.core5.http.HttpStatus.SC_OK;
import static org.apache.hc.core5.http.HttpStatus.SC_SERVICE_UNAVAILABLE;

import heartbeat4j.balancer.DirectorView;
import heartbeat4j.daemon.monitoring.PublicStatus.ResourceGroup;
import heartbeat4j.daemon.monitoring.PublicStatus.VirtualService;
import heartbeat4j.protocol.model.Moment;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Maps a path to its response; runs on the listener's threads, never on the event loop. */
final class Endpoints {
  /** How outdated the answer of /health, /owner and /replica can be. */
  static final Duration STATUS_AGE_MAX = Duration.ofMillis(100);

  /** Rendered metrics are reused for this long, as long as the event loop answers. */
  static final Duration METRICS_AGE_MAX = Duration.ofSeconds(1);

  /** The status page, its JSON and the state of the load balancer are reused for this long. */
  static final Duration PAGE_AGE_MAX = Duration.ofMillis(200);

  private static final String OWNER = "/owner/";
  private static final String REPLICA = "/replica/";
  private static final Response STALLED =
      Response.text(SC_SERVICE_UNAVAILABLE, "the event loop does not answer");

  private final StatusSource source;
  private final DurationHistogram loopDelay;
  private final TakeoverStatistics takeovers;
  private final MovesCache moves;
  private final GroupChangeTimes changeTimes = new GroupChangeTimes();
  private final SharedSnapshot<StatusSource.NodeState, PublicStatus> status;
  private final SharedSnapshot<List<DirectorView.Service>, List<VirtualService>> services;
  private final Map<String, Rendered> renderedByPath = new HashMap<>();

  private record Rendered(Moment at, boolean up, Response response) {}

  private interface Renderer {
    /** The status is absent while the event loop is stalled. */
    Response render(Optional<PublicStatus> current) throws InterruptedException;
  }

  Endpoints(StatusSource source, DurationHistogram loopDelay, TakeoverStatistics takeovers) {
    this.source = source;
    this.loopDelay = loopDelay;
    this.takeovers = takeovers;
    moves = new MovesCache(source);
    status =
        new SharedSnapshot<>(
            source::now, STATUS_AGE_MAX, source::requestNodeState, PublicStatus::of);
    services =
        new SharedSnapshot<>(
            source::now,
            PAGE_AGE_MAX,
            source::requestVirtualServices,
            all -> all.stream().map(VirtualService::of).toList());
  }

  /**
   * Returns the response for a path, which is decoded and has no query. No response echoes the
   * path.
   */
  Response responseFor(String path) throws InterruptedException {
    if (path.startsWith(OWNER)) {
      String group = path.substring(OWNER.length());
      return status.get().map(it -> ownerResponse(it, group)).orElse(STALLED);
    }
    if (path.startsWith(REPLICA)) {
      return status.get().map(it -> replicaResponse(it, path)).orElse(STALLED);
    }
    return switch (path) {
      case "/" -> cachedResponse(path, status.get(), PAGE_AGE_MAX, this::pageResponse);
      case "/status" -> cachedResponse(path, status.get(), PAGE_AGE_MAX, this::jsonResponse);
      case "/health" -> status.get().map(Endpoints::healthResponse).orElse(STALLED);
      case "/metrics" -> cachedResponse(path, status.get(), METRICS_AGE_MAX, this::metricsResponse);
      default ->
          Response.text(
              SC_NOT_FOUND, "use /, /status, /metrics, /health, /owner/GROUP or /replica/GROUP");
    };
  }

  /** Ignores cluster problems: the survivor of a failover must stay in service. */
  private static Response healthResponse(PublicStatus status) {
    return status.operational()
        ? Response.text(SC_OK, "ok")
        : Response.text(SC_SERVICE_UNAVAILABLE, "this node is not an active member");
  }

  private static Response ownerResponse(PublicStatus status, String name) {
    ResourceGroup group = status.findGroup(name).orElse(null);
    if (group == null) {
      return Response.text(SC_NOT_FOUND, "no such group; ha check --verbose lists the paths");
    }
    return status.isServing(group)
        ? Response.text(SC_OK, "owner")
        : Response.text(SC_SERVICE_UNAVAILABLE, "not the owner; state: " + group.cluster().local());
  }

  private static Response replicaResponse(PublicStatus status, String path) {
    String group =
        status.findGroup(path.substring(REPLICA.length())).map(it -> it.name()).orElse("");
    var databases = status.databases().stream().filter(it -> it.group().equals(group)).toList();
    if (databases.isEmpty()) {
      return Response.text(SC_NOT_FOUND, "no such group with a replicated database");
    }
    boolean member = status.operational() && status.quorate().orElse(true);
    List<String> readable =
        status.servers().stream().filter(it -> it.readable()).map(it -> it.database()).toList();
    return (member && databases.stream().allMatch(it -> readable.contains(it.name())))
        ? Response.text(SC_OK, "replica")
        : Response.text(SC_SERVICE_UNAVAILABLE, "not a replica for readers; see ha replica");
  }

  /** One thread renders at a time, which bounds the heap that rendering needs. */
  private synchronized Response cachedResponse(
      String path, Optional<PublicStatus> current, Duration ageMax, Renderer renderer)
      throws InterruptedException {
    Rendered last = renderedByPath.get(path);
    if (last != null
        && last.up() == current.isPresent()
        && !source.now().hasReached(last.at().plus(ageMax))) {
      return last.response();
    }
    Response response = renderer.render(current);
    renderedByPath.put(path, new Rendered(source.now(), current.isPresent(), response));
    return response;
  }

  private Response pageResponse(Optional<PublicStatus> current) throws InterruptedException {
    String html =
        current.isPresent()
            ? StatusPage.render(current.get(), services.get(), moves.get(current.get()))
            : StatusPage.renderUnknown();
    return Response.gzipped(
        current.isPresent() ? SC_OK : SC_SERVICE_UNAVAILABLE,
        StatusPage.CONTENT_TYPE,
        out -> out.write(html.getBytes(StandardCharsets.UTF_8)));
  }

  private Response jsonResponse(Optional<PublicStatus> current) throws InterruptedException {
    if (current.isEmpty()) {
      return STALLED;
    }
    String json = PublicStatusJson.render(current.get(), services.get()) + "\n";
    return Response.gzipped(
        SC_OK,
        PublicStatusJson.CONTENT_TYPE,
        out -> out.write(json.getBytes(StandardCharsets.UTF_8)));
  }

  private Response metricsResponse(Optional<PublicStatus> current) throws InterruptedException {
    Optional<List<VirtualService>> virtualServices = services.get();
    return Response.gzipped(
        SC_OK,
        MetricWriter.CONTENT_TYPE,
        out -> {
          Metrics metrics = new Metrics(out);
          metrics.writeDaemon(current.isPresent(), loopDelay);
          metrics.writeTakeovers(takeovers);
          if (current.isPresent()) {
            metrics.writeCluster(current.get());
            metrics.writeGroupChanges(changeTimes.update(current.get()));
          }
          metrics.writeDirector(virtualServices);
        });
  }
}
