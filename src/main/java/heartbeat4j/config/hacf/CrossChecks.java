package heartbeat4j.config.hacf;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Configuration.Client;
import heartbeat4j.config.model.MediumConfig;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.policy.AddressLease;
import heartbeat4j.core.policy.Failback;
import heartbeat4j.diagnostics.Problems.Place;

import java.time.Duration;
import java.util.List;

/** Validates combinations of directives, and derives the times that were not set. */
public final class CrossChecks {
    private static final long INITDEAD_SHORT_MILLIS = 10_000;

    private static final List<String> MEDIA =
            List.of(
                    "bcast",
                    "ucast",
                    "mcast",
                    "ucast6",
                    "mcast6",
                    "serial",
                    "ping",
                    "ping_group",
                    "ping6");

    private final ConfigDraft draft;

    private CrossChecks(ConfigDraft draft) {
        this.draft = draft;
    }

    public static void run(ConfigDraft draft) {
        CrossChecks checks = new CrossChecks(draft);
        checks.media();
        checks.nodes();
        UnicastChecks.run(draft);
        checks.pairOnly();
        FenceConfigValidator.run(draft);
        checks.pingNodes();
        checks.tiebreaker();
        checks.ipfail();
        checks.times();
        checks.lease();
        checks.logging();
        checks.failback();
        HealthConfigValidator.run(draft);
        draft.numbers.putIfAbsent("udpport", draft.udpport());
        draft.parameters.putIfAbsent("udpport", "" + draft.numbers.get("udpport"));
    }

    private void media() {
        boolean tried = MEDIA.stream().anyMatch(draft::occurred);
        boolean any = !draft.media.isEmpty();
        if (!any && !tried) {
            draft.placeOf("")
                    .error(
                            "no heartbeat link is configured; add for example \"ucast eth0"
                                    + " ADDRESS-OF-PEER\"");
        } else if (any && draft.media.stream().allMatch(m -> m.link().isEmpty())) {
            draft.placeOf("")
                    .warn(
                            "no configured medium carries heartbeats; add a ucast, bcast or"
                                    + " mcast line");
        }
    }

    private void nodes() {
        Place place = draft.placeOf("node");
        if (draft.nodes.isEmpty()) {
            // Invalid names are already reported as errors, but an ignored name is not.
            if (!draft.occurred("node") || !draft.problems.failed(draft.file)) {
                place.error(
                        "no nodes are configured; add \"node %s OTHER\"",
                        ConfigText.visible(draft.self.text()));
            }
        } else if (!draft.knows(draft.self)) {
            String shortName = ConfigText.untilFirst(".", draft.self.text());
            boolean related =
                    draft.nodes.stream()
                            .anyMatch(n -> ConfigText.untilFirst(".", n.text()).equals(shortName));
            place.error(
                    "this node, %s, is not among the nodes; node names must match \"uname -n\"%s",
                    ConfigText.quoted(draft.self.text()),
                    related ? ", including whether it has a domain" : "");
        } else if (!draft.witnesses.isEmpty() && draft.nodes.size() - draft.witnesses.size() < 2) {
            draft.placeOf("witness")
                    .error("a witness requires at least two nodes that are not witnesses");
        } else if (draft.nodes.size() == 1) {
            place.note("the cluster has only one node, so there is no failover");
        }
    }

    /** Warns about settings that have no effect with more than two nodes. */
    private void pairOnly() {
        if (draft.nodes.size() > 2 && draft.clients.stream().anyMatch(Client::ipfail)) {
            draft.placeOf("respawn").warn("ipfail has no effect with more than two nodes");
        }
    }

    private void tiebreaker() {
        if (draft.tiebreakers.isEmpty()) {
            return;
        }
        Place place = draft.placeOf("tiebreaker");
        if (draft.nodes.size() != 2) {
            place.warn("tiebreaker has no effect unless there are exactly two nodes");
        } else if (draft.tiebreakers.size() == 1) {
            place.note(
                    "while %s is down, a node that loses its peer stops all groups; two or three"
                            + " addresses are safer",
                    draft.tiebreakers.iterator().next());
        }
        for (MediumConfig medium : draft.media) {
            if (medium instanceof MediumConfig.Ucast(_, _, var address, _)
                    && address.isPresent()
                    && draft.tiebreakers.contains(NodeName.of(address.get().getHostAddress()))) {
                place.error(
                        "tiebreaker ping %s is a cluster node; name a host that both nodes need,"
                                + " such as a router",
                        address.get().getHostAddress());
            }
        }
    }

    /** Drops ping nodes that have the name of a cluster node: names must be unique. */
    private void pingNodes() {
        for (NodeName node : draft.nodes) {
            if (draft.pingNodes.remove(node.text()) != null) {
                draft.placeOf("ping")
                        .warn(
                                "%s is a cluster node and not pinged; name a host that both nodes"
                                        + " need, such as a router",
                                ConfigText.quoted(node.text()));
            }
        }
    }

