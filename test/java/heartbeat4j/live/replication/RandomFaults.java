package heartbeat4j.live.replication;

import static heartbeat4j.live.replication.DatabaseLab.sh;

import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Injects random faults into a {@link DatabaseLab}, each of which lasts until it is repaired. The
 * seed determines the choices; their effects also depend on timing.
 */
final class RandomFaults {
  private static final String BLOCK_REPLICATION =
      """
      nft 'table ip replication { chain input { type filter hook input priority 0;
        ip saddr %s accept; tcp dport 5432 drop; tcp sport 5432 drop; }; }'
      """
          .formatted(Lab.ROUTER);

  /** The kinds of fault. Operator commands count as faults, because they race with the others. */
  enum Kind {
    POWER_CUT,
    WIPED_STATE,
    FROZEN_HOST,
    KILLED_DAEMON,
    HUNG_DAEMON,
    KILLED_SERVER,
    KILLED_POSTMASTER,
    HUNG_SERVER,
    FULL_PARTITION,
    PARTIAL_PARTITION,
    ONE_WAY_PARTITION,
    BLOCKED_REPLICATION,
    MOVE,
    STANDBY,
    RESTART,
    MAINTENANCE,
    HUNG_DATA_DISK,
    HUNG_LOG_DISK,
    HUNG_ARCHIVE,
    STALLED_CLIENTS
  }

  /** The kinds in which something outside the daemon and its server hangs. */
  static final List<Kind> HANGS =
      List.of(Kind.HUNG_DATA_DISK, Kind.HUNG_LOG_DISK, Kind.HUNG_ARCHIVE, Kind.STALLED_CLIENTS);

  /** A fault that lasts; {@code repair} is possible while {@code needsUp} is not down. */
  private record Lasting(String text, Optional<LabHost> needsUp, Runnable repair) {}

  /** The packets from one host to another. */
  private record Route(LabHost from, LabHost to) {}

  private final DatabaseLab cluster;
  private final Random random;
  private final Consumer<String> journal;
  private final HangingDisks disks;
  private final Optional<OutsideServer> outside;
  private final List<Lasting> lasting = new ArrayList<>();

  /** The lasting faults that are among the {@link #HANGS}. */
  private final Set<Lasting> hangs = new HashSet<>();

  /** The hosts that are off or frozen. */
  private final Set<LabHost> down = new HashSet<>();

  /** Has a route once for each fault that cuts it. */
  private final List<Route> cuts = new ArrayList<>();

  /** The commands that end a standby or the maintenance, with the host that has set it. */
  private final Map<String, LabHost> undoCommands = new LinkedHashMap<>();

  /** Set by a wipe, and cleared by {@link #repairAll}: a majority must keep the record. */
  private boolean wiped;

  /** For a lab in which none of the {@link #HANGS} is possible. */
  RandomFaults(DatabaseLab cluster, Random random, Consumer<String> journal) {
    this(cluster, new HangingDisks(), Optional.empty(), random, journal);
  }

  RandomFaults(
      DatabaseLab cluster,
      HangingDisks disks,
      Optional<OutsideServer> outside,
      Random random,
      Consumer<String> journal) {
    this.disks = disks;
    this.outside = outside;
    this.cluster = cluster;
    this.random = random;
    this.journal = journal;
  }

  /** Injects one fault. It draws again if a fault is impossible now, or a command is refused. */
  Kind injectOne() {
    return injectOneOf(List.of(Kind.values()));
  }

  /** As {@link #injectOne}, with these kinds and power cuts. */
  Kind injectOneOf(List<Kind> kinds) {
    while (true) {
      if (down.size() == cluster.lab.hosts().size()) {
        repairOne();
      }
      // Power cuts are drawn more often, because they cause the failovers that other faults hit.
      Kind kind = random.nextInt(8) == 0 ? Kind.POWER_CUT : pick(kinds);
      LabHost host = pickTarget();
      if (!down.contains(host) && inject(kind, host)) {
        journal.accept(kind + " " + host.name());
        return kind;
      }
    }
  }

  /** Makes one thing hang on a data node; all hosts must be up. */
  Kind injectHang() {
    while (true) {
      Kind kind = pick(HANGS);
      LabHost host = pick(cluster.dataNodes());
      if (inject(kind, host)) {
        journal.accept(kind + " " + host.name());
        return kind;
      }
    }
  }

