package heartbeat4j.tools.migrate;

import heartbeat4j.balancer.config.FileLayout.Entry;
import heartbeat4j.balancer.config.FileLayout.Service;
import heartbeat4j.config.diagnostics.Problems;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.tools.migrate.keepalived.KeepalivedConfig;
import heartbeat4j.tools.migrate.keepalived.ServerPool;
import heartbeat4j.tools.migrate.keepalived.ServerPoolReader;
import heartbeat4j.tools.migrate.keepalived.VirtualServer;
import heartbeat4j.tools.migrate.syntax.Remarks;
import heartbeat4j.tools.migrate.syntax.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Translates the virtual servers of one host into ldirectord.cf directives. */
final class BalancerWriter {
  /** A virtual_server_group multiplies the real servers; beyond this, the import is refused. */
  private static final int SERVERS_MAX = 20_000;

  private final KeepalivedConfig host;

  private final Problems problems;
  private final Remarks remarks;
  private final List<GeneratedService> generated = new ArrayList<>();
  private final Set<String> services = new HashSet<>();
  private long serverCount;

  private BalancerWriter(KeepalivedConfig host, Problems problems, Remarks remarks) {
    this.host = host;

    this.problems = problems;
    this.remarks = remarks;
  }

  /** Translates the virtual servers in file order. */
  static List<GeneratedService> generate(
      KeepalivedConfig host, Problems problems, Remarks remarks) {
    BalancerWriter writer = new BalancerWriter(host, problems, remarks);
    host.virtualServers.forEach(writer::addVirtualServer);
    return writer.generated;
  }

  private void addVirtualServer(Statement block) {
    if (serverCount > SERVERS_MAX) {
      return;
    }
    ServerPool pool = new ServerPoolReader(block, host.globals, problems, remarks).read();
    List<VirtualServer> addresses =
        VirtualServer.of(block, host, problems, remarks).limit(SERVERS_MAX + 1).toList();
    serverCount += (long) addresses.size() * Math.max(1, pool.servers.size());
    if (serverCount > SERVERS_MAX) {
      problems
          .at(block.place())
          .error("more than %d real servers, counted once for each virtual address", SERVERS_MAX);
      return;
    }
    if (pool.protocol.isEmpty() || addresses.isEmpty()) {
      return;
    }
    SharedChecks checks = new SharedChecks(pool, remarks);
    int countBefore = generated.size();
    for (VirtualServer address : addresses) {
      // A firewall mark service has the address family of its real servers.
      boolean v6 =
          address.mark()
              ? pool.servers.stream().anyMatch(server -> !server.host.v4())
              : address.title().startsWith("[");
      if (pool.servers.stream().anyMatch(server -> server.host.v4() == v6)) {
        remarks.reportOmitted(
            address.place(),
            "%s: ldirectord requires real servers of the same address family (IPv4 or IPv6)",
            address.title());
        continue;
      }
      String familySuffix = v6 ? "6" : "";
      // keepalived runs a command once for all addresses of a virtual_server_group.
      boolean first = generated.size() == countBefore;
      List<Entry> entries = serviceDirectives(pool, checks, familySuffix, address.mark());
      entries.removeIf(entry -> !first && entry.name().startsWith("quorum_"));
      Entry title = Entry.of("virtual" + familySuffix, address.title());
      GeneratedService service =
          new GeneratedService(
              host.node,
              address,
              pool,
              new Service(List.of(title), entries),
              CheckScript.casesOf(address, pool, first));
      if (!services.add(service.addressAndProtocol())) {
        remarks.reportOmitted(
            address.place(),
            "%s: duplicate virtual_server; the first definition is used",
            address.title());
        block.markReported();
        continue;
      }
      generated.add(service);
    }
  }

  private static List<Entry> serviceDirectives(
      ServerPool pool, SharedChecks checks, String familySuffix, boolean mark) {
    List<Entry> entries = new ArrayList<>();
    for (ServerPool.Server server : pool.servers) {
      entries.add(Entry.of("real" + familySuffix, realServerLine(server, checks)));
    }
    String forward = pool.fallbackForward.orElse(pool.forward);
    pool.fallback.ifPresent(
        f -> entries.add(Entry.of("fallback" + familySuffix, f + " " + forward)));
    entries.add(Entry.of("scheduler", pool.scheduler));
    if (!pool.flags.isEmpty()) {
      entries.add(Entry.of("schedflags", String.join(",", pool.flags)));
    }
    entries.add(Entry.of("protocol", mark ? "fwm" : pool.protocol.orElseThrow()));
    pool.persistent.ifPresent(n -> entries.add(Entry.of("persistent", "" + n)));
    pool.netmask.ifPresent(mask -> entries.add(Entry.of("netmask", mask)));
    if (pool.onePacket) {
      entries.add(Entry.of("ops", "yes"));
    }
    addSharedSetting("quiescent", checks, entries);
    addSharedSetting("checktype", checks, entries);
    addSharedSetting("service", checks, entries);
    checks.request.ifPresent(text -> entries.add(Entry.of("request", quoted(text))));
    addSharedSetting("digest", checks, entries);
    Optional.ofNullable(checks.serviceSettings.get("virtualhost"))
        .ifPresent(name -> entries.add(Entry.of("virtualhost", quoted(name))));
    addSharedSetting("dynamicweight", checks, entries);
    addSharedSetting("checkport", checks, entries);
    addSharedSetting("checktimeout", checks, entries);
    addSharedSetting("checkinterval", checks, entries);
    addSharedSetting("failurecount", checks, entries);
    addSharedSetting("status", checks, entries);
    addSharedSetting("alpha", checks, entries);
    pool.quorum.forEach((directive, value) -> entries.add(Entry.of(directive, value)));
    return entries;
  }

  private static String realServerLine(ServerPool.Server server, SharedChecks checks) {
    String requestOverride =
        server.request.isEmpty() || server.request.equals(checks.request)
            ? ""
            : " " + quoted(server.request.get()) + ", \"\"";
    return server.address()
        + " "
        + server.forward
        + checks.serverOptions(server)
        + " "
        + server.weight
        + requestOverride
        + server.limits;
  }

  private static void addSharedSetting(String directive, SharedChecks checks, List<Entry> entries) {
    Optional.ofNullable(checks.serviceSettings.get(directive))
        .ifPresent(value -> entries.add(Entry.of(directive, value)));
  }

  private static String quoted(String text) {
    return "\"" + ConfigText.beforeAnyOf("\"", text) + "\"";
  }
}
