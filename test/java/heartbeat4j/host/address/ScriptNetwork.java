package heartbeat4j.host.address;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.host.Libc;
import heartbeat4j.host.NetworkNamespace;
import heartbeat4j.host.netlink.Netlink;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** A network of their own for the address scripts: a namespace with two interfaces. */
@Tag("lab")
abstract class ScriptNetwork {
    @TempDir Path folder;
    final String namespace = "hb4j-host-" + ProcessHandle.current().pid();
    Path announced;
    Map<String, String> environment;

    @BeforeEach
    void makeNetwork() throws Exception {
        ScriptCall.needs(Libc.userId() == 0, "root, to make a network namespace,");
        ScriptCall.needs(ScriptCall.hasCommand("ip"), "iproute2");
        announced = folder.resolve("announced");
        environment = ScriptCall.program(folder, "arping", "echo \"$*\" >>" + announced);
        ip("netns", "add", namespace);
        ip("-n", namespace, "link", "add", "eth0", "type", "veth", "peer", "name", "eth1");
        for (String device : List.of("lo", "eth0", "eth1")) {
            ip("-n", namespace, "link", "set", device, "up");
        }
        ip("-n", namespace, "addr", "add", "198.51.100.5/24", "brd", "+", "dev", "eth0");
        ip("-n", namespace, "addr", "add", "192.0.2.5/28", "brd", "+", "dev", "eth1");
        ip("-n", namespace, "addr", "add", "2001:db8::5/64", "dev", "eth0", "nodad");
    }

    @AfterEach
    void removeNetwork() throws Exception {
        if (Libc.userId() == 0) {
            // Announcers in the background would write into a folder that is being removed.
            String end =
                    """
                    tries=0
                    while pids=$(ip netns pids "$0") && [ -n "$pids" ] && [ $tries -lt 200 ]; do
                        kill -9 $pids
                        tries=$((tries + 1))
                        sleep 0.05
                    done
                    ip netns delete "$0"
                    """;
            ScriptCall.run(folder, Map.of(), List.of("sh", "-c", end, namespace));
        }
    }

    /**
     * @param about what the routes are to tell of
     */
    <T> T inNetwork(InetAddress about, Function<NetworkSnapshot, T> question) throws Exception {
        return inNetwork(
                netlink -> {
                    NetworkSnapshot view = NetworkSnapshot.read(netlink);
                    return question.apply(view.withRoutes(netlink, List.of(about)));
                });
    }

    /** What a daemon there would do. */
    interface Work<T> {
        T with(Netlink netlink) throws Exception;
    }

    <T> T inNetwork(Work<T> work) throws Exception {
        List<String> stay = new ArrayList<>(inside());
        stay.addAll(List.of("sh", "-c", "echo here; read -r _"));
        Process inside = new ProcessBuilder(stay).start();
        try {
            assertEquals('h', inside.getInputStream().read());
            return NetworkNamespace.in(
                    inside.pid(),
                    () -> {
                        try (Netlink netlink = Netlink.open()) {
                            return work.with(netlink);
                        }
                    });
        } finally {
            inside.destroyForcibly();
        }
    }

    List<String> inside() {
        return List.of("ip", "netns", "exec", namespace);
    }

    ScriptCall script(String name, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(inside());
        command.add(ScriptCall.RESOURCES.resolve(name).toString());
        command.addAll(List.of(arguments));
        return ScriptCall.run(folder, environment, command);
    }

    String shown(String family) throws Exception {
        return ScriptCall.run(
                        folder,
                        Map.of(),
                        List.of("ip", "-n", namespace, "-o", family, "addr", "show"))
                .output();
    }

    void ip(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("ip"));
        command.addAll(List.of(arguments));
        ScriptCall call = ScriptCall.run(folder, Map.of(), command);
        assertEquals(0, call.exitCode(), command + call.output());
    }
}
