package heartbeat4j.migrate;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.diagnostics.Problems;
import heartbeat4j.director.config.FileLayout;
import heartbeat4j.director.config.FileLayout.Entry;
import heartbeat4j.director.config.FileLayout.Service;
import heartbeat4j.migrate.BalancerWriter.GeneratedService;
import heartbeat4j.migrate.keepalived.GlobalDefs;
import heartbeat4j.migrate.keepalived.KeepalivedConfig;
import heartbeat4j.migrate.keepalived.ServerPool;
import heartbeat4j.migrate.syntax.Remarks;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Generates ldirectord.cf and its check script from the virtual servers of all hosts. */
final class BalancerFiles {
    /** keepalived's default health check interval (delay_loop). */
    private static final String INTERVAL_SECONDS = "60";

    private static final String RETRY_DELAY =
            """
            failed health checks are retried after checkinterval, not after delay_before_retry, \
            so a dead server can stay in service longer; lower checkinterval or failurecount to \
            compensate""";

    private final List<KeepalivedConfig> hosts;
    private final Problems problems;
    private final Remarks remarks;
    private final CheckScript script = new CheckScript();
    private final Map<String, GeneratedService> services = new LinkedHashMap<>();
    private final List<ServerPool> pools = new ArrayList<>();

    private BalancerFiles(List<KeepalivedConfig> hosts, Problems problems, Remarks remarks) {
        this.hosts = hosts;
        this.problems = problems;
        this.remarks = remarks;
    }

    /** Returns the generated files by name; empty if no virtual server can be imported. */
    static Map<String, String> generate(
            List<KeepalivedConfig> hosts, Problems problems, Remarks remarks) {
        BalancerFiles files = new BalancerFiles(hosts, problems, remarks);
        hosts.forEach(files::addServicesOf);
        files.reportChangedRetryDelay();
        return files.services.isEmpty() ? Map.of() : files.renderFiles();
    }

    private void addServicesOf(KeepalivedConfig host) {
        boolean first = services.isEmpty();
        // Another host's commands are collected separately and merged without duplicates.
        CheckScript hostScript = first ? script : new CheckScript();
        for (GeneratedService generated :
                BalancerWriter.generate(host, hostScript, problems, remarks)) {
            pools.add(generated.pool());
            GeneratedService existing =
                    services.putIfAbsent(generated.addressAndProtocol(), generated);
            if (existing != null) {
                reportDifferences(existing, generated, host);
            } else if (!first || host != hosts.getFirst()) {
                remarks.reportDifferent(
                        generated.pool().place,
                        "%s: only %s has this virtual_server; ldirectord.cf now defines it on all"
                                + " nodes",
                        generated.service().title().getLast().value(),
                        host.node);
            }
        }
        script.addAll(hostScript);
    }

    private void reportDifferences(
            GeneratedService existing, GeneratedService generated, KeepalivedConfig host) {
        List<Entry> written = existing.service().entries();
        List<Entry> hostEntries = generated.service().entries();
        for (int i = 0; i < hostEntries.size(); i++) {
            boolean server = i < generated.pool().servers.size();
            if (!written.contains(hostEntries.get(i))) {
                remarks.reportOmitted(
                        server ? generated.pool().servers.get(i).place : generated.pool().place,
                        "only %s has this setting; if it is needed, add it to ldirectord.cf on"
                                + " that node: %s = %s",
                        host.node,
                        hostEntries.get(i).name(),
                        ConfigText.printable(hostEntries.get(i).value()));
            }
        }
        for (int i = 0; i < existing.pool().servers.size(); i++) {
            if (!hostEntries.contains(written.get(i))) {
                remarks.reportDifferent(
                        existing.pool().servers.get(i).place,
                        "%s did not have this setting, but the shared ldirectord.cf does: %s = %s",
                        host.node,
                        written.get(i).name(),
                        ConfigText.printable(written.get(i).value()));
            }
        }
    }

    /**
     * Reports the changed retry delay only once, because it applies to nearly every health check.
     */
    private void reportChangedRetryDelay() {
        pools.stream()
                .flatMap(pool -> pool.servers.stream())
                .flatMap(server -> server.quickRetry.stream())
                .findFirst()
                .ifPresent(place -> remarks.reportDifferent(place, "%s", RETRY_DELAY));
    }

    private Map<String, String> renderFiles() {
        String origin = ConfigText.printable(hosts.getFirst().fileName());
        List<Entry> globals = new ArrayList<>();
        globals.add(
                Entry.comment("# Generated by \"ha import\" from " + origin + " (keepalived)."));
        List<Service> generated =
                services.values().stream().map(GeneratedService::service).toList();
        String interval = globalCheckInterval(generated);
        List<Service> all =
                generated.stream()
                        .map(service -> withoutRedundantInterval(interval, service))
                        .toList();
        if (all.stream()
                .flatMap(s -> s.entries().stream())
                .anyMatch(BalancerFiles::hasServerOptions)) {
            globals.add(
                    Entry.comment(
                            "# Options like checkport:8081 apply to one real server; ldirectord"
                                    + " ignores them."));
        }
        globals.add(Entry.of("checkinterval", interval));
        hosts.stream()
                .map(host -> host.globals)
                .filter(GlobalDefs::isCheckerAlertEnabled)
                .map(defs -> defs.mailTo)
                .findFirst()
                .ifPresent(
                        to ->
                                globals.add(
                                        Entry.of(
                                                "emailalert",
                                                "\"" + String.join(", ", to) + "\"")));
        String text = DataPlaneDirective.addTo(new FileLayout(globals, all)).canonicalText();
        // Run the result through the ldirectord.cf parser to report any remaining problems.
        LdirectordImport.parseAndReportProblems(
                LdirectordImport.LDIRECTORD_CF, text, problems, remarks);
        Map<String, String> files = new LinkedHashMap<>();
        files.put(LdirectordImport.LDIRECTORD_CF, text);
        if (!script.isEmpty()) {
            files.put(CheckScript.NAME, script.render(origin));
        }
        return files;
    }

    private static boolean hasServerOptions(Entry entry) {
        return entry.name().startsWith("real") && entry.value().matches("\\S+ \\w+ [a-z]+:.*");
    }

    /** The first service's interval becomes the global one; other services may override it. */
    private static String globalCheckInterval(List<Service> services) {
        return services.stream()
                .flatMap(service -> service.entries().stream())
                .filter(BalancerFiles::isCheckInterval)
                .map(Entry::value)
                .findFirst()
                .orElse(INTERVAL_SECONDS);
    }

    private static boolean isCheckInterval(Entry entry) {
        return entry.name().equals("checkinterval");
    }

    private static Service withoutRedundantInterval(String interval, Service service) {
        return new Service(
                service.title(),
                service.entries().stream()
                        .filter(e -> !isCheckInterval(e) || !e.value().equals(interval))
                        .toList());
    }
}
