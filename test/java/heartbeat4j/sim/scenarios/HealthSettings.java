package heartbeat4j.sim.scenarios;

import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.policy.HealthRules;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.sim.world.SimulatedChecks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Parses the health check and monitor settings at the top of a scenario file. */
final class HealthSettings {
  private final List<Check> checks = new ArrayList<>();
  private final List<Monitor> monitors = new ArrayList<>();
  private Optional<String> interfaceName = Optional.empty();
  private List<GroupName> interfaceGroups = List.of();
  private Duration preemptDelay = Duration.ZERO;
  private Optional<String> failbackHours = Optional.empty();

  void set(String... words) {
    switch (words[0]) {
      case "check" -> checks.add(check(words));
      // interface NAME GROUP...: the virtual IPs of these groups use that interface
      case "interface" -> {
        interfaceName = Optional.of(words[1]);
        interfaceGroups = Arrays.stream(words).skip(2).map(GroupName::new).toList();
      }
      case "monitor" -> monitors.add(monitor(Optional.empty(), words));
      // monitor_url RESOURCE GROUP INTERVAL FALL RESTARTS [GRACE]
      case "monitor_url" ->
          monitors.add(
              monitor(
                  Optional.of(Resource.parse(words[1])),
                  Arrays.copyOfRange(words, 1, words.length)));
      case "preempt_delay" -> preemptDelay = Duration.ofSeconds(Integer.parseInt(words[1]));
      case "failback_window" -> failbackHours = Optional.of(words[1] + " and " + words[2]);
      default -> throw new IllegalArgumentException("no such setting: " + words[0]);
    }
  }

  /**
   * Parses {@code check NAME [fall N] [rise N] [weight N] [groups A,B] [required yes]}. The
   * defaults are fall 2, rise 2, unhealthy on failure, and all groups.
   */
  private static Check check(String... words) {
    int fall = 2;
    int rise = 2;
    boolean required = false;
    OptionalInt weight = OptionalInt.empty();
    List<GroupName> groups = List.of();
    for (int i = 2; i < words.length; i += 2) {
      String value = words[i + 1];
      switch (words[i]) {
        case "fall" -> fall = Integer.parseInt(value);
        case "rise" -> rise = Integer.parseInt(value);
        case "weight" -> weight = OptionalInt.of(Integer.parseInt(value));
        case "required" -> required = value.equals("yes");
        case "groups" -> groups = Arrays.stream(value.split(",")).map(GroupName::new).toList();
        default -> throw new IllegalArgumentException("no such word: " + words[i]);
      }
    }
    return new Check(new CheckName(words[1]), fall, rise, weight, groups, required);
  }

  /**
   * Parses {@code monitor GROUP INTERVAL FALL RESTARTS [GRACE]}: the whole group, with rise 1 and a
   * timeout of 3 s.
   *
   * @param application instead of the whole group, this resource, which also gets a URL check
   */
  private static Monitor monitor(Optional<Resource> application, String... words) {
    return new Monitor(
        new GroupName(words[1]),
        application,
        Duration.ofSeconds(Integer.parseInt(words[2])),
        Duration.ofSeconds(3),
        Integer.parseInt(words[3]),
        1,
        Integer.parseInt(words[4]),
        Duration.ofSeconds(words.length > 5 ? Integer.parseInt(words[5]) : 0),
        application.isPresent() ? Monitor.Method.URL : Monitor.Method.STATUS);
  }

  void watchCarrier(SimulatedChecks watched) {
    interfaceName.ifPresent(name -> watched.watchInterface(name, interfaceGroups));
  }

  HealthRules rules() {
    return new HealthRules(checks, monitors, preemptDelay, failbackHours);
  }
}
