package heartbeat4j.director.config;

import heartbeat4j.director.model.DataPlaneKind;
import heartbeat4j.director.model.DirectorFile;
import heartbeat4j.director.model.Endpoint;
import heartbeat4j.director.model.FileText;
import heartbeat4j.director.model.ForwardingMethod;
import heartbeat4j.director.model.RealServer;
import heartbeat4j.director.model.ServerCheck;
import heartbeat4j.director.model.SyncSettings;
import heartbeat4j.director.model.VirtualService;
import heartbeat4j.director.nft.PassiveHealthCheck;
import heartbeat4j.director.nft.SharedServers;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Describes the meaning of an ldirectord.cf for {@code ha check}. */
public final class DirectorExplanation {
    /** Of more servers only the first and the last are named. */
    private static final int SERVERS_SHOWN = 6;

    private DirectorExplanation() {}

    public static List<String> of(DirectorFile file) {
        List<String> lines = new ArrayList<>();
        boolean ipvs = file.dataPlane() == DataPlaneKind.IPVS;
        if (ipvs) {
            lines.add("the data plane is IPVS; " + synchronisation(file.sync()));
        }
        for (VirtualService service : file.services()) {
            lines.add("service " + service.virtual() + ": " + sharing(service, ipvs));
            lines.addAll(looks(service));
            if (service.passive() && !ipvs) {
                lines.add(
                        "  one is also out when %d clients in a row fail"
                                .formatted(PassiveHealthCheck.FAILURES));
            }
            if (!service.alerts().to().isEmpty()) {
                lines.add("  mails about them go to " + String.join(", ", service.alerts().to()));
            }
            lines.add("  when " + few(service) + ": " + lastResort(service));
        }
        lines.addAll(needs(file));
        return lines;
    }

    private static String synchronisation(SyncSettings sync) {
        if (sync.off()) {
            return "connections are not synchronised, and end at a takeover";
        }
        return "connections are synchronised between the nodes by unauthenticated multicast on "
                + sync.device()
                        .orElse("the network of the real servers, or else of the virtual IPs");
    }

    /** What the file cannot say, since it is done at the servers. */
    private static List<String> needs(DirectorFile file) {
        List<String> needs = new ArrayList<>();
        List<RealServer> all =
                file.services().stream().flatMap(service -> service.servers().stream()).toList();
        boolean ipvs = file.dataPlane() == DataPlaneKind.IPVS;
        boolean masq = all.stream().anyMatch(server -> server.forward() == ForwardingMethod.MASQ);
        if (masq && ipvs) {
            needs.add(
                    "servers with masq need an address that moves with the virtual IP"
                            + " as their default route");
        } else if (masq) {
            needs.add(
                    "servers with masq need an address that moves with the virtual one as their"
                            + " default route, and TCP keep-alive probes; then connections go on"
                            + " when the director changes");
        }
        if (all.stream().anyMatch(server -> server.forward() == ForwardingMethod.GATE)) {
            needs.add(
                    "servers with gate need the virtual address on lo, without answering ARP for"
                            + " it");
        }
        if (all.stream().anyMatch(server -> server.forward() == ForwardingMethod.IPIP)) {
            needs.add(
                    "servers with ipip need the virtual IP on a tunnel interface"
                            + " (tunl0, or ip6tnl0 for IPv6), with rp_filter off for it");
        }
        List<Endpoint> lost = ipvs ? List.of() : new SharedServers(file).lost();
        if (!lost.isEmpty()) {
            needs.add(
                    ("connections to %s end when the director changes: a mark and another service,"
                                    + " or more than %d services, have it; give it a port for each")
                            .formatted(few(lost), SharedServers.SERVICES_MAX));
        }
        return needs;
    }

    private static String few(List<Endpoint> servers) {
        String first = servers.getFirst().toString();
        return servers.size() == 1
                ? first
                : first + " and " + (servers.size() - 1) + " more servers";
    }

    private static String sharing(VirtualService service, boolean ipvs) {
        if (service.servers().isEmpty()) {
            return "has no server";
        }
        String stay =
                service.persistentSeconds().isEmpty()
                        ? ""
                        : "; a client stays at its server for "
                                + service.persistentSeconds().getAsInt()
                                + " s";
        return "new connections go "
                + scheduler(
                        !ipvs && DataPlaneLimits.isWeightedRr(service)
                                ? "wrr"
                                : service.scheduler())
                + " to "
                + servers(service.servers())
                + stay;
    }

