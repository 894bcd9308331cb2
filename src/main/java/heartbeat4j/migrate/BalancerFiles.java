package heartbeat4j.migrate;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.director.config.FileLayout;
import heartbeat4j.director.config.FileLayout.Entry;
import heartbeat4j.director.config.FileLayout.Service;
import heartbeat4j.migrate.BalancerWriter.Made;
import heartbeat4j.migrate.keepalived.GlobalDefs;
import heartbeat4j.migrate.keepalived.KeepalivedConfig;
import heartbeat4j.migrate.keepalived.ServerPool;
import heartbeat4j.migrate.syntax.Remarks;
import heartbeat4j.migrate.syntax.SyntaxProblems;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Writes ldirectord.cf from the virtual servers of all hosts, and the script beside it. */
final class BalancerFiles {
    /** keepalived looks at servers once a minute unless told otherwise. */
    private static final String INTERVAL_SECONDS = "60";

    private static final String RETRY_DELAY =
            """
            failed health checks are retried after checkinterval, not after delay_before_retry, \
            so a dead server can stay in service longer; lower checkinterval or failurecount to \
            compensate""";

    private final List<KeepalivedConfig> hosts;
    private final SyntaxProblems mistakes;
    private final Remarks notes;
    private final CheckScript script = new CheckScript();
    private final Map<String, Made> services = new LinkedHashMap<>();
    private final List<ServerPool> pools = new ArrayList<>();

    private BalancerFiles(List<KeepalivedConfig> hosts, SyntaxProblems mistakes, Remarks notes) {
        this.hosts = hosts;
        this.mistakes = mistakes;
        this.notes = notes;
    }

    /** By name; nothing when no virtual server can be taken over. */
    static Map<String, String> of(
            List<KeepalivedConfig> hosts, SyntaxProblems mistakes, Remarks notes) {
        BalancerFiles files = new BalancerFiles(hosts, mistakes, notes);
        hosts.forEach(files::add);
        files.noteRetryDelay();
        return files.services.isEmpty() ? Map.of() : files.texts();
    }

    private void add(KeepalivedConfig host) {
        boolean first = services.isEmpty();
        // What is for other hosts comes into the script only with a service of theirs.
        CheckScript own = first ? script : new CheckScript();
        for (Made made : BalancerWriter.of(host, own, mistakes, notes)) {
            pools.add(made.pool());
            Made before = services.putIfAbsent(made.key(), made);
            if (before != null) {
                compare(before, made, host);
            } else if (!first || host != hosts.getFirst()) {
                notes.different(
                        made.pool().place,
                        "%s: only %s has this virtual_server; ldirectord.cf has it for all nodes",
                        made.service().title().getLast().value(),
                        host.node);
            }
        }
        script.addAll(own);
    }

    private void compare(Made before, Made made, KeepalivedConfig host) {
        List<Entry> written = before.service().entries();
        List<Entry> own = made.service().entries();
        for (int i = 0; i < own.size(); i++) {
            boolean server = i < made.pool().servers.size();
            if (!written.contains(own.get(i))) {
                notes.leftOut(
                        server ? made.pool().servers.get(i).place : made.pool().place,
                        "only %s has this; write it into ldirectord.cf there if it is meant: %s ="
                                + " %s",
                        host.node,
                        own.get(i).name(),
                        ConfigText.visible(own.get(i).value()));
            }
        }
        for (int i = 0; i < before.pool().servers.size(); i++) {
            if (!own.contains(written.get(i))) {
                notes.different(
                        before.pool().servers.get(i).place,
                        "%s does not have this, and gets it with ldirectord.cf: %s = %s",
                        host.node,
                        written.get(i).name(),
                        ConfigText.visible(written.get(i).value()));
            }
        }
    }

    /** Once, since it applies to nearly every health check. */
    private void noteRetryDelay() {
        pools.stream()
                .flatMap(pool -> pool.servers.stream())
                .flatMap(server -> server.quickRetry.stream())
                .findFirst()
                .ifPresent(place -> notes.different(place, "%s", RETRY_DELAY));
    }

    private Map<String, String> texts() {
        String origin = ConfigText.visible(hosts.getFirst().shortFile());
        List<Entry> globals = new ArrayList<>();
        globals.add(Entry.comment("# Made by \"ha import\" from " + origin + " of keepalived."));
        List<Service> made = services.values().stream().map(Made::service).toList();
        String interval = interval(made);
        List<Service> all = made.stream().map(service -> without(interval, service)).toList();
        if (all.stream().flatMap(s -> s.entries().stream()).anyMatch(BalancerFiles::hasOwnWords)) {
            globals.add(
                    Entry.comment(
                            "# Words like checkport:8081 are for one server; ldirectord skips"
                                    + " them."));
        }
        globals.add(Entry.of("checkinterval", interval));
        hosts.stream()
                .map(host -> host.globals)
                .filter(GlobalDefs::mailsAboutServers)
                .map(defs -> defs.mailTo)
                .findFirst()
                .ifPresent(
                        to ->
                                globals.add(
                                        Entry.of(
                                                "emailalert",
                                                "\"" + String.join(", ", to) + "\"")));
        String text = DataPlaneDirective.addTo(new FileLayout(globals, all)).text();
        // Its reader has the last word.
        LdirectordImport.read(LdirectordImport.LDIRECTORD_CF, text, mistakes, notes);
        Map<String, String> files = new LinkedHashMap<>();
        files.put(LdirectordImport.LDIRECTORD_CF, text);
        if (!script.isEmpty()) {
            files.put(CheckScript.NAME, script.text(origin));
        }
        return files;
    }

    private static boolean hasOwnWords(Entry entry) {
        return entry.name().startsWith("real") && entry.value().matches("\\S+ \\w+ [a-z]+:.*");
    }

    /** That of the first service; others that differ have their own. */
    private static String interval(List<Service> services) {
        return services.stream()
                .flatMap(service -> service.entries().stream())
                .filter(BalancerFiles::isInterval)
                .map(Entry::value)
                .findFirst()
                .orElse(INTERVAL_SECONDS);
    }

    private static boolean isInterval(Entry entry) {
        return entry.name().equals("checkinterval");
    }

    private static Service without(String interval, Service service) {
        return new Service(
                service.title(),
                service.entries().stream()
                        .filter(e -> !isInterval(e) || !e.value().equals(interval))
                        .toList());
    }
}
