package heartbeat4j.director.nft;

import heartbeat4j.director.model.DirectorFile;
import heartbeat4j.director.model.Endpoint;
import heartbeat4j.director.model.ForwardingMethod;
import heartbeat4j.director.model.RealServer;
import heartbeat4j.director.model.ServiceAddress;
import heartbeat4j.director.model.TrafficDistribution;
import heartbeat4j.director.model.VirtualService;
import heartbeat4j.director.nft.NftTransaction.Element;
import heartbeat4j.director.nft.NftTransaction.Family;

import java.net.InetAddress;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Generates the nftables commands for the services of one file, either in full or as a difference.
 * Each text is one transaction.
 *
 * <p>Direct routing ({@code gate}) servers are handled at an earlier hook priority, in one table
 * per address family.
 */
public final class NftTable {
    static final String NAME = "heartbeat4j";

    private static final String INET = Family.INET.table;

    private static final String TOO_BIG = "too_big";

    /** Slot counts for hash schedulers; more slots distribute clients more evenly. */
    private static final List<Integer> SLOTS = List.of(840, 420, 240, 120, 60);

    /** With many services each gets fewer slots, so that the tables load quickly. */
    private static final int TOTAL_SLOTS_MAX = 100_000;

    /** The minimum number of slots per real server. */
    private static final int SLOTS_PER_SERVER_MIN = 4;

    private final ServerMarks marks;
    private final boolean afterIpvs;

    /** In the order of the file. */
    private final Map<ServiceAddress, NftService> services = new LinkedHashMap<>();

    /** Services that have no rules on this node; see {@link LocalServers#bypassed}. */
    private final Set<ServiceAddress> bypassed;

    /** Counts the updates; see {@link NftScheduler#slots}. */
    private int turn;

    /**
     * Services and servers that have numbers in {@code former} keep them.
     *
     * @param afterIpvs see {@link SharedChains}
     */
    NftTable(DirectorFile file, LocalServers local, boolean afterIpvs, ServerMarks former) {
        this.afterIpvs = afterIpvs;
        marks = former.next(file.services());
        bypassed = local.bypassed();
        SharedServers shared = new SharedServers(file);
        for (VirtualService service : file.services()) {
            if (!bypassed.contains(service.virtual())) {
                services.put(service.virtual(), service(service, local, shared, file));
            }
        }
    }

    private NftService service(
            VirtualService service, LocalServers local, SharedServers shared, DirectorFile file) {
        Set<Endpoint> own = new HashSet<>();
        Map<Endpoint, NftService.ClientProbeStep> clientProbes = new LinkedHashMap<>();
        for (RealServer server : service.servers()) {
            Endpoint endpoint = server.endpoint();
            if (server.forward() == ForwardingMethod.MASQ && shared.contains(endpoint)) {
                own.add(endpoint);
                shared.position(service.virtual(), endpoint)
                        .ifPresent(
                                turn -> clientProbes.put(endpoint, clientProbes(turn, endpoint)));
            }
        }
        NftScheduler choice = NftScheduler.of(service).orElse(NftScheduler.RANDOM);
        int few =
                SLOTS.stream()
                        .filter(slots -> slots * file.services().size() <= TOTAL_SLOTS_MAX)
                        .findFirst()
                        .orElse(SLOTS.getLast());
        int count = Math.max(few, SLOTS_PER_SERVER_MIN * service.servers().size());
        return new NftService(
                marks.number(service.virtual()),
                service,
                choice,
                marks.of(service.virtual()),
                own,
                LocalServers.gates(service).filter(local::contains).collect(Collectors.toSet()),
                clientProbes,
                choice.isDeterministic() ? count : 0);
    }

    private NftService.ClientProbeStep clientProbes(
            SharedServers.ProbePosition turn, Endpoint server) {
        return new NftService.ClientProbeStep(
                turn.first(), turn.next().map(next -> marks.of(next).get(server)).orElse(0));
    }

    ServerMarks marks() {
        return marks;
    }

    int mark(VirtualService service, Endpoint endpoint) {
        return marks.of(service.virtual()).get(endpoint);
    }

    /** A real server within a virtual service. */
    public record ServiceServer(VirtualService service, RealServer server) {}

    /** The server with this mark; empty for a fallback or a server no longer configured. */
    Optional<ServiceServer> place(int mark) {
        return services.values().stream()
                .map(NftService::service)
                .flatMap(
                        service ->
                                service.servers().stream().map(s -> new ServiceServer(service, s)))
                .filter(it -> mark(it.service(), it.server().endpoint()) == mark)
                .findFirst();
    }

    // --- full rule set -------------------------------------------------------------------------

