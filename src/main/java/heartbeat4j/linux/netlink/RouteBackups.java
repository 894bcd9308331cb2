package heartbeat4j.linux.netlink;

import heartbeat4j.linux.NativeCallException;
import heartbeat4j.linux.netlink.NetlinkAnswer.Refused;
import heartbeat4j.linux.netlink.NetlinkAnswer.Success;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.Notice.Level;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Keeps the host reachable when a resource such as IPsrcaddr makes a virtual IP the source address
 * of the host's own routes. Linux deletes such routes with the address, and a lease expires just
 * when no daemon can react. So each original route is kept in the routing table "default", where
 * the kernel falls back to it, and is moved back to the main table by this daemon or the next.
 *
 * <p>Routes that a resource has added, rather than changed, are left to that resource.
 */
public final class RouteBackups implements AutoCloseable {
  private static final int GROUP_IPV4_ROUTES = 0x40;

  /** When it overflows, the routing tables are read again. */
  private static final int BUFFER_BYTES = 1 << 20;

  /** The thread exits within this time after {@link #close}. */
  private static final Duration WAIT = Duration.ofSeconds(5);

  /** A gateway is accepted only once the route to its subnet exists. */
  private static final Comparator<StaticRoute> SUBNETS_FIRST =
      Comparator.comparing(route -> route.gateway().isPresent());

  private final Predicate<InetAddress> isVirtualIp;
  private final BiConsumer<Level, String> log;

  /** Routes of the main table, as last seen without a virtual source address. */
  private final Map<StaticRoute.Key, StaticRoute> originals = new LinkedHashMap<>();

  /** For each backup, the virtual IP that its route depends on, until that is removed. */
  private final Map<StaticRoute.Key, InetAddress> sources = new LinkedHashMap<>();

  private volatile boolean closed;

  private RouteBackups(Predicate<InetAddress> isVirtualIp, BiConsumer<Level, String> log) {
    this.isVirtualIp = isVirtualIp;
    this.log = log;
  }

  /**
   * Starts a thread that monitors the routing table. The predicate and the log are called on that
   * thread.
   */
  public static RouteBackups start(
      Predicate<InetAddress> isVirtualIp, BiConsumer<Level, String> log) {
    RouteBackups backups = new RouteBackups(isVirtualIp, log);
    Threads.start("route backups", Threads.restarting(backups::run));
    return backups;
  }

  private void run() {
    for (boolean reported = false; !closed; reported = true) {
      try {
        monitorRoutes();
      } catch (IOException e) {
        if (!reported) {
          log.accept(
              Level.WARN, "Routes that IPsrcaddr changes are not backed up: " + e.getMessage());
        }
        LockSupport.parkNanos(WAIT.toNanos());
      }
    }
  }

  private void monitorRoutes() throws IOException {
    // Events may have been lost since an earlier attempt.
    sources.clear();
    int groups = GROUP_IPV4_ROUTES | NetlinkSocket.GROUP_IPV4_ADDRESSES;
    try (NetlinkSocket events = NetlinkSocket.open(groups, BUFFER_BYTES, WAIT);
        Netlink netlink = Netlink.open()) {
      inferOriginalRoutes(netlink);
      boolean due = true;
      while (!closed) {
        boolean failed = due && !reconcileAllRoutes(netlink);
        due = awaitRelevantChange(events) || failed;
      }
    }
  }

  /** Heartbeat or an earlier release may have changed routes before this daemon saw them. */
  private void inferOriginalRoutes(Netlink netlink) {
    if (netlink.listStaticRoutes() instanceof Success<List<StaticRoute>>(var routes)
        && netlink.listAddresses() instanceof Success<List<InterfaceAddress>>(var addresses)) {
      for (StaticRoute route : routes) {
        if (virtualIpSourceOf(route).isPresent()) {
          addresses.stream()
              .filter(
                  own -> !isVirtualIp.test(own.address()) && route.isSubnetOrDefaultRouteOf(own))
              .findFirst()
              .ifPresent(own -> originals.put(route.key(), route.withSource(own.address())));
        }
      }
    }
  }

