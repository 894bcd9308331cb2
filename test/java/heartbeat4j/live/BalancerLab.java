package heartbeat4j.live;

import java.util.List;
import java.util.Map;

/** A pair of load balancers, alice and bob, and the web servers web1 and web2. */
final class BalancerLab {
    static final String READABLE = "rw-r--r--";
    static final String VIRTUAL = "198.51.100.100";

    private static final String HA_CF =
            """
            node alice bob
            ucast eth1 192.0.2.5
            ucast eth1 192.0.2.6
            keepalive 500ms
            deadtime 4
            auto_failback off
            flap_damping off
            logfile /var/log/ha-log
            """;

    static final String HARESOURCES =
            "alice 198.51.100.100/24/eth0 192.0.2.100/24/eth1 director::ldirectord.cf\n";

    /** Its pages say whose they are; a large one comes slowly. */
    static void serve(LabHost host, String health) {
        boolean runs = host.run("test", "-s", "/run/nginx.pid").exit() == 0;
        WebServer.configure(
                host,
                """
                listen 80 so_keepalive=2s:2s:20;
                root /run/www;
                location = /health.cgi { return %s; }
                location = /large { limit_rate 400k; }
                location / { return 200 "%s\\n"; }
                """
                        .formatted(health, host.name()));
        host.run("mkdir", "-p", "/run/www").mustSucceed();
        host.run("truncate", "-s", "6M", "/run/www/large").mustSucceed();
        WebServer.run(host, runs ? new String[] {"-s", "reload"} : new String[0]);
    }

    static Lab build() {
        Lab lab = Lab.build(Pair.JJ, 2, "alice", "bob", "web1", "web2");
        try {
            for (LabHost host : lab.hosts()) {
                serve(host, "200 ok");
            }
            return lab;
        } catch (Throwable e) {
            lab.close();
            throw e;
        }
    }

    /** Their only way to a client leads through the pair. */
    static void behind(LabHost server) {
        server.run("ip", "link", "set", "eth0", "down").mustSucceed();
        server.run("ip", "route", "replace", "default", "via", "192.0.2.100").mustSucceed();
    }

    static void start(Lab lab, String services) {
        start(lab, HARESOURCES, Map.of("ldirectord.cf", services));
    }

    /**
     * Starts both nodes.
     *
     * @param files of load balancers, by their names
     */
    static void start(Lab lab, String haresources, Map<String, String> files) {
        LabHost alice = lab.host("alice");
        LabHost bob = lab.host("bob");
        for (LabHost host : List.of(alice, bob)) {
            host.write("ha.d/ha.cf", READABLE, HA_CF);
            host.write("ha.d/authkeys", "rw-------", "auth 1\n1 sha1 only-a-test\n");
            host.write("ha.d/haresources", READABLE, haresources);
            files.forEach((name, text) -> host.write("ha.d/" + name, READABLE, text));
            host.command("ha", "check").mustSucceed();
        }
        // Together: on a busy machine, a check between the starts can outlast initdead.
        alice.startDaemon();
        bob.startDaemon();
        lab.await(
                "both nodes are active",
                () -> alice.sees(bob).equals("active") && bob.sees(alice).equals("active"));
    }

    private BalancerLab() {}
}