    /**
     * Replaces all rules and static elements, whatever state the tables are in. The maps that
     * packets fill are kept, and with them the flows and persistent clients.
     */
    String fullRules(List<TrafficDistribution> shares) {
        StringBuilder text = new StringBuilder(SharedChains.inet(afterIpvs));
        Set<Family> families = families();
        for (Family family : List.of(Family.IP, Family.IP6)) {
            text.append(
                    families.contains(family)
                            ? SharedChains.familyTable(family, afterIpvs)
                            : remove(family));
        }
        NftTransaction change = new NftTransaction(text.toString());
        for (TrafficDistribution share : served(shares)) {
            NftService service = services.get(share.service().virtual());
            service.elements().forEach(change::add);
            rules(service).forEach(rules -> declare(rules, Map.of(), change));
            rules(service).forEach(rules -> rules.write(change, share, 0));
        }
        families.forEach(family -> change.chain(family, TOO_BIG, tooBig(family)));
        return change.text();
    }

    private List<TrafficDistribution> served(List<TrafficDistribution> shares) {
        return bypassed.isEmpty()
                ? shares
                : shares.stream().filter(it -> !bypassed.contains(it.service().virtual())).toList();
    }

    /**
     * Direct routing tracks no connections, so all servers of a virtual IP get a copy of a path MTU
     * error. Those that do not know the connection ignore it.
     */
    private String tooBig(Family family) {
        Set<String> rules = new LinkedHashSet<>();
        for (NftService service : services.values()) {
            if (service.family() == family
                    && service.service().virtual()
                            instanceof ServiceAddress.Address(_, Endpoint virtual)) {
                String match = (service.v6() ? "ip6" : "ip") + " daddr " + bare(virtual.address());
                LocalServers.gates(service.service())
                        .filter(server -> !service.local().contains(server))
                        .forEach(
                                server ->
                                        rules.add(
                                                match
                                                        + " dup to "
                                                        + bare(server.address())
                                                        + "\n"));
            }
        }
        return String.join("", rules);
    }

    /** The commands that delete the tables; they also succeed if none exist. */
    static String remove() {
        return Arrays.stream(Family.values()).map(NftTable::remove).collect(Collectors.joining());
    }

    private static String remove(Family family) {
        return "table " + family.table + "\ndelete table " + family.table + "\n";
    }

    /** The address families that need a table of their own. */
    private Set<Family> families() {
        Set<Family> families = new LinkedHashSet<>();
        services.values().stream()
                .filter(NftService::needsFamilyTable)
                .forEach(service -> families.add(service.family()));
        return families;
    }

    private static List<ServiceRules> rules(NftService service) {
        ServiceRules first = new ServiceRules(service, false);
        return service.hasGates()
                ? List.of(first, new ServiceRules(service, true))
                : List.of(first);
    }

    // --- changes -------------------------------------------------------------------------------

    /** Whether the former tables can be updated incrementally to these. */
    boolean canUpdateFrom(NftTable former) {
        return this == former
                || (afterIpvs == former.afterIpvs && families().equals(former.families()));
    }

    /**
     * The commands for an incremental update to new shares or a new configuration.
     *
     * @param former the tables in the kernel, generated for the shares {@code before}
     * @return empty when nothing changes
     */
    String change(
            NftTable former, List<TrafficDistribution> before, List<TrafficDistribution> after) {
        turn = former.turn + 1;
        NftTransaction change = new NftTransaction("");
        Map<ServiceAddress, TrafficDistribution> old = byService(before);
        if (former != this) {
            for (Family family : families()) {
                String rules = tooBig(family);
                if (!rules.equals(former.tooBig(family))) {
                    change.chain(family, TOO_BIG, rules);
                }
            }
            for (NftService gone : former.services.values()) {
                if (!services.containsKey(gone.service().virtual())) {
                    replace(gone, Optional.empty(), change);
                }
            }
        }
        for (TrafficDistribution share : served(after)) {
            ServiceAddress virtual = share.service().virtual();
            NftService service = services.get(virtual);
            NftService earlier = former.services.get(virtual);
            if (earlier == null) {
                service.elements().forEach(change::add);
                rules(service).forEach(rules -> declare(rules, Map.of(), change));
            } else if (former != this && !service.equals(earlier)) {
                replace(earlier, Optional.of(service), change);
            } else if (share.equals(old.get(virtual))) {
                continue;
            }
            rules(service).forEach(it -> it.write(change, share, earlier == null ? 0 : turn));
        }
        return change.text();
    }

    private static Map<ServiceAddress, TrafficDistribution> byService(
            List<TrafficDistribution> shares) {
        Map<ServiceAddress, TrafficDistribution> all = new HashMap<>();
        shares.forEach(share -> all.put(share.service().virtual(), share));
        return all;
    }

