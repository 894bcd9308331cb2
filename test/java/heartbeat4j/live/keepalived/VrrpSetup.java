package heartbeat4j.live.keepalived;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/** A random keepalived configuration of the hosts alice and bob. */
record VrrpSetup(List<Script> scripts, List<Unit> units, boolean unicast, Set<Quirk> quirks) {
  static final List<String> HOSTS = List.of("alice", "bob");

  /** The interface that instances may track; it carries no addresses or heartbeats. */
  static final String LINK = "eth1";

  /** The file with the scripts, if they are included. */
  static final String INCLUDED = "scripts.conf";

  /** An unusual notation, or an error with which keepalived runs. */
  enum Quirk {
    /** Both hosts list both addresses as peers, and name no source address. */
    SAME_PEER_LIST,
    /** An argument has characters that a shell would interpret. */
    SHELL_CHARACTERS,
    INCLUDED_SCRIPTS,
    /** The last script is defined after the instances, which therefore do not track it. */
    LATE_SCRIPT,
    /** Values that keepalived replaces with the ones that the setup has anyway. */
    INVALID_VALUES,
    /** keepalived then uses the prefix length 32. */
    DOTTED_NETMASK,
    APOSTROPHE_IN_PASSWORD,
    /** keepalived ignores an instance with the name of an earlier one. */
    DUPLICATE_INSTANCE,
    /** keepalived takes the argument for an unknown user, and ignores the command. */
    UNQUOTED_ARGUMENT,
    LAST_BRACE_MISSING,
    EXTRA_BRACE
  }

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
   * @param lowest the lower priority of the two hosts
   * @param lead the priority of alice minus that of bob; odd, so that the even weights cause a tie
   *     only at the limits 1 and 254
   */
  record Unit(List<Instance> instances, int lowest, int lead, boolean nopreempt) {
    boolean isSyncGroup() {
      return instances.size() > 1;
    }

    String name() {
      return isSyncGroup() ? "VG_" + instances.getFirst().number() : instances.getFirst().name();
    }

    int priority(String host) {
      return lowest + Math.max(0, host.equals("alice") ? lead : -lead);
    }

