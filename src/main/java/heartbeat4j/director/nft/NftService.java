package heartbeat4j.director.nft;

import heartbeat4j.director.model.Endpoint;
import heartbeat4j.director.model.ForwardingMethod;
import heartbeat4j.director.model.RealServer;
import heartbeat4j.director.model.ServiceAddress;
import heartbeat4j.director.model.VirtualService;
import heartbeat4j.director.model.VirtualService.Fallback;
import heartbeat4j.director.nft.NftTransaction.Element;
import heartbeat4j.director.nft.NftTransaction.Family;

import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * A virtual service as nftables represents it; equal values have the same elements there.
 *
 * @param number used in the names of its chains
 * @param marks by server
 * @param shared servers that other services use too, so that a reply does not identify the service
 * @param local direct routing servers that are this node
 * @param clientProbes the shared servers whose connections are recovered by probing the client
 * @param count the number of slots, where both load balancers must choose the same server
 */
record NftService(
        int number,
        VirtualService service,
        NftScheduler scheduler,
        Map<Endpoint, Integer> marks,
        Set<Endpoint> shared,
        Set<Endpoint> local,
        Map<Endpoint, ClientProbeStep> clientProbes,
        int count) {
    /**
     * This service's position among those that probe the clients of a shared server.
     *
     * @param first the client is probed for this service first
     * @param next the server's mark in the next service; 0 if this is the last
     */
    record ClientProbeStep(boolean first, int next) {}

    String name() {
        return "s" + number;
    }

    boolean v6() {
        return service.virtual().v6();
    }

    int mark(Endpoint server) {
        return marks.get(server);
    }

    /** Whether it has direct routing servers, which are handled in a separate table. */
    boolean hasGates() {
        return LocalServers.gates(service).findAny().isPresent();
    }

    static boolean isGate(Fallback fallback) {
        return fallback.forward() == ForwardingMethod.GATE
                && !fallback.endpoint().address().isLoopbackAddress();
    }

    /** Whether it also needs the table of its address family. */
    boolean needsFamilyTable() {
        return hasGates() || !clientProbes.isEmpty();
    }

    Family family() {
        return v6() ? Family.IP6 : Family.IP;
    }

    // --- elements of the shared maps -----------------------------------------------------------

    /** These depend only on the configuration, not on server health. */
    Set<Element> elements() {
        Set<Element> elements = new LinkedHashSet<>();
        String v = v6() ? "6" : "4";
        switch (service.virtual()) {
            case ServiceAddress.Address a -> {
                addDispatch(elements, "services" + v, "known" + v, key(a));
                add(elements, "virtual" + v, key(a), "");
                if (hasGates()) {
                    add(elements, "gated" + v, key(a), "goto " + name() + ServiceRules.LOCAL);
                }
            }
            case ServiceAddress.Mark m -> {
                addDispatch(elements, "marked" + v, "known_marked" + v, "" + m.number());
                add(elements, "marks" + v, "" + m.number(), "");
            }
        }
        for (RealServer server : service.servers()) {
            if (server.forward() == ForwardingMethod.MASQ) {
                server(elements, v, server.endpoint(), !shared.contains(server.endpoint()));
            }
        }
        service.fallback().ifPresent(fallback -> fallback(elements, v, fallback));
        if (hasGates()) {
            gates(elements, v);
        }
        clientProbes.forEach((server, its) -> addClientProbe(elements, server, its));
        return elements;
    }

    private static void add(Set<Element> elements, String map, String key, String data) {
        elements.add(new Element(Family.INET, map, key, data));
    }

    private void addDispatch(Set<Element> elements, String begins, String known, String key) {
        add(elements, begins, key, "jump " + name());
        if (scheduler.isDeterministic()) {
            add(elements, known, key, "jump " + name());
        }
    }

    private void server(Set<Element> elements, String v, Endpoint server, boolean single) {
        String mark = NftTable.hex(mark(server));
        if (server.address().isLoopbackAddress()) {
            boolean same =
                    !(service.virtual() instanceof ServiceAddress.Address a)
                            || a.endpoint().port() == server.port();
            add(elements, same ? "accepted" : "here", mark, same ? "" : "" + server.port());
            return;
        }
        if (server.port() == 0) {
            add(elements, "host" + v, mark, NftTable.bare(server.address()));
            return;
        }
        add(elements, "to" + v, mark, pair(server));
        if (single
                && service.virtual()
                        instanceof ServiceAddress.Address(var protocol, Endpoint virtual)
                && protocol == ServiceAddress.Protocol.TCP) {
            String row = NftTable.hex(mark(server) & ServerMarks.ROW_MASK);
            add(elements, "from" + v, pair(server), mark);
            add(elements, "origin" + v, row, pair(virtual));
            add(elements, "address" + v, row, NftTable.bare(virtual.address()));
            add(elements, "port" + v, row, "" + virtual.port());
        }
    }

    private void addClientProbe(Set<Element> elements, Endpoint server, ClientProbeStep its) {
        if (service.virtual() instanceof ServiceAddress.Address(_, Endpoint virtual)) {
            String mark = NftTable.hex(mark(server));
            String row = NftTable.hex(mark(server) & ServerMarks.ROW_MASK);
            if (its.first()) {
                elements.add(new Element(family(), "shared", pair(server), mark));
            }
            if (its.next() != 0) {
                elements.add(new Element(family(), "next", mark, NftTable.hex(its.next())));
            }
            String address = NftTable.bare(virtual.address());
            elements.add(new Element(family(), "address", row, address));
            elements.add(new Element(family(), "port", row, "" + virtual.port()));
        }
    }

    private void fallback(Set<Element> elements, String v, Fallback fallback) {
        Endpoint endpoint = fallback.endpoint();
        if (!isGate(fallback)
                && service.servers().stream().noneMatch(s -> s.endpoint().equals(endpoint))) {
            server(elements, v, endpoint, false);
        }
    }

    private void gates(Set<Element> elements, String v) {
        LocalServers.gates(service).forEach(server -> gate(elements, v, server));
        String here = "goto " + name();
        elements.add(
                switch (service.virtual()) {
                    case ServiceAddress.Address a ->
                            new Element(family(), "services", key(a), here);
                    case ServiceAddress.Mark m ->
                            new Element(family(), "marked", "" + m.number(), here);
                });
    }

    private void gate(Set<Element> elements, String v, Endpoint server) {
        String mark = NftTable.hex(mark(server));
        if (local.contains(server)) {
            elements.add(new Element(family(), "local", mark, ""));
            add(elements, "accepted", mark, "");
        } else {
            elements.add(new Element(family(), "gates", mark, NftTable.bare(server.address())));
            // For clients on this node.
            server(elements, v, server, false);
        }
    }

    private static String key(ServiceAddress.Address address) {
        Endpoint at = address.endpoint();
        return NftTable.bare(at.address()) + " . " + address.protocol().word() + " . " + at.port();
    }

    private static String pair(Endpoint endpoint) {
        return NftTable.bare(endpoint.address()) + " . " + endpoint.port();
    }
}
