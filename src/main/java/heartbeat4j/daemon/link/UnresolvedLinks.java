package heartbeat4j.daemon.link;

import heartbeat4j.config.model.MediumConfig;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.linux.link.Link;
import heartbeat4j.linux.link.LinkSet;
import heartbeat4j.protocol.model.Durations;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/**
 * Prolongs the startup wait while this node can send no heartbeat, because the host names of its
 * links do not resolve. Its peers probably have the same fault, so their silence proves nothing.
 */
public record UnresolvedLinks(DaemonContext context, Supplier<LinkSet> links) {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** Called once, when the daemon starts. A slow name server gets half of initdead. */
  public void watch() {
    context
        .eventLoop()
        .schedule(
            Durations.divide(context.configuration().timing().initdead(), 2),
            engine -> {
              if (cannotSend()) {
                engine.setLinksUnresolved(context.now(), true);
                awaitNames();
              }
            });
  }

  private void awaitNames() {
    context
        .eventLoop()
        .schedule(
            INTERVAL,
            _ -> {
              if (cannotSend()) {
                awaitNames();
              } else {
                // The peers need time to repeat their lookups too.
                context
                    .eventLoop()
                    .schedule(
                        context.configuration().timing().initdead(),
                        engine -> engine.setLinksUnresolved(context.now(), false));
              }
            });
  }

  private boolean cannotSend() {
    List<Link> all = links.get().links();
    return all.stream().anyMatch(Link::awaitsPeerName)
        && all.stream().allMatch(it -> it.awaitsPeerName() || !it.isOperational())
        && context.configuration().media().stream()
            .noneMatch(MediumConfig.Serial.class::isInstance);
  }
}