  /** Moves the primary away, and waits until that has ended in any way, or has been refused. */
  Kind moveAway(LabHost primary, LabHost replica) {
    Kind kind = pick(List.of(Kind.MOVE, Kind.STANDBY));
    String command = "ha move --wait %s%s %s".formatted(force(), DatabaseLab.VIP, replica.name());
    if (kind == Kind.STANDBY) {
      command = "ha standby --wait " + force() + primary.name();
      undoCommands.put("ha online " + primary.name(), primary);
    }
    journal.accept(command);
    journal.accept(
        primary.run("sh", "-c", "timeout 90 " + command).text().indent(4).stripTrailing());
    return kind;
  }

  /** Without failover slots, each move loses the subscriber's slot, and would be refused. */
  private String force() {
    return outside.isPresent() && !OutsideServer.HAS_FAILOVER_SLOTS ? "--force " : "";
  }

  private LabHost pickTarget() {
    LabHost any = pick(cluster.lab.hosts());
    return random.nextBoolean()
        ? cluster.dataNodes().stream().filter(it -> it.holds(DatabaseLab.VIP)).findAny().orElse(any)
        : any;
  }

  private boolean inject(Kind kind, LabHost host) {
    List<LabHost> others = cluster.lab.hosts().stream().filter(it -> !it.equals(host)).toList();
    LabHost other = pick(others);
    return switch (kind) {
      case POWER_CUT -> cutPower(host, /* wipe= */ false);
      case WIPED_STATE -> !wiped && cutPower(host, /* wipe= */ true);
      // A process that waits for a disk cannot be frozen.
      case FROZEN_HOST -> !disks.isAnyFrozen(host) && freeze(host);
      case KILLED_DAEMON -> signal(host, "heartbeat", "main", "KILL");
      case HUNG_DAEMON -> suspend(host, "heartbeat");
      case KILLED_SERVER -> signal(host, DatabaseLab.UNIT, "all", "KILL");
      case KILLED_POSTMASTER -> signal(host, DatabaseLab.UNIT, "main", "KILL");
      case HUNG_SERVER -> suspend(host, DatabaseLab.UNIT);
      case FULL_PARTITION -> cut(others.stream().flatMap(it -> both(host, it).stream()).toList());
      case PARTIAL_PARTITION -> cut(both(host, other));
      case ONE_WAY_PARTITION -> cutOneWay(host, random.nextBoolean() ? others : List.of(other));
      case BLOCKED_REPLICATION -> blockReplication(host);
      case MOVE ->
          succeeds(host, "ha move %s%s %s".formatted(force(), DatabaseLab.VIP, other.name()));
      case STANDBY -> set(host, "ha standby " + force() + host.name(), "ha online " + host.name());
      case RESTART -> succeeds(host, "systemctl restart --no-block heartbeat");
      case MAINTENANCE -> set(host, "ha maintenance", "ha maintenance --off");
      case HUNG_DATA_DISK -> hang(host, HangingDisks.Use.DATA);
      case HUNG_LOG_DISK -> hang(host, HangingDisks.Use.LOG);
      case HUNG_ARCHIVE -> hang(host, HangingDisks.Use.ARCHIVE);
      case STALLED_CLIENTS ->
          outside.isPresent()
              && outside.get().stallClients()
              && addHang("release the clients", outside.get()::releaseClients);
    };
  }

  private boolean hang(LabHost host, HangingDisks.Use use) {
    return disks.freeze(host, use)
        && addHang("thaw %s of %s".formatted(use, host.name()), () -> disks.thaw(host, use));
  }

  private boolean addHang(String text, Runnable repair) {
    lasting.add(new Lasting(text, Optional.empty(), repair));
    return hangs.add(lasting.getLast());
  }

  /** Cuts the power of this host until a repair boots it. */
  void cutPower(LabHost host) {
    cutPower(host, /* wipe= */ false);
    journal.accept(Kind.POWER_CUT + " " + host.name());
  }

