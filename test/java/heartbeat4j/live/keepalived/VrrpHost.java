package heartbeat4j.live.keepalived;

import heartbeat4j.live.keepalived.VrrpSetup.Instance;
import heartbeat4j.live.keepalived.VrrpSetup.Track;
import heartbeat4j.live.keepalived.VrrpSetup.Unit;
import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.LabHost;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A host that runs a {@link VrrpSetup}, with keepalived or with the imported files. */
final class VrrpHost {
  private static final String CHECK =
      """
      #!/bin/sh
      echo "$1" >>/var/log/checks
      [ ! -e "/etc/ha.d/$1.fails" ]
      """;

  /** keepalived runs its commands concurrently, so only their process IDs show the order. */
  private static final String RECORD =
      """
      #!/bin/sh
      echo "$$ $*" >>/var/log/notifications
      """;

  private record Notification(
      long process, String kind, String name, String role, String priority) {
    static Notification parse(String line) {
      String[] words = line.split(" ", -1);
      return new Notification(Long.parseLong(words[0]), words[1], words[2], words[3], words[4]);
    }
  }

  private final LabHost host;
  private final Set<String> failing = new HashSet<>();
  private boolean running;

  VrrpHost(LabHost host) {
    this.host = host;
    host.write("ha.d/check", "rwxr-xr-x", CHECK);
    host.write("ha.d/record", "rwxr-xr-x", RECORD);
  }

  String name() {
    return host.name();
  }

  boolean isRunning() {
    return running;
  }

  boolean fails(Track track) {
    return failing.contains(track.name());
  }

  void apply(VrrpEvent event) {
    switch (event) {
      case VrrpEvent.Start _ -> start();
      case VrrpEvent.Stop _ -> {
        running = false;
        host.endDaemon();
      }
      case VrrpEvent.PowerCut _ -> {
        running = false;
        host.powerCut();
      }
      case VrrpEvent.Toggle(_, String track) -> toggle(track);
    }
  }

  private void start() {
    if (!isOn()) {
      host.powerOn();
      updateLink();
    }
    // A lab host otherwise sees the machine's interfaces there, and a check may read them.
    host.run(
            "sh",
            "-c",
            "[ -e /sys/class/net/%s ] || mount -t sysfs sysfs /sys".formatted(VrrpSetup.LINK))
        .mustSucceed();
    Await.until(
        "the previous daemon has ended", () -> host.log("console"), () -> !host.daemonRuns());
    host.write("log/notifications", "rw-r--r--", "");
    host.startDaemon();
    running = true;
  }

  private void toggle(String track) {
    if (failing.add(track)) {
      host.write("ha.d/" + track + ".fails", "rw-r--r--", "");
    } else {
      failing.remove(track);
      host.remove("ha.d/" + track + ".fails");
    }
    if (track.equals(VrrpSetup.LINK) && isOn()) {
      updateLink();
    }
  }

  private void updateLink() {
    String state = failing.contains(VrrpSetup.LINK) ? "down" : "up";
    host.run("ip", "link", "set", VrrpSetup.LINK, state).mustSucceed();
  }

  private boolean isOn() {
    return host.power().equals("on");
  }

  /** How often each script has run. */
  Map<String, Long> checkRuns() {
    return host.log("checks")
        .lines()
        .collect(Collectors.groupingBy(it -> it, Collectors.counting()));
  }

  /** Whether this is the last role that the instance or sync group has notified. */
  boolean hasRole(Unit unit, String role) {
    Map<String, List<String>> roles = notifications(unit, /* withPriority= */ false);
    String key = (unit.isSyncGroup() ? "GROUP " : "INSTANCE ") + unit.name();
    if (unit.isOwner(name()) && !roles.containsKey(key)) {
      // keepalived does not notify a sync group that starts as MASTER.
      key = "INSTANCE " + unit.instances().getFirst().name();
    }
    return roles.containsKey(key) && roles.get(key).getLast().equals(role);
  }

  /**
   * The calls of each of the unit's commands since the daemon started. BACKUP counts only as the
   * present role, because VRRP passes through it on the way to MASTER.
   */
  Map<String, List<String>> notifications(Unit unit, boolean withPriority) {
    List<String> members = unit.instances().stream().map(Instance::name).toList();
    List<Notification> all =
        host.log("notifications")
            .lines()
            .map(Notification::parse)
            .filter(it -> it.name().equals(unit.name()) || members.contains(it.name()))
            .sorted(Comparator.comparingLong(Notification::process))
            .toList();
    Map<String, List<String>> calls = new TreeMap<>();
    for (Notification each : all) {
      List<String> roles =
          calls.computeIfAbsent(each.kind() + " " + each.name(), _ -> new ArrayList<>());
      roles.removeIf(it -> it.startsWith("BACKUP"));
      roles.add(withPriority ? each.role() + " " + each.priority() : each.role());
    }
    return calls;
  }

  /** All IPv4 addresses and routes, without lifetimes and the tags that name their creator. */
  List<String> network() {
    if (!isOn()) {
      return List.of();
    }
    return host.run("sh", "-c", "ip -4 -o address && ip -4 route")
        .mustSucceed()
        .text()
        .lines()
        .map(it -> it.replaceFirst("^\\d+: (\\S+) +inet (\\S+).*", "address $2 dev $1"))
        .map(it -> it.replaceFirst(" proto \\S+", "").strip())
        .sorted()
        .toList();
  }
}
