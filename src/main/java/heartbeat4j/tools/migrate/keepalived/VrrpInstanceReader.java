package heartbeat4j.tools.migrate.keepalived;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.tools.migrate.keepalived.CommandReader.Command;
import heartbeat4j.tools.migrate.keepalived.TrackedItem.Kind;
import heartbeat4j.tools.migrate.syntax.IpAddress;
import heartbeat4j.tools.migrate.syntax.Remarks;
import heartbeat4j.tools.migrate.syntax.Statement;
import heartbeat4j.tools.migrate.syntax.StatementValues;
import heartbeat4j.tools.migrate.syntax.Word;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads a vrrp_instance or a vrrp_sync_group. */
final class VrrpInstanceReader {
  private static final long MICROS_PER_SECOND = 1_000_000;
  private static final String AFTER_TWO_MASTERS = "notify_master_rx_lower_pri";

  private final VrrpInstance instance;
  private final GlobalDefs globals;
  private final StatementValues values;
  private final CommandReader commands;
  private final TrackListReader trackLists;
  private final Remarks remarks;

  /** The command that keepalived runs for each notify keyword. */
  private final Map<String, Command> notifyCommands = new HashMap<>();

  VrrpInstanceReader(
      KeepalivedConfig host, VrrpInstance instance, StatementValues values, Remarks remarks) {
    this.instance = instance;
    this.globals = host.globals;
    this.values = values;
    this.commands = new CommandReader(globals, values, remarks);
    this.trackLists = new TrackListReader(host, instance, values, remarks);
    this.remarks = remarks;
  }

  void read(Statement block) {
    // The instance's interface is the default for its virtual IPs, so read it first.
    linesWith(block, "interface").forEach(this::readInterface);
    block.children().forEach(this::readSetting);
    linesWith(block, AFTER_TWO_MASTERS).forEach(this::readCommandAfterTwoMasters);
    if (instance.virtualRouterId == 0) {
      linesWith(block, "virtual_router_id").stream()
          .filter(line -> line.valueCount() > 0)
          .forEach(this::refuseRouterId);
    }
    if (instance.peers.isEmpty()) {
      linesWith(block, "(mcast|unicast)_src_ip").forEach(this::reportUnusedSource);
    }
    remarks.reportOverridden(block.children(), "state|notify.*");
  }

  private static List<Statement> linesWith(Statement block, String keywords) {
    return block.children().stream().filter(it -> it.keyword().matches(keywords)).toList();
  }

  private void readInterface(Statement line) {
    Optional<String> name = values.requireFirst(line, "an interface").map(Word::text);
    if (name.orElse("").length() > VirtualAddress.NAME_BYTES_MAX) {
      remarks.reportIgnored(line, "the name is too long");
    } else {
      instance.device = name.orElse(instance.device);
    }
  }

  private void refuseRouterId(Statement line) {
    values.refuse(
        line, "a number from 1 to 255", ConfigText.quoted(line.values().getFirst().text()));
  }

  private void reportUnusedSource(Statement line) {
    remarks.note(
        line.place(),
        "%s: multicast heartbeats are sent from the interface's own address",
        line.keyword());
  }

  private void readSetting(Statement line) {
    switch (line.keyword()) {
      case "interface", AFTER_TWO_MASTERS -> {}
      case "state" -> readState(line);
      case "virtual_router_id" ->
          values.parseExactNumber(line, 1, 255).ifPresent(n -> instance.virtualRouterId = n);
      case "priority" ->
          instance.priority =
              values
                  .parseExactNumber(line, 1, VrrpInstance.PRIORITY_OWNER, "100 is used")
                  .or(() -> Optional.of(VrrpInstance.PRIORITY_DEFAULT));
      case "advert_int" -> readAdvertInterval(line);
      case "version" -> values.parseNumber(line, 2, 3).ifPresent(n -> setVersion(line, n));
      case "down_timer_adverts" ->
          values.parseNumber(line, 1, 100).ifPresent(n -> instance.downAdverts = n);
      case "mcast_src_ip", "unicast_src_ip" -> instance.source = readAddress(line);
      case "mcast_dst_ip" -> {
        readAddress(line);
        remarks.note(line, "mcast_dst_ip: heartbeats use a different multicast group");
      }
      case "native_ipv6" -> readNativeIpv6(line);
      case "nopreempt" -> instance.nopreempt = Optional.of(line.place());
      case "preempt" -> clearNopreempt();
      case "preempt_delay" -> {
        instance.preemptDelayMillis =
            values.parseSecondsAsMillis(line, 0, 1000 * MICROS_PER_SECOND).orElse(0L);
        instance.delayPlace = Optional.of(line.place());
      }
      case "strict_mode" -> {
        instance.strict = values.parseFlag(line).or(() -> instance.strict);
        remarks.reportUnhandled(line);
      }
      case "authentication" -> readAuthentication(line);
      case "dont_track_primary" -> instance.tracksOwnInterface = false;
      case "sync_group_tracking_weight", "global_tracking" -> instance.weighted = true;
      case "smtp_alert" -> instance.smtpAlert = values.parseFlag(line).or(() -> instance.smtpAlert);
      case "notify", "notify_master", "notify_backup", "notify_fault", "notify_stop" ->
          readNotify(line);
      default -> readList(line);
    }
  }