    boolean isOwner(String host) {
      return priority(host) == 255;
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
      scripts.add(new Script("check" + i, weight, random.nextInt(1, 3), random.nextInt(1, 3)));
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
      int lead = pick(random, List.of(1, 9, 25, -1, -9));
      int gap = Math.abs(lead);
      int lowest = pick(random, List.of(100, 100, 100, 1, 254 - gap, 255 - gap));
      units.add(new Unit(members, lowest, lead, nopreempt));
    }
    Set<Quirk> quirks = EnumSet.allOf(Quirk.class);
    quirks.removeIf(_ -> random.nextInt(3) > 0);
    return new VrrpSetup(scripts, units, random.nextBoolean(), quirks);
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
        number, tracks, Optional.of(route).filter(_ -> random.nextBoolean()), random.nextBoolean());
  }

  static <T> T pick(Random random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** The checks of a unit or an instance that keepalived knows. */
  List<Track> defined(List<Track> tracks) {
    return tracks.stream().filter(it -> !isLate(it.name())).toList();
  }

  private boolean isLate(String script) {
    return quirks.contains(Quirk.LATE_SCRIPT) && script.equals(scripts.getLast().name());
  }

  /** The host's keepalived.conf. */
  String render(String host) {
    String text = renderWithAllBraces(host);
    return quirks.contains(Quirk.LAST_BRACE_MISSING)
        ? text.substring(0, text.lastIndexOf('}'))
        : text;
  }

  private String renderWithAllBraces(String host) {
    String duplicate =
        block(
            "vrrp_instance VI_1",
            List.of(
                "interface eth0",
                "virtual_router_id 99",
                block("virtual_ipaddress", List.of("198.51.100.99/24"))));
    return block("global_defs", List.of("script_user root", "enable_script_security"))
        + with(Quirk.EXTRA_BRACE, "}\n", "")
        + with(Quirk.INCLUDED_SCRIPTS, "include " + INCLUDED + "\n", renderScripts(false))
        + units.stream().map(it -> render(host, it)).collect(Collectors.joining())
        + with(Quirk.DUPLICATE_INSTANCE, duplicate, "")
        + renderScripts(true);
  }

  /** The scripts before or after the instances. The timeouts suffice for a busy machine. */
  String renderScripts(boolean late) {
    return scripts.stream()
        .filter(it -> isLate(it.name()) == late)
        .map(it ->
            block(
                "vrrp_script " + it.name(),
                List.of(
                    "script \"/etc/ha.d/check " + it.name() + "\"",
                    "interval " + invalidIf(true, "0", 1),
                    "timeout 60",
                    "weight " + it.weight(),
                    "fall " + invalidIf(it.fall() == 1, "0", it.fall()),
                    "rise " + it.rise())))
        .collect(Collectors.joining());
  }

  private String with(Quirk quirk, String unusual, String usual) {
    return quirks.contains(quirk) ? unusual : usual;
  }

  private String invalidIf(boolean isFallback, String invalid, int value) {
    return isFallback ? with(Quirk.INVALID_VALUES, invalid, "" + value) : "" + value;
  }

  /** Whether that line of a file belongs to the unit; a main file is named after its host. */
  boolean isLineOf(Unit unit, String host, int line) {
    if (!HOSTS.contains(host)) {
      return false;
    }
    String file = renderWithAllBraces(host);
    String part = render(host, unit);
    long before = file.substring(0, file.indexOf(part)).lines().count();
    return before < line && line <= before + part.lines().count();
  }

  private String render(String host, Unit unit) {
    String instances =
        unit.instances().stream().map(it -> render(host, unit, it)).collect(Collectors.joining());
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
    int priority = unit.priority(host);
    lines.add("priority " + invalidIf(priority == 100, "300", priority));
    lines.add("advert_int 2");
    lines.add(with(Quirk.INVALID_VALUES, "advert_int 1s", ""));
    lines.add(
        with(
            Quirk.APOSTROPHE_IN_PASSWORD,
            block("authentication", List.of("auth_type PASS", "auth_pass it's")),
            ""));
    if (unit.nopreempt()) {
      lines.add("nopreempt");
    }
    if (unicast && quirks.contains(Quirk.SAME_PEER_LIST)) {
      lines.add(block("unicast_peer", List.of("198.51.100.5", "198.51.100.6")));
    } else if (unicast) {
      lines.add("unicast_src_ip 198.51.100." + (alice ? 5 : 6));
      lines.add(block("unicast_peer", List.of("198.51.100." + (alice ? 6 : 5))));
    }
    String netmask = with(Quirk.DOTTED_NETMASK, "/255.255.255.0", "/24");
    lines.add(block("virtual_ipaddress", List.of(instance.address() + netmask)));
    int metric = instance.number() + (instance.perHost() && alice ? 10 : 20);
    String nextHop = " via %s dev eth0 metric %d".formatted(instance.gateway(), metric);
    lines.add(block("virtual_routes", instance.route().map(it -> it + nextHop).stream().toList()));
    lines.add(
        block(
            "track_script",
            instance.tracks().stream().map(Track::name).filter(it -> !it.equals(LINK)).toList()));
    lines.add(
        block(
            "track_interface",
            instance.tracks().stream()
                .filter(it -> it.name().equals(LINK))
                .map(it -> LINK + " weight " + it.weight())
                .toList()));
    lines.addAll(notifyLines(host, instance));
    return block("vrrp_instance " + instance.name(), lines);
  }

  private List<String> notifyLines(String host, Instance instance) {
    List<String> lines = new ArrayList<>(List.of("notify /etc/ha.d/record"));
    lines.add(
        "notify_master \"/etc/ha.d/record %s%s %s MASTER 0\""
            .formatted(
                instance.perHost() ? host : "any",
                with(Quirk.SHELL_CHARACTERS, "$x;*|`y`&", ""),
                instance.name()));
    lines.add(
        with(
            Quirk.UNQUOTED_ARGUMENT,
            "notify_fault /etc/ha.d/record unquoted " + instance.name() + " FAULT 0",
            ""));
    return lines;
  }

  private static String block(String title, List<String> lines) {
    String body = lines.stream().map(it -> it.indent(4)).collect(Collectors.joining());
    return lines.isEmpty() ? "" : title + " {\n" + body + "}\n";
  }
}
