package heartbeat4j.monitoring;

import static org.apache.hc.core5.http.HttpStatus.SC_NOT_FOUND;
import static org.apache.hc.core5.http.HttpStatus.SC_OK;
import static org.apache.hc.core5.http.HttpStatus.SC_SERVICE_UNAVAILABLE;

import heartbeat4j.core.Moment;
import heartbeat4j.director.DirectorView;
import heartbeat4j.monitoring.PublicStatus.ResourceGroup;
import heartbeat4j.monitoring.PublicStatus.VirtualService;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Maps a path to its response; runs on the listener's threads, never on the event loop. */
final class Endpoints {
    /** How outdated the answer of /health and /owner can be. */
    static final Duration STATUS_AGE_MAX = Duration.ofMillis(100);

    /** Rendered metrics are reused for this long, as long as the event loop answers. */
    static final Duration METRICS_AGE_MAX = Duration.ofSeconds(1);

    private static final String OWNER = "/owner/";
    private static final Response STALLED =
            Response.text(SC_SERVICE_UNAVAILABLE, "the event loop does not answer");

    private final StatusSource source;
    private final DurationHistogram loopDelay;
    private final SharedSnapshot<StatusSource.NodeState, PublicStatus> status;
    private final SharedSnapshot<List<DirectorView.Service>, List<VirtualService>> services;

    private Optional<Rendered> rendered = Optional.empty();

    private record Rendered(Moment at, boolean up, Response response) {}

    Endpoints(StatusSource source, DurationHistogram loopDelay) {
        this.source = source;
        this.loopDelay = loopDelay;
        status = new SharedSnapshot<>(source::now, STATUS_AGE_MAX, source::node, PublicStatus::of);
        services =
                new SharedSnapshot<>(
                        source::now,
                        METRICS_AGE_MAX,
                        source::virtualServices,
                        all -> all.stream().map(VirtualService::of).toList());
    }

    /** The path is decoded and has no query. No response repeats it. */
    Response get(String path) throws InterruptedException {
        if (path.startsWith(OWNER)) {
            String group = path.substring(OWNER.length());
            return status.get().map(it -> owner(it, group)).orElse(STALLED);
        }
        return switch (path) {
            case "/health" -> status.get().map(Endpoints::health).orElse(STALLED);
            case "/metrics" -> metrics(status.get());
            default -> Response.text(SC_NOT_FOUND, "use /metrics, /health or /owner/GROUP");
        };
    }

    /** Ignores cluster problems: the survivor of a failover must stay in service. */
    private static Response health(PublicStatus status) {
        return status.operational()
                ? Response.text(SC_OK, "ok")
                : Response.text(SC_SERVICE_UNAVAILABLE, "this node is not an active member");
    }

    private static Response owner(PublicStatus status, String name) {
        ResourceGroup group = status.groups().get(name);
        if (group == null) {
            return Response.text(SC_NOT_FOUND, "no such group; ha check --verbose lists the paths");
        }
        return status.serves(group)
                ? Response.text(SC_OK, "owner")
                : Response.text(SC_SERVICE_UNAVAILABLE, "not the owner; state: " + group.state());
    }

    /** One thread renders at a time, which bounds the heap that rendering needs. */
    private synchronized Response metrics(Optional<PublicStatus> current)
            throws InterruptedException {
        Optional<Rendered> recent =
                rendered.filter(it -> it.up() == current.isPresent())
                        .filter(it -> !source.now().reached(it.at().plus(METRICS_AGE_MAX)));
        if (recent.isPresent()) {
            return recent.get().response();
        }
        Optional<List<VirtualService>> balanced = services.get();
        Response response =
                Response.large(
                        SC_OK,
                        MetricWriter.CONTENT_TYPE,
                        out -> {
                            Metrics metrics = new Metrics(out);
                            metrics.daemon(current.isPresent(), loopDelay);
                            if (current.isPresent()) {
                                metrics.cluster(current.get());
                            }
                            metrics.director(balanced);
                        });
        rendered = Optional.of(new Rendered(source.now(), current.isPresent(), response));
        return response;
    }
}