  /** Returns whether the routing tables have to be read. */
  private boolean awaitRelevantChange(NetlinkSocket events) throws NativeCallException {
    try {
      boolean due = false;
      for (NetlinkMessage event : events.receive()) {
        due |=
            switch (event.type()) {
              case StaticRoute.NEW, StaticRoute.DELETE ->
                  StaticRoute.decode(event)
                      .filter(it -> !it.isBackup())
                      .map(it -> onRouteChanged(it, event.type() == StaticRoute.NEW))
                      .orElse(false);
              case AddressMessage.DELETE ->
                  AddressMessage.decode(event)
                      .map(it -> sources.values().removeIf(it.address()::equals))
                      .orElse(false);
              default -> false;
            };
      }
      return due;
    } catch (NativeCallException e) {
      if (e.errno() != NativeCallException.ENOBUFS) {
        throw e;
      }
      sources.clear();
      return true;
    }
  }

  private boolean onRouteChanged(StaticRoute route, boolean added) {
    StaticRoute.Key key = route.key();
    if (virtualIpSourceOf(route).isPresent()) {
      return added && originals.containsKey(key);
    }
    if (added) {
      originals.put(key, route);
    } else if (key.prefix() > 0) {
      // Not the default route: scripts often change it by deleting and adding it.
      originals.remove(key);
    }
    return sources.containsKey(key);
  }

  /** An address that a reload has dropped counts as virtual until it is removed. */
  private Optional<InetAddress> virtualIpSourceOf(StaticRoute route) {
    return route.preferredSource().filter(isVirtualIp.or(sources::containsValue));
  }

  /** Returns false if the routing tables could not be read. */
  private boolean reconcileAllRoutes(Netlink netlink) {
    if (!(netlink.listStaticRoutes() instanceof Success<List<StaticRoute>>(var routes))) {
      return false;
    }
    Map<StaticRoute.Key, StaticRoute> main = new LinkedHashMap<>();
    Map<StaticRoute.Key, StaticRoute> backups = new LinkedHashMap<>();
    routes.stream()
        .sorted(SUBNETS_FIRST)
        .forEach(it -> (it.isBackup() ? backups : main).putIfAbsent(it.key(), it));
    originals.keySet().removeIf(key -> key.prefix() > 0 && !main.containsKey(key));
    for (StaticRoute backup : backups.values()) {
      // Even if the route was listed: the kernel announces the removal of an address before
      // it deletes the routes, and only a change request waits for that.
      if (!sources.containsKey(backup.key()) && restoreToMainTable(netlink, backup)) {
        main.remove(backup.key());
      }
    }
    main.values()
        .forEach(it -> reconcileRoute(netlink, it, Optional.ofNullable(backups.get(it.key()))));
    return true;
  }

  private void reconcileRoute(Netlink netlink, StaticRoute route, Optional<StaticRoute> backup) {
    StaticRoute.Key key = route.key();
    Optional<InetAddress> source = virtualIpSourceOf(route);
    if (source.isEmpty()) {
      originals.put(key, route);
      sources.remove(key);
      backup.ifPresent(it -> netlink.sendChangeRequest(it.deleteBackupRequest()));
    } else if (backup.isPresent()
        || (originals.containsKey(key) && backUp(netlink, originals.remove(key)))) {
      sources.put(key, source.get());
    }
  }

  private boolean backUp(Netlink netlink, StaticRoute original) {
    if (netlink.sendChangeRequest(original.addBackupRequest())
        instanceof Refused<?>(int _, String reason)) {
      log.accept(
          Level.WARN,
          "Route %s depends on a virtual IP and cannot be backed up: %s"
              .formatted(original, reason));
      return false;
    }
    log.accept(
        Level.INFO,
        "Route %s depends on a virtual IP; the original is kept in table default"
            .formatted(original));
    return true;
  }

  private boolean restoreToMainTable(Netlink netlink, StaticRoute backup) {
    if (netlink.sendChangeRequest(backup.addToMainTableRequest())
        instanceof Refused<?>(int errno, String reason)) {
      if (errno != NativeCallException.EEXIST) {
        log.accept(
            Level.ERROR,
            "Cannot restore route %s: %s; see \"ip route show table default\""
                .formatted(backup, reason));
      }
      return false;
    }
    netlink.sendChangeRequest(backup.deleteBackupRequest());
    log.accept(
        Level.WARN,
        "Restored route %s, which was deleted with its source address".formatted(backup));
    return true;
  }

  /** The backups stay in the kernel, for resources that are left running. */
  @Override
  public void close() {
    closed = true;
  }
}