    private static String scheduler(String name) {
        return switch (name) {
            case "rr" -> "in turn";
            case "wrr" -> "in turn, by weight,";
            case "lc" -> "where the fewest are open,";
            case "wlc" -> "where the fewest are open for the weight,";
            case "sh" -> "by the client's address";
            case "mh" -> "by the client's address, with few moves when servers change,";
            default -> "by the scheduler " + name;
        };
    }

    private static String servers(List<RealServer> servers) {
        if (servers.size() > SERVERS_SHOWN) {
            return "%d servers from %s to %s"
                    .formatted(
                            servers.size(),
                            servers.getFirst().endpoint(),
                            servers.getLast().endpoint());
        }
        return servers.stream().map(DirectorExplanation::server).collect(Collectors.joining(", "));
    }

    private static String server(RealServer server) {
        int most = server.most().orElse(0);
        return "%s (%s, weight %d%s)"
                .formatted(
                        server.endpoint(),
                        server.forward().word(),
                        server.weight(),
                        most == 0 ? "" : ", full with " + most + " connections");
    }

    /** Servers that are looked at alike have one line. */
    private static List<String> looks(VirtualService service) {
        Map<String, List<String>> hosts = new LinkedHashMap<>();
        for (RealServer server : service.servers()) {
            String fall =
                    server.fall() == 1
                            ? "out at the first failure"
                            : "out after " + server.fall() + " failures in a row";
            if (server.rise() > 1) {
                fall += ", in again after " + server.rise() + " successes";
            }
            String words =
                    server.look() instanceof ServerCheck.Fixed(boolean good)
                            ? "not looked at, and always " + (good ? "in" : "out")
                            : "looked at every %s: %s; %s"
                                    .formatted(
                                            seconds(server.interval()), look(server.look()), fall);
            words += server.agent().map(agent -> "; " + look(agent)).orElse("");
            hosts.computeIfAbsent(words, _ -> new ArrayList<>()).add(server.endpoint().toString());
        }
        return hosts.entrySet().stream()
                .map(entry -> "  " + subject(entry.getValue(), hosts.size() == 1) + entry.getKey())
                .toList();
    }

    private static String subject(List<String> hosts, boolean all) {
        String who = all ? "each server" : String.join(", ", hosts);
        return who + (all || hosts.size() == 1 ? " is " : " are ");
    }

    private static String look(ServerCheck check) {
        return switch (check) {
            case ServerCheck.Fixed(boolean good) -> good ? "always good" : "always bad";
            case ServerCheck.Ping p ->
                    (p.attempts() == 1
                                    ? "an answer to ping"
                                    : "an answer to one of %d pings, each".formatted(p.attempts()))
                            + " within "
                            + seconds(p.timeout());
            case ServerCheck.Connect c ->
                    "port %d takes a connection within %s"
                            .formatted(c.server().port(), seconds(c.timeout()));
            case ServerCheck.Program p ->
                    "\"%s\" ends with exit code 0 within %s"
                            .formatted(p.command(), seconds(p.timeout()));
            case ServerCheck.Page p -> page(p);
            case ServerCheck.Talk t ->
                    "%s at port %d is answered within %s%s"
                            .formatted(
                                    t.kind().word(),
                                    t.server().port(),
                                    seconds(t.timeout()),
                                    matching(t.receive()));
            case ServerCheck.Agent a ->
                    "its agent at port %d is heard".formatted(a.server().port());
            case ServerCheck.Alternating a ->
                    "%d times %s, then once %s"
                            .formatted(a.cheap(), look(a.often()), look(a.seldom()));
        };
    }

    private static String page(ServerCheck.Page page) {
        return "%s %s by %s from port %d is answered with %s within %s%s"
                .formatted(
                        page.method(),
                        page.request(),
                        page.scheme().name().toLowerCase(Locale.ROOT),
                        page.server().port(),
                        page.good(),
                        seconds(page.timeout()),
                        matching(page.receive()));
    }

    private static String matching(Optional<String> receive) {
        return receive.map(text -> ", and matches \"" + FileText.decoded(text) + "\"").orElse("");
    }

    private static String few(VirtualService service) {
        int least = Math.max(1, service.quorum() - service.hysteresis());
        if (service.quorum() + service.hysteresis() == 1) {
            return "no server is left";
        }
        return "the servers that work weigh less than %d, until they weigh %d"
                .formatted(least, service.quorum() + service.hysteresis());
    }

    private static String lastResort(VirtualService service) {
        String told =
                service.fallbackCommand()
                        .map(command -> "; \"" + command + "\" is told")
                        .orElse("");
        String refused = service.quorum() == 1 ? "they are refused" : "the others go on alone";
        return service.fallback().map(f -> "they go to " + f).orElse(refused) + told;
    }

    private static String seconds(Duration time) {
        return time.toSeconds() + " s";
    }
}
