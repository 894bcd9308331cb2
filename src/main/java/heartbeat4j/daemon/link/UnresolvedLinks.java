package heartbeat4j.daemon.link;

import heartbeat4j.config.model.MediumConfig;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.linux.link.Link;
import heartbeat4j.linux.link.LinkSet;
import heartbeat4j.linux.state.MembersFile;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.step.MemberState;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Prolongs the startup wait while the host names of this node's links do not resolve. The links
 * then send to the stored addresses of the peers. Those may be outdated, so silence proves nothing.
 */
public record UnresolvedLinks(DaemonContext context, Supplier<LinkSet> links) {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** The sources of the peers' heartbeats before this daemon started. It blocks on the disk. */
  public static List<InetAddress> readStoredPeerAddresses(DaemonContext context, Path state) {
    // The file's owner reports its faults.
    MemberState stored = new MembersFile(state, _ -> {}, _ -> {}).lastStoredState();
    return stored.profiles().entrySet().stream()
        .filter(it -> context.configuration().nodes().contains(it.getKey()))
        .flatMap(it -> it.getValue().addresses().stream())
        .flatMap(UnresolvedLinks::parseAddress)
        .distinct()
        .toList();
  }

  /** The sockets are bound to their interface, so the scope of an address is not needed. */
  private static Stream<InetAddress> parseAddress(String text) {
    try {
      return Stream.of(InetAddress.ofLiteral(text.replaceFirst("%.*", "")));
    } catch (IllegalArgumentException _) {
      return Stream.empty(); // A serial line, or a damaged file.
    }
  }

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
