package heartbeat4j.sim.scenarios;

import heartbeat4j.config.DefaultPolicy;
import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.AddressLease;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.policy.Exclusivity;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.FlapLimit;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.policy.HealthRules;
import heartbeat4j.protocol.model.policy.StopFailure;
import heartbeat4j.protocol.model.policy.Tiebreaker;
import heartbeat4j.protocol.model.policy.Timing;
import heartbeat4j.protocol.model.resource.DrbdState;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.Event.OperatorCommand;
import heartbeat4j.protocol.model.step.HostEvidence;
import heartbeat4j.protocol.placement.PlacementFactory;
import heartbeat4j.protocol.wire.auth.Method;
import heartbeat4j.sim.checks.Coverage;
import heartbeat4j.sim.checks.RecoveryCheck;
import heartbeat4j.sim.faults.Cuts;
import heartbeat4j.sim.faults.RestartChaos;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.world.ClusterSetup;
import heartbeat4j.sim.world.Faults;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.ResourceSlot;
import heartbeat4j.sim.world.SimulatedFences;
import heartbeat4j.sim.world.SimulatedScripts;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.Verdicts;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plays one scenario file: settings, then commands, each followed by its expected transcript.
 *
 * <pre>
 * # why this matters                       (kept as it is)
 * auto_failback off                        (before the first command; default on)
 * group alice 192.0.2.10 web               (likewise; default: alice web, bob mail)
 * ping router                              (likewise; default: none)
 * nodes alice bob                          (likewise; default: these two)
 * witness carol                            (likewise; default: none)
 * &gt; start alice
 * &gt; run 5s
 *    0.0 alice: ...                         (the expected transcript; -Drewrite writes it)
 * </pre>
 */
public final class Scenario {
  /** What the status command prints for a node that is in transition. */
  public static final String UNSETTLED = "transition";

  private static final Timing TIMING =
      new Timing(
          Duration.ofSeconds(1),
          Duration.ofMillis(2500),
          Duration.ofSeconds(5),
          Duration.ofSeconds(10),
          Duration.ofMillis(250));

  private final List<String> output = new ArrayList<>();
  private final List<Group> groups = new ArrayList<>();
  private final Sabotage sabotage;
  private final PlacementFactory placement;
  private Failback failback = Failback.ON;
  private AddressLease lease = new AddressLease.Auto();
  private List<String> nodes = List.of("alice", "bob");
  private List<String> witnesses = List.of();
  private boolean quorum = true;
  private boolean selfFence;
  private boolean waitForAll;
  private final SortedMap<String, Boolean> exclusive = new TreeMap<>();
  private Method method = Method.SHA1;
  private GroupMoves moves = GroupMoves.TOGETHER;
  private String[] pings = {};
  private boolean probesAddresses = true;
  private FlapLimit flaps = FlapLimit.OFF;
  private List<String> tiebreakers = List.of();
  private final HealthSettings health = new HealthSettings();
  private OptionalInt stonith = OptionalInt.empty();
  private Duration initdead = TIMING.initdead();
  private boolean defaultTimeouts;
  private Duration fenceDelay = Duration.ZERO;
  private StopFailure stopFailure = StopFailure.BLOCK;
  private Optional<World> world = Optional.empty();

  public Scenario(Sabotage sabotage, PlacementFactory placement) {
    this.sabotage = sabotage;
    this.placement = placement;
  }

  /** Returns the file's lines with the transcript that its commands produce. */
  public static List<String> play(List<String> lines) {
    return play(lines, Sabotage.NONE);
  }

  /** Plays a pair's scenario with another rule for which groups move together. */
  static List<String> play(List<String> lines, GroupMoves moves) {
    List<String> settings = new ArrayList<>(lines);
    settings.addFirst("groups_move " + moves);
    return play(settings);
  }

  /** Plays the scenario with another placement on every node. */
  static List<String> play(List<String> lines, PlacementFactory placement) {
    return execute(lines, Sabotage.NONE, placement).output;
  }

  /** Plays the scenario with a rule broken on purpose. */
  public static List<String> play(List<String> lines, Sabotage sabotage) {
    return execute(lines, sabotage).output;
  }

  /** Plays the scenario and returns what the verifier has checked. */
  public static Coverage coverage(List<String> lines) {
    return execute(lines, Sabotage.NONE).world().verifier().coverage();
  }

