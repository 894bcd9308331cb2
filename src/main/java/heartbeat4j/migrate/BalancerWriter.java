package heartbeat4j.migrate;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.diagnostics.Problems;
import heartbeat4j.director.config.FileLayout.Entry;
import heartbeat4j.director.config.FileLayout.Service;
import heartbeat4j.migrate.keepalived.KeepalivedConfig;
import heartbeat4j.migrate.keepalived.ServerPool;
import heartbeat4j.migrate.keepalived.ServerPoolReader;
import heartbeat4j.migrate.keepalived.VirtualServer;
import heartbeat4j.migrate.syntax.Remarks;
import heartbeat4j.migrate.syntax.Statement;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Translates the virtual servers of one host into ldirectord.cf directives. */
final class BalancerWriter {
    /** Without a receive pattern, ldirectord fails every DNS health check. */
    private static final String ANY_ADDRESS = ".";

    private final KeepalivedConfig host;
    private final CheckScript script;
    private final Problems problems;
    private final Remarks remarks;
    private final List<GeneratedService> generated = new ArrayList<>();

    private BalancerWriter(
            KeepalivedConfig host, CheckScript script, Problems problems, Remarks remarks) {
        this.host = host;
        this.script = script;
        this.problems = problems;
        this.remarks = remarks;
    }

    /** A generated virtual service and the server pool that it came from. */
    record GeneratedService(Service service, ServerPool pool) {
        /** Identifies the service by address and protocol. */
        String addressAndProtocol() {
            return service.title().getLast().value() + " " + pool.protocol.orElse("");
        }
    }

    /**
     * Translates the virtual servers in file order.
     *
     * @param script collects the MISC_CHECK commands
     */
    static List<GeneratedService> generate(
            KeepalivedConfig host, CheckScript script, Problems problems, Remarks remarks) {
        BalancerWriter writer = new BalancerWriter(host, script, problems, remarks);
        host.virtualServers.forEach(writer::addVirtualServer);
        return writer.generated;
    }

    private void addVirtualServer(Statement block) {
        ServerPool pool = new ServerPoolReader(block, problems, remarks).read();
        List<VirtualServer> addresses = VirtualServer.of(block, host, problems, remarks);
        if (pool.protocol.isEmpty() || addresses.isEmpty()) {
            return;
        }
        SharedChecks checks = new SharedChecks(pool, remarks);
        for (VirtualServer address : addresses) {
            // A firewall mark service has the address family of its real servers.
            boolean v6 =
                    address.mark()
                            ? pool.servers.stream().anyMatch(server -> !server.host.v4())
                            : address.title().startsWith("[");
            if (pool.servers.stream().anyMatch(server -> server.host.v4() == v6)) {
                remarks.reportOmitted(
                        address.place(),
                        "%s: ldirectord requires real servers of the same address family (IPv4 or"
                                + " IPv6)",
                        address.title());
                continue;
            }
            String familySuffix = v6 ? "6" : "";
            Service service =
                    new Service(
                            List.of(Entry.of("virtual" + familySuffix, address.title())),
                            serviceDirectives(pool, checks, familySuffix, address.mark()));
            if (generated.stream()
                    .anyMatch(
                            other ->
                                    other.addressAndProtocol()
                                            .equals(
                                                    new GeneratedService(service, pool)
                                                            .addressAndProtocol()))) {
                remarks.reportOmitted(
                        address.place(),
                        "%s: duplicate virtual_server; the first definition is used",
                        address.title());
                block.markReported();
                continue;
            }
            generated.add(new GeneratedService(service, pool));
            script.addChecksOf(address.scriptArgument(), pool);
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
        if ("dns".equals(checks.serviceSettings.get("service"))) {
            entries.add(Entry.of("receive", quoted(ANY_ADDRESS)));
        }
        Optional.ofNullable(checks.serviceSettings.get("virtualhost"))
                .ifPresent(name -> entries.add(Entry.of("virtualhost", quoted(name))));
        if (pool.servers.stream().anyMatch(server -> server.check.isPresent())) {
            entries.add(Entry.of("checkcommand", quoted(CheckScript.PATH)));
        }
        addSharedSetting("checkport", checks, entries);
        addSharedSetting("checktimeout", checks, entries);
        addSharedSetting("checkinterval", checks, entries);
        addSharedSetting("failurecount", checks, entries);
        addSharedSetting("status", checks, entries);
        pool.quorum.forEach((directive, value) -> entries.add(Entry.of(directive, value)));
        return entries;
    }

    private static String realServerLine(ServerPool.Server server, SharedChecks checks) {
        String requestOverride =
                server.request.isEmpty() || server.request.equals(checks.request)
                        ? ""
                        : " "
                                + quoted(server.request.get())
                                + ", "
                                + quoted(receivePattern(server));
        return server.address()
                + " "
                + server.forward
                + checks.serverOptions(server)
                + " "
                + server.weight
                + requestOverride
                + server.limits;
    }

    private static String receivePattern(ServerPool.Server server) {
        ServerPool.Setting service = server.settings.get("service");
        return service != null && service.value().equals("dns") ? ANY_ADDRESS : "";
    }

    private static void addSharedSetting(
            String directive, SharedChecks checks, List<Entry> entries) {
        Optional.ofNullable(checks.serviceSettings.get(directive))
                .ifPresent(value -> entries.add(Entry.of(directive, value)));
    }

    private static String quoted(String text) {
        return "\"" + ConfigText.beforeAnyOf("\"", text) + "\"";
    }
}
