package heartbeat4j.live.resources;

import static heartbeat4j.live.resources.SystemdResourcesIT.writeUnit;
import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.live.daemon.SystemdIT;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Program;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The daemon's stop, and the container engines and hypervisors that its resources need. */
@LabTest
class ShutdownOrderIT {
  private static final List<String> ENGINES =
      List.of(
          "docker.service",
          "containerd.service",
          "podman-restart.service",
          "libvirtd.service",
          "libvirt-guests.service",
          "virtqemud.service");

  private static final String SCOPE = "libpod-conmon-0123.scope";

  private static final String ENGINE = "[Service]\nExecStart=/bin/sleep infinity\n";

  /** Its stop starts an engine on demand, as a connection to the engine's socket would. */
  private static final String RESOURCE =
      """
      #!/bin/sh
      case $1 in
      start) touch /run/guest ;;
      stop)
          [ -e /run/guest ] || exit 0
          if [ -e /run/shutdown ]; then sleep 1; else systemctl start docker; fi
          systemctl is-active $(cat /run/needed) >/var/log/states
          rm /run/guest
          ;;
      status) [ -e /run/guest ] || exit 3; echo running ;;
      esac
      """;

  @Test
  void enginesAreAvailableToStopScripts() {
    try (Cluster cluster = Cluster.withSystemd("off", "initdead 120\ndeadtime 10")) {
      cluster.lab.hosts().forEach(ShutdownOrderIT::install);
      cluster.lab.hosts().forEach(host -> run(host, "systemctl start heartbeat"));

      anIdleEngineStartsDuringTheDaemonsStop(cluster, cluster.primary);
      atShutdownEnginesAndScopesOutlastTheResources(cluster, cluster.secondary);
    }
  }

  private static void install(LabHost host) {
    ENGINES.forEach(engine -> writeUnit(host, engine, ENGINE));
    writeUnit(
        host,
        "docker.service",
        ENGINE + "[Unit]\nWants=containerd.service\nAfter=containerd.service\n");
    String dropIn = "/etc/systemd/system/libpod-.scope.d/50-heartbeat.conf";
    run(
        host,
        "install -D -m 644 %s/share/heartbeat-scope.conf %s",
        Program.HOME.toAbsolutePath(),
        dropIn);
    host.write("ha.d/resource.d/guest", "rwxr-xr-x", RESOURCE);
    host.write("ha.d/haresources", "rw-r--r--", "primary guest\n");
    SystemdIT.install(host);
  }

  private static void anIdleEngineStartsDuringTheDaemonsStop(Cluster cluster, LabHost host) {
    awaitResource(cluster, host);
    run(host, "echo docker containerd >/run/needed");

    run(host, "systemctl stop --no-block heartbeat");

    awaitResource(cluster, cluster.secondary);
    assertEquals(List.of("active", "active"), host.log("states").lines().toList());
  }

  private static void atShutdownEnginesAndScopesOutlastTheResources(Cluster cluster, LabHost host) {
    String engines = String.join(" ", ENGINES);
    run(host, "touch /run/shutdown; echo %s %s >/run/needed", engines, SCOPE);
    run(host, "systemctl start %s", engines);
    host.runInBackground("scope", "systemd-run", "--scope", "--unit", SCOPE, "sleep", "600");
    cluster.lab.await("the scope runs", () -> isActive(host, SCOPE));

    // As at shutdown: one transaction stops every unit.
    run(host, "systemctl --no-block start shutdown.target");

    cluster.lab.await("the resource has stopped", () -> !hasResource(host));
    List<String> states = host.log("states").lines().toList();
    assertEquals(ENGINES.size() + 1, states.size());
    assertEquals(List.of("active"), states.stream().distinct().toList(), states::toString);
    cluster.lab.await("the scope stops afterwards", () -> !isActive(host, SCOPE));
  }

  private static void awaitResource(Cluster cluster, LabHost host) {
    cluster.lab.await("the resource runs on " + host.name(), () -> hasResource(host));
  }

  private static boolean hasResource(LabHost host) {
    return host.run("test", "-e", "/run/guest").exit() == 0;
  }

  private static boolean isActive(LabHost host, String unit) {
    return host.run("systemctl", "is-active", unit).exit() == 0;
  }

  private static void run(LabHost host, String command, Object... values) {
    host.run("sh", "-ec", command.formatted(values)).mustSucceed();
  }
}