  /** Plays the scenario with a broken rule, and returns the step that the model has rejected. */
  public static Optional<String> modelViolation(List<String> lines, Sabotage sabotage) {
    return execute(lines, sabotage).world().verifier().model().sabotageViolation();
  }

  private static Scenario execute(List<String> lines, Sabotage sabotage) {
    return execute(lines, sabotage, PlacementFactory.STANDARD);
  }

  private static Scenario execute(
      List<String> lines, Sabotage sabotage, PlacementFactory placement) {
    Scenario scenario = new Scenario(sabotage, placement);
    lines.forEach(scenario::playLine);
    return scenario;
  }

  /** Applies a setting or runs a command; a line of an earlier transcript is skipped. */
  public void playLine(String line) {
    if (line.startsWith("#") || line.isEmpty()) {
      output.add(line);
    } else if (line.startsWith("> ")) {
      output.add(line);
      command(line.substring(2).split(" "));
    } else if (world.isEmpty()) {
      output.add(line);
      setting(line.split(" "));
    }
  }

  /** The lines that were played so far, with their transcript. */
  public List<String> output() {
    return output;
  }

  private void setting(String... words) {
    switch (words[0]) {
      case "auto_failback" -> failback = Failback.valueOf(words[1].toUpperCase(Locale.ROOT));
      // stonith SECONDS: each machine can fence the others, which takes that long
      case "stonith" -> stonith = OptionalInt.of(Integer.parseInt(words[1]));
      case "on_stop_failure" ->
          stopFailure = StopFailure.valueOf(words[1].toUpperCase(Locale.ROOT).replace('-', '_'));
      case "initdead" -> initdead = Duration.ofSeconds(Integer.parseInt(words[1]));
      case "script_timeout" -> defaultTimeouts = words[1].equals("default");
      case "fence_delay" -> fenceDelay = Duration.ofSeconds(Integer.parseInt(words[1]));
      case "group" -> groups.add(World.group(words[1], Arrays.copyOfRange(words, 2, words.length)));
      case "address_lease" ->
          lease =
              switch (words[1]) {
                case "auto" -> new AddressLease.Auto();
                case "off" -> new AddressLease.Off();
                default -> new AddressLease.Fixed(Integer.parseInt(words[1]));
              };
      case "address_probe" -> probesAddresses = !words[1].equals("off");
      // flap_damping MOVES SECONDS
      case "flap_damping" ->
          flaps =
              new FlapLimit(
                  Integer.parseInt(words[1]), Duration.ofSeconds(Integer.parseInt(words[2])));
      case "check", "interface", "monitor", "monitor_url", "preempt_delay", "failback_window" ->
          health.set(words);
      case "tiebreaker" -> tiebreakers = List.of(words).subList(1, words.length);
      case "ping" -> pings = Arrays.copyOfRange(words, 1, words.length);
      case "nodes" -> nodes = List.of(words).subList(1, words.length);
      case "witness" -> witnesses = List.of(words).subList(1, words.length);
      case "groups_move" -> moves = GroupMoves.valueOf(words[1].toUpperCase(Locale.ROOT));
      case "self_fence" -> selfFence = words[1].equals("watchdog");
      case "wait_for_all" -> waitForAll = words[1].equals("on");
      case "exclusive" ->
          exclusive.put(
              ResourceIdentity.of(Resource.parse(words[1])).name(), words[2].equals("yes"));
      case "auth" -> method = Method.valueOf(words[1].toUpperCase(Locale.ROOT));
      case "quorum" -> quorum = words[1].equals("on");
      default -> throw new IllegalArgumentException("no such setting: " + words[0]);
    }
  }

  /** Node names are fixed, and witnesses must come last. */
  private ClusterSetup clusterSetup() {
    List<String> named = new ArrayList<>(nodes);
    named.addAll(witnesses);
    ClusterSetup clusterSetup =
        ClusterSetup.heartbeat4jOnly(failback, named.size(), witnesses.size());
    List<String> names = clusterSetup.names().stream().map(NodeName::text).toList();
    if (!names.equals(named)) {
      throw new IllegalArgumentException("call them %s, not %s".formatted(names, named));
    }
    return (quorum ? clusterSetup : clusterSetup.withoutQuorum()).with(moves);
  }