  private boolean cutPower(LabHost host, boolean wipe) {
    // Unlike those of a real host, its processes cannot end while they wait for a disk.
    disks.thawAll(host);
    host.powerCut();
    wiped |= wipe;
    return takeDown(
        host,
        "boot",
        () -> {
          cluster.powerOnWithoutHeartbeat(host);
          if (wipe) {
            sh(host, "mountpoint -q /var/lib/heartbeat; rm -rf /var/lib/heartbeat/*");
          }
          sh(host, "systemctl start --no-block heartbeat");
        });
  }

  private boolean freeze(LabHost host) {
    host.freeze();
    return takeDown(host, "thaw", host::thaw);
  }

  private boolean takeDown(LabHost host, String verb, Runnable repair) {
    down.add(host);
    return lasting.add(
        new Lasting(
            verb + " " + host.name(),
            Optional.empty(),
            () -> {
              repair.run();
              down.remove(host);
            }));
  }

  /** False if the unit has no main process. */
  private static boolean signal(LabHost host, String unit, String whom, String signal) {
    return succeeds(
        host,
        """
        [ "$(systemctl show --value -p MainPID %1$s)" -gt 0 ]
        systemctl kill --kill-whom=%2$s --signal=%3$s %1$s
        """
            .formatted(unit, whom, signal));
  }

  private boolean suspend(LabHost host, String unit) {
    return signal(host, unit, "all", "STOP")
        && addRepair(host, "resume " + unit, "systemctl kill --signal=CONT " + unit);
  }

  private boolean blockReplication(LabHost host) {
    return cluster.dataNodes().contains(host)
        && succeeds(host, BLOCK_REPLICATION)
        && addRepair(host, "unblock replication", "nft delete table ip replication");
  }

  /** The script may fail, because a boot or a restart may have ended the fault. */
  private boolean addRepair(LabHost host, String text, String script) {
    return lasting.add(
        new Lasting(
            text + " on " + host.name(), Optional.of(host), () -> sh(host, script + " || true")));
  }

  private static List<Route> both(LabHost one, LabHost other) {
    return List.of(new Route(one, other), new Route(other, one));
  }

  private boolean cutOneWay(LabHost host, List<LabHost> peers) {
    boolean outbound = random.nextBoolean();
    return cut(peers.stream().map(it -> both(host, it).get(outbound ? 0 : 1)).toList());
  }

  private boolean cut(List<Route> routes) {
    routes.forEach(it -> it.from.partitionFrom(it.to, "out"));
    cuts.addAll(routes);
    List<String> names = routes.stream().map(it -> it.from.name() + ">" + it.to.name()).toList();
    return lasting.add(
        new Lasting("reconnect " + names, Optional.empty(), () -> routes.forEach(this::reconnect)));
  }

  private void reconnect(Route route) {
    cuts.remove(route);
    if (!cuts.contains(route)) {
      route.from.reconnectTo(route.to);
    }
  }

  /** A command that has timed out, or that no peer has confirmed, may have taken effect too. */
  private boolean set(LabHost host, String command, String undo) {
    int exit = host.run("sh", "-c", command).exit();
    undoCommands.put(undo, host);
    return exit == 0 || exit == 6;
  }

  private static boolean succeeds(LabHost host, String script) {
    return host.run("sh", "-ec", script).exit() == 0;
  }

  /** Repairs a random fault, if there is one. */
  void repairOne() {
    repairOneOf(lasting);
  }

  private void repairOneOf(List<Lasting> faults) {
    List<Lasting> possible =
        faults.stream().filter(it -> it.needsUp.filter(down::contains).isEmpty()).toList();
    if (!possible.isEmpty()) {
      Lasting fault = pick(possible);
      lasting.remove(fault);
      hangs.remove(fault);
      fault.repair.run();
      journal.accept("  " + fault.text);
    }
  }

  /** Repairs all faults in a random order, and then withdraws the operator's settings. */
  void repairAll() {
    repairAllButHangs();
    while (!lasting.isEmpty()) {
      repairOne();
    }
    wiped = false;
  }

  /** As {@link #repairAll}, but the {@link #HANGS} go on. */
  void repairAllButHangs() {
    while (lasting.size() > hangs.size()) {
      repairOneOf(lasting.stream().filter(it -> !hangs.contains(it)).toList());
    }
    undoCommands.forEach((command, host) -> {
      cluster.await(command + " succeeds", () -> succeeds(host, command));
      journal.accept("  " + command);
    });
    undoCommands.clear();
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