  private void readList(Statement line) {
    switch (line.keyword()) {
      case "virtual_ipaddress" -> line.children().forEach(it -> readVirtualIp(it, true));
      case "virtual_ipaddress_excluded" -> line.children().forEach(it -> readVirtualIp(it, false));
      case "unicast_peer" -> line.children().forEach(this::readPeer);
      case "group" -> instance.memberNames.addAll(line.listEntries());
      case "virtual_routes" ->
          line.children().stream()
              .flatMap(it -> VirtualRouteReader.readRoute(it, values, remarks).stream())
              .forEach(instance.routes::add);
      case "virtual_rules" ->
          line.children().stream()
              .flatMap(it -> VirtualRouteReader.readRule(it, globals, values, remarks).stream())
              .forEach(instance.routes::add);
      case "track_script" -> trackLists.read(Kind.SCRIPT, line);
      case "track_process" -> trackLists.read(Kind.PROCESS, line);
      case "track_file" -> trackLists.read(Kind.FILE, line);
      case "track_interface" -> trackLists.read(Kind.INTERFACE, line);
      default -> remarks.reportUnhandled(line);
    }
  }

  private void readState(Statement line) {
    String word = values.requireFirst(line, "MASTER or BACKUP").map(Word::text).orElse("");
    if (word.equals("BACKUP") && instance.master) {
      remarks.note(line.place(), "state BACKUP: ignored after state MASTER, as in keepalived");
      return;
    }
    if (!word.matches("MASTER|BACKUP|")) {
      remarks.note(
          line.place(),
          "state %s: treated as BACKUP, as in keepalived",
          ConfigText.printable(word));
    }
    instance.master = word.equals("MASTER");
    instance.backup = !instance.master;
  }

  private void readAdvertInterval(Statement line) {
    values
        .parseSecondsAsMillis(line, MICROS_PER_SECOND / 100, 255 * MICROS_PER_SECOND)
        .ifPresent(millis -> {
          instance.advertMillis = millis;
          instance.advertPlace = Optional.of(line.place());
        });
  }

  private void setVersion(Statement line, int version) {
    if ((instance.version != 0 && instance.version != version)
        || (version == 2 && instance.isIpv6())) {
      remarks.reportIgnored(line, "an earlier line has set another version");
    } else {
      instance.version = version;
    }
  }

  private void readNativeIpv6(Statement line) {
    if (matchesFamily(line, false)) {
      instance.version = 3;
      remarks.reportUnhandled(line);
    }
  }

  private void clearNopreempt() {
    instance.nopreempt.ifPresent(
        place -> remarks.note(place, "nopreempt: overridden by the later preempt"));
    instance.nopreempt = Optional.empty();
  }

  /** The type decides whether the instance may start as MASTER. */
  private void readAuthentication(Statement block) {
    for (Statement line : block.children()) {
      String value = values.requireFirst(line, "a value").map(Word::text).orElse("");
      if (line.keyword().equals("auth_pass")) {
        instance.hasPassword = !value.isEmpty();
      } else if (value.matches("AH|PASS")) {
        instance.authenticationType = value;
      }
    }
    remarks.reportUnhandled(block);
  }

  private Optional<IpAddress> readAddress(Statement line) {
    return values
        .requireFirst(line, "an address")
        .flatMap(word -> values.parseAddress(line, word))
        .filter(address -> matchesFamily(line, address.v4()));
  }

  /** The first address decides the family of the instance. */
  private boolean matchesFamily(Statement line, boolean v4) {
    instance.v4 = instance.v4.or(() -> Optional.of(v4));
    if (instance.v4.get() != v4) {
      remarks.reportIgnored(
          line, "an earlier line makes this an instance for " + (v4 ? "IPv6" : "IPv4"));
    }
    return instance.v4.get() == v4;
  }

  /** An address that VRRP does not advertise may be of either family. */
  private void readVirtualIp(Statement line, boolean advertised) {
    VirtualAddressReader.read(line, instance.device, values, remarks)
        .filter(it -> !advertised || matchesFamily(line, it.address().v4()))
        .ifPresent(instance.addresses::add);
  }

  /** A line has one address; the import reports further words that are not TTL limits. */
  private void readPeer(Statement line) {
    values
        .parseAddress(line, line.consumeAllWords().getFirst())
        .filter(address -> matchesFamily(line, address.v4()))
        .ifPresent(instance.peers::add);
    String option = line.value(0).map(Word::text).orElse("");
    if (option.matches("min_ttl|max_ttl")) {
      remarks.note(line.place(), "%s: not needed, because heartbeats are authenticated", option);
    } else if (!option.isEmpty()) {
      remarks.reportTolerated(
          line.place(),
          "%s: only the first word of the line is a peer, as in keepalived",
          line.printable());
    }
  }

  private void readNotify(Statement line) {
    if (notifyCommands.containsKey(line.keyword())) {
      remarks.note(
          line, "%s: only the first such command runs, as in keepalived", line.printable());
      return;
    }
    commands.readNotification(line).ifPresent(command -> addNotification(line, command));
  }

  private void addNotification(Statement line, Command command) {
    notifyCommands.put(line.keyword(), command);
    Optional<String> user = commands.userOf(line, command.account());
    if (!commands.isFoundAs(user, line, command)) {
      return;
    }
    commands
        .formatForDirective(line, command)
        .map(text -> new NotifyCommand(line.place(), line.keyword(), text, user))
        .ifPresent(instance.notifications::add);
  }

  /** The daemon notifies MASTER again on the node that remains the owner. */
  private void readCommandAfterTwoMasters(Statement line) {
    Optional<Command> command = commands.readNotification(line);
    if (command.isPresent() && command.get().equals(notifyCommands.get("notify_master"))) {
      remarks.note(
          line,
          "%s: not needed, because notify_master runs again after a split brain",
          line.keyword());
    } else if (command.isPresent()) {
      remarks.reportUnhandled(line);
    }
  }
}