  public World world() {
    if (world.isEmpty()) {
      if (groups.isEmpty()) {
        groups.add(World.group("alice", "web"));
        groups.add(World.group("bob", "mail"));
      }
      world =
          Optional.of(
              new World(
                  new Random(1),
                  Faults.NONE,
                  new Timing(
                      TIMING.keepalive(),
                      TIMING.warntime(),
                      TIMING.deadtime(),
                      initdead,
                      TIMING.retransmitDelay()),
                  clusterSetup(),
                  groups,
                  sabotage,
                  method,
                  this::appendToTranscript));
      if (defaultTimeouts) {
        world.get().setLimits(DefaultPolicy.POLICY.limits());
      }
      world.get().setPlacement(placement);
      world.get().setPingNodes(pings);
      world.get().setLease(lease);
      world.get().setSelfFence(selfFence);
      world.get().setWaitForAll(waitForAll);
      world.get().setExclusivity(new Exclusivity(exclusive));
      world.get().setProbesAddresses(probesAddresses);
      world.get().setFlaps(flaps);
      world.get().setTiebreaker(new Tiebreaker(tiebreakers.stream().map(NodeName::of).toList()));
      world.get().setHealthChecks(health.rules(), Time.SECOND);
      health.watchCarrier(world.get().checks());
      stonith.ifPresent(this::installFences);
    }
    return world.get();
  }

  private void installFences(int seconds) {
    var quality = new SimulatedFences.Quality(seconds * Time.SECOND, 0, 0, fenceDelay, stopFailure);
    world.orElseThrow().installFences(quality, new Random(2));
  }

  /** Appends a transcript line, with its time cut to tenths: only the order matters. */
  private void appendToTranscript(String line) {
    boolean noise = line.contains(": handler ") || line.contains("[0] ");
    if (!noise) {
      int point = line.indexOf('.');
      output.add(
          "%5s%s"
              .formatted(line.substring(0, point + 2), line.substring(point + 4))
              .stripTrailing());
    }
  }