    private void replace(NftService earlier, Optional<NftService> now, NftTransaction change) {
        Set<Element> before = earlier.elements();
        Set<Element> after = now.map(NftService::elements).orElse(Set.of());
        before.stream().filter(Predicate.not(after::contains)).forEach(change::remove);
        after.stream().filter(Predicate.not(before::contains)).forEach(change::add);
        Map<Family, Map<String, String>> left = new HashMap<>();
        for (ServiceRules old : rules(earlier)) {
            old.names().forEach(name -> change.empty(old.family(), name));
            left.put(old.family(), old.maps());
        }
        for (ServiceRules own : now.map(NftTable::rules).orElse(List.of())) {
            Map<String, String> there = left.getOrDefault(own.family(), new HashMap<>());
            declare(own, there, change);
            there.entrySet().removeAll(own.maps().entrySet());
        }
        left.forEach((family, maps) -> maps.keySet().forEach(m -> change.dropMap(family, m)));
    }

    private static void declare(
            ServiceRules rules, Map<String, String> there, NftTransaction change) {
        rules.maps()
                .forEach(
                        (name, declaration) -> {
                            if (!declaration.equals(there.get(name))) {
                                change.map(rules.family(), name, declaration);
                            }
                        });
    }

    /** Marks that must have no connections: servers that are out, and an unused UDP fallback. */
    Set<Integer> deadMarks(List<TrafficDistribution> shares) {
        Set<Integer> dead = new HashSet<>();
        for (TrafficDistribution share : shares) {
            VirtualService service = share.service();
            boolean udp = service.virtual().isUdp();
            if (udp || share.members().size() < service.servers().size()) {
                Map<Endpoint, Integer> out = new HashMap<>(marks.of(service.virtual()));
                share.members().forEach(member -> out.remove(member.endpoint()));
                (udp ? share.fallback() : service.fallback())
                        .ifPresent(fallback -> out.remove(fallback.endpoint()));
                dead.addAll(out.values());
            }
        }
        return dead;
    }

    // --- virtual IPs ---------------------------------------------------------------------------

    /**
     * The commands that record which virtual IPs are on this node. A local one may just have been
     * taken over, so packets of connections that began elsewhere are dropped instead of reset for
     * the given time. No connection may begin while a virtual IP is moving: the server's reply
     * could go to the other load balancer, and the client's retry to another server.
     */
    String grace(Predicate<ServiceAddress> here, String time) {
        StringBuilder text = new StringBuilder();
        for (boolean v6 : List.of(false, true)) {
            String v = v6 ? "6" : "4";
            Set<String> taken = addresses(v6, here);
            Set<String> away = addresses(v6, here.negate());
            away.removeAll(taken);
            text.append("flush set " + INET + " grace" + v + "\n");
            text.append("flush set " + INET + " away" + v + "\n");
            add(text, INET + " grace" + v, taken, " timeout " + time);
            add(text, INET + " grace" + v, away, "");
            add(text, INET + " away" + v, away, "");
            text.append("flush set " + INET + " bypassed" + v + "\n");
            add(text, INET + " bypassed" + v, bypassedTcp(v6), "");
            Family family = v6 ? Family.IP6 : Family.IP;
            if (families().contains(family)) {
                text.append("flush set " + family.table + " owned\n");
                add(text, family.table + " owned", taken, "");
            }
        }
        return text.toString();
    }

    private Set<String> bypassedTcp(boolean v6) {
        Set<String> all = new TreeSet<>();
        for (ServiceAddress virtual : bypassed) {
            if (virtual instanceof ServiceAddress.Address a && a.v6() == v6 && !a.isUdp()) {
                all.add(bare(a.endpoint().address()) + " . " + a.endpoint().port());
            }
        }
        return all;
    }

    private Set<String> addresses(boolean v6, Predicate<ServiceAddress> which) {
        Set<String> addresses = new LinkedHashSet<>();
        for (ServiceAddress virtual : services.keySet()) {
            if (virtual instanceof ServiceAddress.Address a && a.v6() == v6 && which.test(a)) {
                addresses.add(bare(a.endpoint().address()));
            }
        }
        return addresses;
    }

    private static void add(StringBuilder text, String set, Set<String> addresses, String end) {
        if (!addresses.isEmpty()) {
            String all = String.join(end + ", ", addresses) + end;
            text.append("add element " + set + " { " + all + " }\n");
        }
    }

    /** The mark rows of the selected services; see {@link ServerMarks}. */
    List<Integer> rows(Predicate<ServiceAddress> which) {
        return Stream.concat(services.keySet().stream(), bypassed.stream())
                .filter(which)
                .flatMap(service -> marks.of(service).values().stream())
                .map(mark -> mark & ServerMarks.ROW_MASK)
                .distinct()
                .toList();
    }

    // --- formatting ----------------------------------------------------------------------------

    static String bare(InetAddress address) {
        return address.getHostAddress();
    }

    static String hex(int mark) {
        return "0x" + HexFormat.of().toHexDigits(mark);
    }
}
