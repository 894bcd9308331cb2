package heartbeat4j.live;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;

/** A random keepalived configuration of the hosts alice and bob. */
record VrrpSetup(List<Script> scripts, List<Unit> units, boolean unicast) {
    static final List<String> HOSTS = List.of("alice", "bob");

    /** The interface that instances may track; it carries no addresses or heartbeats. */
    static final String LINK = "eth1";

    /** A vrrp_script; the weight 0 stands for none. */
    record Script(String name, int weight, int fall, int rise) {}

    /** A tracked script, or {@link #LINK}. */
    record Track(String name, int weight) {}

    /**
     * A vrrp_instance.
     *
     * @param route the destination of its route
     * @param perHost its route metric and its notify_master command differ between the hosts
     */
    record Instance(int number, List<Track> tracks, Optional<String> route, boolean perHost) {
        String name() {
            return "VI_" + number;
        }

        String address() {
            return "198.51.100." + (100 + number);
        }

        String gateway() {
            return "198.51.100." + (200 + number);
        }
    }

    /**
     * One independent instance, or the members of a sync group.
     *
     * @param lead the priority of alice minus that of bob; odd, so that the even weights cause no
     *     tie
     */
    record Unit(List<Instance> instances, int lead, boolean nopreempt) {
        boolean isSyncGroup() {
            return instances.size() > 1;
        }

        String name() {
            return isSyncGroup()
                    ? "VG_" + instances.getFirst().number()
                    : instances.getFirst().name();
        }

        int priority(String host) {
            return host.equals("alice") ? 100 + lead : 100;
        }

        List<Track> tracks() {
            return instances.stream().flatMap(it -> it.tracks().stream()).toList();
        }
    }

    /** The first instance tracks an unweighted script, so that every daemon runs at least one. */
    static VrrpSetup draw(Random random) {
        List<Script> scripts = new ArrayList<>();
        for (int i = 0, count = random.nextInt(2, 4); i < count; i++) {
            int weight = i == 0 ? 0 : pick(random, List.of(0, -4, -20, -30, 20));
            scripts.add(
                    new Script("check" + i, weight, random.nextInt(1, 3), random.nextInt(1, 3)));
        }
        boolean usuallyNopreempt = random.nextInt(3) == 0;
        List<Unit> units = new ArrayList<>();
        int number = 1;
        for (int left = random.nextInt(1, 4); left > 0; left--) {
            List<Instance> members = new ArrayList<>();
            for (int size = random.nextInt(3) == 0 ? 2 : 1; size > 0; size--) {
                members.add(drawInstance(random, number++, scripts));
            }
            boolean nopreempt = usuallyNopreempt ^ (random.nextInt(8) == 0);
            units.add(new Unit(members, pick(random, List.of(1, 9, 25, -1, -9)), nopreempt));
        }
        return new VrrpSetup(scripts, units, random.nextBoolean());
    }

    private static Instance drawInstance(Random random, int number, List<Script> scripts) {
        List<Track> tracks = new ArrayList<>();
        for (Script script : scripts) {
            if (random.nextBoolean() || (number == 1 && tracks.isEmpty())) {
                tracks.add(new Track(script.name(), script.weight()));
            }
        }
        if (random.nextInt(3) == 0) {
            tracks.add(new Track(LINK, pick(random, List.of(0, 0, -40))));
        }
        String route = pick(random, List.of("0.0.0.0/0", "203.0.113.%d/28".formatted(16 * number)));
        return new Instance(
                number,
                tracks,
                Optional.of(route).filter(_ -> random.nextBoolean()),
                random.nextBoolean());
    }

    static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** The host's keepalived.conf. The timeouts are long enough for a busy machine. */
    String render(String host) {
        StringBuilder text =
                new StringBuilder(
                        block(
                                "global_defs",
                                List.of("script_user root", "enable_script_security")));
        for (Script script : scripts) {
            text.append(
                    block(
                            "vrrp_script " + script.name(),
                            List.of(
                                    "script \"/etc/ha.d/check %s\"".formatted(script.name()),
                                    "interval 1",
                                    "timeout 60",
                                    "weight " + script.weight(),
                                    "fall " + script.fall(),
                                    "rise " + script.rise())));
        }
        units.forEach(unit -> text.append(render(host, unit)));
        return text.toString();
    }

    /** Whether that line of the host's file belongs to the unit. */
    boolean isLineOf(Unit unit, String host, int line) {
        String file = render(host);
        String part = render(host, unit);
        long before = file.substring(0, file.indexOf(part)).lines().count();
        return before < line && line <= before + part.lines().count();
    }

    private String render(String host, Unit unit) {
        String instances =
                unit.instances().stream()
                        .map(it -> render(host, unit, it))
                        .collect(Collectors.joining());
        if (!unit.isSyncGroup()) {
            return instances;
        }
        String members = block("group", unit.instances().stream().map(Instance::name).toList());
        return block("vrrp_sync_group " + unit.name(), List.of(members, "notify /etc/ha.d/record"))
                + instances;
    }

    private String render(String host, Unit unit, Instance instance) {
        boolean alice = host.equals("alice");
        boolean preferred = alice == (unit.lead() > 0);
        List<String> lines = new ArrayList<>();
        lines.add(preferred && !unit.nopreempt() ? "state MASTER" : "state BACKUP");
        lines.add("interface eth0");
        lines.add("virtual_router_id " + instance.number());
        lines.add("priority " + unit.priority(host));
        lines.add("advert_int 2");
        if (unit.nopreempt()) {
            lines.add("nopreempt");
        }
        if (unicast) {
            lines.add("unicast_src_ip 198.51.100." + (alice ? 5 : 6));
            lines.add(block("unicast_peer", List.of("198.51.100." + (alice ? 6 : 5))));
        }
        lines.add(block("virtual_ipaddress", List.of(instance.address() + "/24")));
        int metric = instance.number() + (instance.perHost() && alice ? 10 : 20);
        String nextHop = " via %s dev eth0 metric %d".formatted(instance.gateway(), metric);
        lines.add(
                block(
                        "virtual_routes",
                        instance.route().map(it -> it + nextHop).stream().toList()));
        lines.add(
                block(
                        "track_script",
                        instance.tracks().stream()
                                .map(Track::name)
                                .filter(it -> !it.equals(LINK))
                                .toList()));
        lines.add(
                block(
                        "track_interface",
                        instance.tracks().stream()
                                .filter(it -> it.name().equals(LINK))
                                .map(it -> LINK + " weight " + it.weight())
                                .toList()));
        lines.add("notify /etc/ha.d/record");
        lines.add(
                "notify_master \"/etc/ha.d/record %s %s MASTER 0\""
                        .formatted(instance.perHost() ? host : "any", instance.name()));
        return block("vrrp_instance " + instance.name(), lines);
    }

    private static String block(String title, List<String> lines) {
        String body = lines.stream().map(it -> it.indent(4)).collect(Collectors.joining());
        return lines.isEmpty() ? "" : title + " {\n" + body + "}\n";
    }
}
