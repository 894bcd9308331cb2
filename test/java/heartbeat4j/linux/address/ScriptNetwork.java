package heartbeat4j.linux.address;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.linux.Libc;
import heartbeat4j.linux.NetworkNamespace;
import heartbeat4j.linux.netlink.Netlink;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Provides a network namespace with two interfaces for tests of the address scripts. */
@Tag("lab")
abstract class ScriptNetwork {
  @TempDir Path directory;
  final String namespace = "hb4j-host-" + ProcessHandle.current().pid();
  Path announced;
  Map<String, String> environment;

  @BeforeEach
  void makeNetwork() throws Exception {
    ScriptCall.assumeAvailable(Libc.effectiveUserId() == 0, "root, to make a network namespace,");
    ScriptCall.assumeAvailable(ScriptCall.hasCommand("ip"), "iproute2");
    announced = directory.resolve("announced");
    environment = ScriptCall.installStub(directory, "arping", "echo \"$*\" >>" + announced);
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
    if (Libc.effectiveUserId() == 0) {
      // Kill background announcers, which would write to the directory while it is being
      // removed.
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
      ScriptCall.run(directory, Map.of(), List.of("sh", "-c", end, namespace));
    }
  }

  /** Queries a snapshot of the namespace that includes the routes to the destination. */
  <T> T inNetwork(AddressResource destination, Function<NetworkSnapshot, T> query)
      throws Exception {
    return inNetwork(netlink -> {
      NetworkSnapshot view = NetworkSnapshot.read(netlink);
      return query.apply(view.withRoutes(netlink, List.of(destination)));
    });
  }

  /** Code that uses a netlink socket inside the namespace. */
  interface Work<T> {
    T run(Netlink netlink) throws Exception;
  }

  <T> T inNetwork(Work<T> work) throws Exception {
    List<String> stay = new ArrayList<>(namespacePrefix());
    stay.addAll(List.of("sh", "-c", "echo here; read -r _"));
    Process inside = new ProcessBuilder(stay).start();
    try {
      assertEquals('h', inside.getInputStream().read());
      return NetworkNamespace.callIn(
          inside.pid(),
          () -> {
            try (Netlink netlink = Netlink.open()) {
              return work.run(netlink);
            }
          });
    } finally {
      inside.destroyForcibly();
    }
  }

  List<String> namespacePrefix() {
    return List.of("ip", "netns", "exec", namespace);
  }

  ScriptCall script(String name, String... arguments) throws Exception {
    List<String> command = new ArrayList<>(namespacePrefix());
    command.add(ScriptCall.RESOURCES.resolve(name).toString());
    command.addAll(List.of(arguments));
    return ScriptCall.run(directory, environment, command);
  }

  String listAddresses(String family) throws Exception {
    return ScriptCall.run(
            directory, Map.of(), List.of("ip", "-n", namespace, "-o", family, "addr", "show"))
        .output();
  }

  void ip(String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of("ip"));
    command.addAll(List.of(arguments));
    ScriptCall call = ScriptCall.run(directory, Map.of(), command);
    assertEquals(0, call.exitCode(), command + call.output());
  }
}
