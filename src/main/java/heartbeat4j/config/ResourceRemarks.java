package heartbeat4j.config;

import heartbeat4j.config.Problems.Place;
import heartbeat4j.core.AddressArgument;
import heartbeat4j.core.AddressLease;
import heartbeat4j.core.Group;
import heartbeat4j.core.Resource;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Warns of resources that are accepted at start and fail, or surprise, when they are needed. */
final class ResourceRemarks {
    private static final String PATTERN_CHARACTERS = "+()[]{}*?|^$\\";

    private final Draft draft;

    /** What a script heeds that takes part; "IPaddr" leaves it to "IPaddr2". */
    private static final String LEASE = "HA_ADDRESS_";

    private final Surroundings host;
    private final AddressRemarks addresses;
    private final BootServices boot;
    private final SystemdUnits units;
    private final AgentChecks agents;
    private final ExclusionChecks exclusion;
    private final Map<String, Place> places = new HashMap<>();

    /** Each script is looked for once. */
    private final Map<String, Optional<String>> scripts = new HashMap<>();

    private final Set<String> judged = new HashSet<>();

    ResourceRemarks(Draft draft) {
        this.draft = draft;
        this.host = draft.surroundings;
        this.addresses = new AddressRemarks(host);
        this.exclusion = new ExclusionChecks(draft);
        this.boot = new BootServices(host);
        this.units = new SystemdUnits(host);
        this.agents = new AgentChecks(host);
    }

    void on(Place place, Group group) {
        String key = group.name().text();
        places.put(key, place);
        if (key.chars().anyMatch(c -> PATTERN_CHARACTERS.indexOf(c) >= 0)) {
            place.warn(
                    "Heartbeat reads the first resource %s as a pattern and never starts this"
                            + " group; heartbeat4j takes it literally",
                    Texts.quoted(key));
        }
        group.resources().forEach(resource -> on(place, resource));
        exclusion.on(place, group);
    }

    private void on(Place place, Resource resource) {
        String shown = Texts.quoted(resource.text());
        String script = resource.script();
        if (script.endsWith("\\")) {
            place.warn("%s: a backslash continues a line only as its very last character", shown);
            return;
        }
        Optional<String> path = scripts.computeIfAbsent(script, host::resourceScriptPath);
        if (script.equals("director") || (path.isEmpty() && script.equals("ldirectord"))) {
            // The daemon itself is the load balancer.
            return;
        }
        if (path.isEmpty()) {
            withoutScript(place, resource);
        } else if (judged.add(script)) {
            SafeFiles.warn(host, place, path.get(), true);
            boot.starting(script).ifPresent(where -> startsAtBoot(place, script, where));
            AddressArgument.of(resource).ifPresent(_ -> lease(place, script, path.get()));
        }
        if (script.equals("OCF") && path.isPresent() && host.filesAreKnown()) {
            agents.ocf(place, resource);
        }
        if (script.startsWith("IPv6addr") && resource.arguments().size() != 1) {
            place.warn("%s: \"::\" separates arguments; write the IPv6 address in full", shown);
        }
        AddressArgument.of(resource).ifPresent(argument -> addresses.on(place, resource, argument));
    }

    private void withoutScript(Place place, Resource resource) {
        Optional<AgentAdapter> adapter = AgentAdapter.named(resource.script());
        Optional<String> unit = units.unitOf(resource);
        if (adapter.isPresent()) {
            agents.adapted(place, resource, adapter.get());
        } else if (unit.isPresent()) {
            unit(place, unit.get());
        } else {
            place.warn(
                    "there is no executable script %s in resource.d or /etc/init.d; starting"
                            + " this resource fails%s",
                    Texts.quoted(resource.script()), hint(resource));
        }
    }

    private void unit(Place place, String unit) {
        String shown = Texts.quoted(unit);
        if (!units.installed(unit)) {
            place.warn("there is no systemd unit %s; install it, or correct the name", shown);
        } else if (units.masked(unit)) {
            place.warn(
                    "%s is masked and cannot start; say \"systemctl unmask %s\"",
                    shown, Texts.visible(unit));
        } else if (!units.systemdRuns()) {
            place.warn("%s is a systemd unit, but this host does not run systemd", shown);
        } else if (judged.add(unit)) {
            boot.starting(unit).ifPresent(where -> startsAtBoot(place, unit, where));
        }
    }

    /** An address of the other family stands bare as well, and its colons tear it apart. */
    private static String hint(Resource resource) {
        String address = Texts.untilFirst("/", resource.text());
        return Addresses.v6(address).isPresent() ? "; write IPv6addr:: before an IPv6 address" : "";
    }

    /** Of scripts that came with this program, all know of leases. */
    private void lease(Place place, String script, String path) {
        boolean wanted = !(draft.lease instanceof AddressLease.Off);
        if (wanted && host.resourceScript(script).filter(t -> !t.contains(LEASE)).isPresent()) {
            place.warn(
                    "%s gives its addresses no lease: they stay here when this daemon hangs or is"
                            + " killed, and the other node takes them all the same",
                    Texts.visible(path));
        }
    }

    private static void startsAtBoot(Place place, String service, String where) {
        place.warn(
                "%s starts at boot too (%s), on every node; say \"systemctl disable %s\"",
                Texts.quoted(service), where, Texts.visible(service));
    }

    /** What only the whole file shows. */
    void finish(List<Group> groups) {
        crossings(groups);
        OwnAddresses.judge(draft, addresses.all());
    }

    /** In Heartbeat a key that occurs in another line makes both lines one group. */
    private void crossings(List<Group> groups) {
        for (Group group : groups) {
            for (Resource resource : group.resources()) {
                Place key = places.get(resource.text());
                boolean own = resource.text().equals(group.name().text());
                if (key != null && !own) {
                    key.warn(
                            "%s also occurs in the group %s; Heartbeat would mix the two groups"
                                    + " up and fail to start them",
                            Texts.quoted(resource.text()), Texts.quoted(group.name().text()));
                }
            }
        }
    }
}