  private Machine machine(String name) {
    return world().machines().stream()
        .filter(m -> m.name().text().equals(name))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("no such machine: " + name));
  }

  private void command(String... words) {
    switch (words[0]) {
      case "start" -> machine(words[1]).start();
      case "kill" -> machine(words[1]).powerCut();
      case "crash" -> machine(words[1]).crashDaemon();
      case "pause" -> machine(words[1]).pause();
      case "resume" -> machine(words[1]).resume();
      case "suspend" -> machine(words[1]).suspend();
      case "watchdog" -> machine(words[1]).watchdog().command(words);
      case "wake" -> machine(words[1]).wakeUp();
      case "freeze" -> machine(words[1]).freeze();
      case "thaw" -> machine(words[1]).thaw();
      case "apply", "copy", "force-apply" -> world().changes().command(words);
      case "reload" -> reload(words);
      // restart NODE SECONDS: a planned restart that leaves resources running
      case "restart" -> machine(words[1]).restart(Integer.parseInt(words[2]));
      case "withdraw-restart" -> machine(words[1]).withdrawRestart();
      case "shutdown" -> machine(words[1]).shutdown();
      case "standby" -> submit(words[1], new OperatorCommand.Standby(scope(words[2])));
      case "move" -> move(words);
      // exchange NODE old|new: whether its next daemon is a release that moves sets only
      case "exchange" -> world().install(machine(words[1]), words[2].equals("new"));
      case "ha" -> administer(words);
      // by-hand RESOURCE on MACHINE: an operator starts it
      case "by-hand" -> startByHand(Resource.parse(words[1]), machine(words[3]));
      case "drbd" -> changeDrbd(words);
      case "held" -> reportHeldDisks(words);
      case "takeover" -> submit(words[1], new OperatorCommand.Takeover(words[2]));
      case "cut", "isolate", "mtu", "heal", "unplug", "plug", "lose", "lag", "replay" ->
          changeNetwork(words);
      case "restore" -> machine(words[1]).restoreBackup(Integer.parseInt(words[2]));
      case "fail", "hang", "refuse" -> breakScript(words);
      case "slow" -> delayScript(words);
      // fence fail|hang TIMES
      case "fence" -> breakFenceDevice(words);
      // reset NODE on MACHINE: an operator on MACHINE fences NODE
      case "reset" -> submit(words[3], new OperatorCommand.Fence(machine(words[1]).name()));
      case "confirm" ->
          submit(words[1], new OperatorCommand.ConfirmFence(machine(words[2]).name()));
      case "carrier", "check", "failback_window", "die", "sick", "cure", "clear" ->
          changeHealth(words);
      case "replace-checks" -> replaceChecks(machine(words[1]));
      // reason GROUP on MACHINE: prints that node's explanation of the group's state
      case "reason" -> showReason(new GroupName(words[1]), machine(words[3]));
      // seen MACHINE by MACHINE answers|port_closed|other_key|other_name [DETAIL]
      case "seen" -> reportHostEvidence(words);
      // remove RESOURCE on MACHINE: an operator removes the address by hand
      case "remove" -> machine(words[3]).leases().remove(new GroupName(words[1]));
      case "lie" -> world().breakStatusScript(new GroupName(words[1]));
      case "expect-recovery" -> expectRecovery();
      case "run" -> run(words[1]);
      case "assert" -> checkAssertion(words);
      default -> show(words[0]);
    }
  }

  private void changeNetwork(String... words) {
    switch (words[0]) {
      case "cut" -> cut(Arrays.copyOfRange(words, 1, words.length));
      case "isolate" -> isolate(machine(words[1]));
      case "mtu" -> world().network().dropFragments(Integer.parseInt(words[1]));
      case "heal" -> world().network().heal();
      case "unplug" -> world().pings().unplug(machine(words[1]), NodeName.of(words[2]));
      case "plug" -> world().pings().plug(machine(words[1]), NodeName.of(words[2]));
      case "lose" -> lose(words[1], Integer.parseInt(words[2]));
      case "lag" -> lag(words[1], Integer.parseInt(words[2]));
      case "replay" -> world().network().replayAll(machine(words[1]).index());
      default -> throw new IllegalArgumentException("no such command: " + words[0]);
    }
  }

  /** A run with a sabotage tests the verifier, which must find the fault without assertions. */
  private void checkAssertion(String... words) {
    Optional<String> deviation = ScenarioAssertions.findDeviation(world(), words);
    if (deviation.isPresent() && sabotage == Sabotage.NONE) {
      throw new AssertionError(
          "%s, but found: %s\n%s"
              .formatted(String.join(" ", words), deviation.get(), String.join("\n", output)));
    }
  }

  private void show(String subject) {
    switch (subject) {
      case "status" -> world().machines().forEach(this::showStatus);
      case "verdict" -> world().machines().forEach(it -> output.addAll(Verdicts.describe(it)));
      case "outside" -> world().groups().forEach(this::showOutsideWorld);
      case "roles" -> world().machines().forEach(this::showRoles);
      default -> throw new IllegalArgumentException("no such command: " + subject);
    }
  }

  /** "ha MACHINE maintenance|standby|disabled TARGET|- on|off [SECONDS]". */
  private void administer(String... words) {
    Optional<Duration> time =
        words.length > 5
            ? Optional.of(Duration.ofSeconds(Long.parseLong(words[5])))
            : Optional.empty();
    submit(
        words[1],
        new OperatorCommand.Administer(
            AdminSetting.Kind.parse(words[2]).orElseThrow(),
            words[3].equals("-") ? "" : words[3],
            words[4].equals("on"),
            time,
            "root",
            world().wallSeconds()));
  }

  private void expectRecovery() {
    world().repairStatusScripts();
    new RecoveryCheck(world(), new RestartChaos(world(), 1, /* enabled= */ false, Machine::start))
        .expectServiceFrom(world().machines().stream().filter(Machine::daemonRuns).toList());
  }

  private void startByHand(Resource resource, Machine machine) {
    machine.groups().stream()
        .filter(line -> line.resources().contains(resource))
        .forEach(line ->
            machine
                .scripts()
                .startByHand(new ResourceSlot(line, line.resources().indexOf(resource))));
  }

  /** "reload MACHINE with LINE; LINE": its whole new haresources. */
  private void reload(String... words) {
    String file = String.join(" ", List.of(words).subList(3, words.length));
    machine(words[1])
        .reload(
            Arrays.stream(file.split("; "))
                .map(line -> line.split(" "))
                .map(line -> World.group(line[0], Arrays.copyOfRange(line, 1, line.length)))
                .toList());
  }

  /** "fail|hang RESOURCE on MACHINE VERB TIMES". */
  private void breakScript(String... words) {
    machine(words[3])
        .scripts()
        .injectFailure(
            words[1],
            Verb.valueOf(words[4].toUpperCase(Locale.ROOT)),
            new SimulatedScripts.InjectedFailure(
                Integer.parseInt(words[5]), !words[0].equals("fail"), words[0].equals("refuse")));
  }

  /** "slow RESOURCE on MACHINE VERB SECONDS". */
  private void delayScript(String... words) {
    Verb verb = Verb.valueOf(words[4].toUpperCase(Locale.ROOT));
    machine(words[3]).scripts().delay(words[1], verb, Long.parseLong(words[5]) * Time.SECOND);
  }

  private void breakFenceDevice(String... words) {
    world()
        .fences()
        .orElseThrow()
        .injectFailure(words[1].equals("hang"), Integer.parseInt(words[2]));
  }

  /** move GROUP NODE on MACHINE [for SECONDS]: the command is entered on MACHINE. */
  private void move(String... words) {
    Duration limit = Duration.ofSeconds(words.length > 6 ? Long.parseLong(words[6]) : 0);
    submit(
        words[4],
        new OperatorCommand.Move(new GroupName(words[1]), machine(words[2]).name(), limit, ""));
  }

  /** held NODE [GROUP...]: the groups whose disks have a lasting holder there. */
  private void reportHeldDisks(String... words) {
    machine(words[1])
        .reportHeldDisks(new TreeSet<>(Stream.of(words).skip(2).map(GroupName::new).toList()));
  }

  /** drbd MACHINE [GROUP ROLE/ROLE DISK/DISK | GROUP down | unknown] */
  private void changeDrbd(String... words) {
    Machine machine = machine(words[1]);
    if (words.length < 4) {
      machine.setDrbd(machine.drbd().filter(_ -> words.length == 2));
      return;
    }
    List<String> disks = words.length > 4 ? List.of(words[4].split("/")) : List.of();
    machine.setDrbd(
        Optional.of(
            new DrbdState(
                "r0",
                List.of(new GroupName(words[2])),
                words[3].split("/", 2)[0],
                disks.stream().limit(1).toList(),
                disks.stream().skip(1).toList(),
                words[3].endsWith("/Primary"))));
  }

  /** Reports other evidence about a host whose heartbeats do not arrive. */
  private void reportHostEvidence(String... words) {
    Machine by = machine(words[3]);
    HostEvidence evidence = HostEvidence.valueOf(words[4].toUpperCase(Locale.ROOT));
    String detail = words.length > 5 ? words[5] : "";
    by.input(engine -> engine.onHostSeen(by.moment(), machine(words[1]).name(), evidence, detail));
  }

  /** Runs the commands that change the health of a link, check or service. */
  private void changeHealth(String... words) {
    switch (words[0]) {
      // carrier LINK on MACHINE lost|back
      case "carrier" -> {
        Machine on = machine(words[3]);
        boolean back = words[4].equals("back");
        on.input(it -> it.onCarrierChanged(on.moment(), new LinkName(words[1]), back));
      }
      // check NAME on MACHINE good|bad|missing
      case "check" -> setCheck(machine(words[3]), new CheckName(words[1]), words[4]);
      // failback_window open|closed
      case "failback_window" -> world().checks().openWindow(words[1].equals("open"));
      // die RESOURCE on MACHINE [always]: it crashes; with "always", after each start too
      case "die" -> crashService(words[1], machine(words[3]), words.length > 4);
      // sick RESOURCE on MACHINE [always|hangs]: it runs, but fails its application check
      case "sick" -> failApplicationCheck(words);
      // clear GROUP on MACHINE: an operator has repaired it there
      case "clear" -> submit(words[3], new OperatorCommand.Clear(new GroupName(words[1])));
      case "cure" -> machine(words[1]).scripts().stopCrashing();
      default -> throw new IllegalArgumentException("no such command: " + words[0]);
    }
  }

  private void setCheck(Machine on, CheckName check, String result) {
    if (result.equals("missing")) {
      world().checks().removeProgram(on, check);
    } else {
      world().checks().set(on, check, result.equals("good"));
    }
  }

  /** A reload gives all checks of the machine another URL or command. */
  private void replaceChecks(Machine on) {
    HealthRules rules = world().checks().rules();
    var replaced =
        new Event.ChecksReplaced(
            rules.checks().stream().map(Check::name).toList(), rules.monitors());
    on.input(it -> it.onChecksReplaced(on.moment(), replaced));
  }

  private static Holdings scope(String word) {
    return word.equals("failback") ? Holdings.FOREIGN : Holdings.parse(word).orElseThrow();
  }

  /** "cut alice bob" in both directions, "cut alice&gt;bob" in one. */
  private void cut(String... between) {
    boolean oneWay = between.length == 1;
    String[] names = oneWay ? between[0].split(">") : between;
    Machine from = machine(names[0]);
    Machine to = machine(names[1]);
    if (oneWay) {
      Cuts.cutOneWay(world(), from, to);
    } else {
      Cuts.partition(world(), List.of(from), List.of(to));
    }
  }

  private void submit(String node, OperatorCommand command) {
    machine(node).submitCommand(command);
  }

  private void isolate(Machine machine) {
    Cuts.partition(world(), List.of(machine), world().others(machine));
  }

  private void lose(String path, int packets) {
    String[] names = path.split(">");
    world().network().lose(machine(names[0]).index(), machine(names[1]).index(), packets);
  }

  private void lag(String path, int seconds) {
    String[] names = path.split(">");
    int from = machine(names[0]).index();
    int to = machine(names[1]).index();
    for (int link = 0; link < world().linkCount(); link++) {
      world().network().lag(from, to, link, seconds * Time.SECOND, Long.MAX_VALUE);
    }
  }

  private void run(String seconds) {
    double length = Double.parseDouble(seconds.substring(0, seconds.length() - 1));
    world().scheduler().runUntil(world().now() + (long) (length * Time.SECOND));
  }

  private void showStatus(Machine machine) {
    String runs =
        machine.groups().stream()
            .filter(group -> machine.scripts().runsAny(group.name()))
            .map(group -> group.name().text())
            .collect(Collectors.joining(" "));
    String description = machine.status().map(this::describeStatus).orElse("no daemon");
    output.add("      %s: %s; runs [%s]".formatted(machine.name(), description, runs));
  }

  private void failApplicationCheck(String... words) {
    Machine machine = machine(words[3]);
    SimulatedScripts.ApplicationFault fault =
        words.length > 4
            ? SimulatedScripts.ApplicationFault.valueOf(words[4].toUpperCase(Locale.ROOT))
            : SimulatedScripts.ApplicationFault.UNTIL_STOPPED;
    for (Group group : machine.groups()) {
      int index = group.resources().indexOf(Resource.parse(words[1]));
      if (index >= 0) {
        machine.scripts().injectApplicationFault(new ResourceSlot(group, index), fault);
      }
    }
  }

  private void crashService(String resource, Machine machine, boolean always) {
    for (Group group : machine.groups()) {
      int index = group.resources().indexOf(Resource.parse(resource));
      if (index >= 0) {
        machine.scripts().crash(group.name(), index, always);
      }
    }
  }

  private void showReason(GroupName group, Machine machine) {
    for (Status.GroupView view : machine.status().orElseThrow().groups()) {
      if (view.name().equals(group)) {
        String wanted = view.wanted().map(it -> it.node() + ": " + it.reason()).orElse("");
        output.add("      %s: %s  (wanted on %s)".formatted(machine.name(), view.reason(), wanted));
      }
    }
  }

  /** Prints the last role notification of each group on that machine. */
  private void showRoles(Machine machine) {
    String roles =
        machine.groups().stream()
            .map(Group::name)
            .map(group ->
                world()
                    .verifier()
                    .roles()
                    .lastRole(machine, group)
                    .map(role -> group + " " + role)
                    .orElse(group + " unknown"))
            .collect(Collectors.joining(", "));
    output.add("      %s was told: %s".formatted(machine.name(), roles));
  }

  private void showOutsideWorld(Group group) {
    output.add("      " + world().verifier().outside().describe(group));
  }

  private String describeStatus(Status status) {
    return (status.settled() ? describeOwnership(status) : UNSETTLED)
        + ", sees "
        + status.nodes().stream()
            .filter(node -> !node.self() && !node.isPingNode())
            .map(node -> node.name() + " " + node.state())
            .collect(Collectors.joining(", "));
  }

  private String describeOwnership(Status status) {
    if (!world().clusterSetup().isMultiNode()) {
      return status.holdings().word();
    }
    return status.groups().stream()
        .filter(Status.GroupView::claimed)
        .map(group -> group.name().text())
        .collect(Collectors.joining(" ", "owns [", "]"));
  }
}