    /** Skips times that could not be parsed, which are already reported. */
    private void times() {
        if (!draft.millis.containsKey("keepalive") || !draft.millis.containsKey("deadtime")) {
            return;
        }
        long keepalive = draft.millis.get("keepalive");
        long deadtime = draft.millis.get("deadtime");
        derive("warntime", Math.max(1, deadtime / 2), deadtime / 2);
        if (deadtime <= 2 * keepalive) {
            draft.placeOf(draft.occurred("deadtime") ? "deadtime" : "keepalive")
                    .error(
                            "deadtime %s must be more than twice keepalive %s",
                            ConfigText.duration(deadtime), ConfigText.duration(keepalive));
        }
        initdead(deadtime);
        boolean pingTimeGiven = draft.occurred("deadping");
        derive("deadping", deadtime, deadtime);
        long deadping = draft.millis.getOrDefault("deadping", deadtime);
        if (pingTimeGiven && deadping <= 2 * keepalive) {
            draft.placeOf("deadping")
                    .error(
                            "deadping %s must be more than twice keepalive %s",
                            ConfigText.duration(deadping), ConfigText.duration(keepalive));
        }
        long warntime = draft.millis.getOrDefault("warntime", deadtime / 2);
        if (draft.occurred("warntime") && (warntime >= deadtime || warntime <= keepalive)) {
            draft.placeOf("warntime")
                    .warn(
                            "warntime %s should lie between keepalive %s and deadtime %s",
                            ConfigText.duration(warntime),
                            ConfigText.duration(keepalive),
                            ConfigText.duration(deadtime));
        }
    }

    private void lease() {
        Long keepalive = draft.millis.get("keepalive");
        if (keepalive != null && draft.lease instanceof AddressLease.Fixed(int seconds)) {
            int least = AddressLease.minSeconds(Duration.ofMillis(keepalive));
            if (seconds < least) {
                draft.placeOf("address_lease")
                        .error(
                                "address_lease %d is too short for keepalive %s; write %d or auto",
                                seconds, ConfigText.duration(keepalive), least);
            }
        }
    }

    private void derive(String name, long millis, long recorded) {
        if (!draft.occurred(name)) {
            draft.millis.put(name, millis);
            draft.parameters.put(name, recorded + "ms");
        }
    }

    private void initdead(long deadtime) {
        long usual = deadtime > 10_000 ? deadtime : deadtime < 6_000 ? 12_000 : 2 * deadtime;
        derive("initdead", usual, usual);
        long initdead = draft.millis.getOrDefault("initdead", usual);
        Place place = draft.placeOf("initdead");
        if (initdead < deadtime) {
            place.error(
                    "initdead %s is less than deadtime %s",
                    ConfigText.duration(initdead), ConfigText.duration(deadtime));
        } else if (initdead < INITDEAD_SHORT_MILLIS) {
            place.warn(
                    "initdead %s is short: a node that boots slowly would be declared dead",
                    ConfigText.duration(initdead));
        }
    }

    private void logging() {
        String facility = draft.parameters.getOrDefault("logfacility", "none");
        boolean none =
                facility.equals("none")
                        && !draft.occurred("logfile")
                        && !draft.occurred("debugfile");
        if (!facility.equals("none")) {
            // Recorded for scripts that write to these files unconditionally.
            draft.parameters.putIfAbsent("logfile", "/dev/null");
            draft.parameters.putIfAbsent("debugfile", "/dev/null");
        }
        if (!none) {
            return;
        }
        if (!draft.occurred("use_logd")) {
            draft.parameters.put("use_logd", "yes");
            draft.placeOf("").note("no log destination is set; add \"logfacility local0\"");
        } else if (!draft.booleans.getOrDefault("use_logd", true)) {
            draft.placeOf("use_logd")
                    .error(
                            "use_logd is off and no other log destination is set; add"
                                    + " \"logfacility local0\"");
        }
    }

    private void ipfail() {
        if (draft.clients.stream().noneMatch(Client::ipfail)) {
            return;
        }
        Place place = draft.placeOf("respawn");
        if (draft.failback == Failback.LEGACY) {
            place.warn("ipfail has no effect with auto_failback legacy; write on or off");
        } else if (draft.pingNodes.isEmpty()) {
            place.warn("ipfail has no ping nodes; add \"ping ADDRESS\" with a router's address");
        } else {
            place.note("ipfail is built in; the program is not started");
        }
    }

    private void failback() {
        boolean legacy =
                ConfigText.lowerCase(draft.parameters.getOrDefault("auto_failback", ""))
                        .equals("legacy");
        if (legacy && !draft.occurred("nice_failback")) {
            draft.placeOf("auto_failback")
                    .warn(
                            "auto_failback %s: groups fail back to a returning node, and"
                                    + " Heartbeat 3 disables hb_standby; write auto_failback on or"
                                    + " off",
                            draft.occurred("auto_failback") ? "legacy" : "defaults to legacy");
        }
    }
}
