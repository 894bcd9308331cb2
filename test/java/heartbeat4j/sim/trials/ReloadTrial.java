package heartbeat4j.sim.trials;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.placement.PlacementFactory;
import heartbeat4j.sim.RunSpec;
import heartbeat4j.sim.Simulation;
import heartbeat4j.sim.Topology;
import heartbeat4j.sim.checks.Verifier;
import heartbeat4j.sim.checks.Violation;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.scenarios.Scenario;
import heartbeat4j.sim.world.ClusterSetup;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.PhysicalDisk;
import heartbeat4j.sim.world.Row;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A short run in which two nodes switch between a few versions of haresources while the link
 * between them fails. Each version has the disk in another line, or not at all, and in half of the
 * runs under any of its names. The run is played as a {@link Scenario}, so its transcript is a
 * scenario file.
 */
public final class ReloadTrial {

  /** Enough lines for heartbeats to use the compact ownership report. */
  private static final int EXTRA_LINES = 8;

  /** Allows for the longest pause between two fence attempts. */
  private static final long RECOVERY_NANOS_MAX = 600 * Time.SECOND;

  /** The versions of haresources, named after the line that has the disk. */
  private enum Version {
    NONE,
    WEB,
    MAIL,
    RENAMED,
    SPLIT,
    MERGED
  }

  private final Random random;
  private final Topology topology;
  private final Scenario scenario;
  private final List<String> nodes;
  private final List<String> owners;

  /** The two nodes that reload most often; the link from the first to the second fails. */
  private final List<String> edited;

  private final Map<Version, List<Group>> files = new EnumMap<>(Version.class);
  private final List<String> diskNames = new ArrayList<>();

  private ReloadTrial(RunSpec spec, Sabotage sabotage) {
    random = new Random(spec.seed() * 0x9E3779B97F4A7C15L + 61);
    topology = spec.topology();
    scenario = new Scenario(sabotage, PlacementFactory.STANDARD);
    nodes = ClusterSetup.nodeNames(topology.machines());
    owners = new ArrayList<>(nodes.subList(0, nodes.size() - topology.witnesses()));
    Collections.shuffle(owners, random);
    edited = new ArrayList<>(owners.subList(0, 2));
  }

  public static Simulation.Report run(
      RunSpec spec, Sabotage sabotage, Consumer<String> transcript) {
    ReloadTrial trial = new ReloadTrial(spec, sabotage);
    Optional<String> failure = Optional.empty();
    try {
      trial.configure(spec.moves().orElseThrow());
      trial.injectFaults();
      trial.requireRecovery();
    } catch (RuntimeException e) {
      failure = Optional.of(e instanceof Violation ? e.getMessage() : e.toString());
    }
    trial.scenario.output().forEach(transcript);
    return Simulation.Report.of(spec, failure, trial.world(), /* restarts= */ 0);
  }

  private void configure(GroupMoves moves) {
    int voters = nodes.size() - topology.witnesses();
    scenario.playLine("nodes " + String.join(" ", nodes.subList(0, voters)));
    nodes.subList(voters, nodes.size()).forEach(it -> scenario.playLine("witness " + it));
    scenario.playLine("quorum " + (topology.quorum() ? "on" : "off"));
    scenario.playLine(topology.row() == Row.FENCING ? "stonith 2" : "self_fence watchdog");
    // Digests would take most of the CPU time.
    scenario.playLine("auth crc");
    scenario.playLine("groups_move " + moves.name().toLowerCase(Locale.ROOT));
    scenario.playLine("auto_failback " + (oneIn(2) ? "on" : "off"));
    drawFiles();
    List<Group> initial = files.get(oneIn(2) ? Version.WEB : any(List.of(Version.values())));
    initial.forEach(line -> scenario.playLine("group " + line.toHaresourcesLine()));
  }

  private void drawFiles() {
    String owner = oneIn(2) ? edited.getFirst() : owners.getLast();
    String other = owner.equals(edited.getLast()) ? edited.getFirst() : edited.getLast();
    Group web = World.group(owner, "web");
    Group mail = World.group(other, "mail");
    int extraLines = oneIn(12) ? EXTRA_LINES : 0;
    boolean renames = oneIn(2);
    for (Version version : Version.values()) {
      String disk =
          (renames ? any(PhysicalDisk.SHARED_MOUNTS) : PhysicalDisk.SHARED_MOUNTS.getFirst())
              .text();
      diskNames.add(disk);
      List<Group> file =
          new ArrayList<>(
              switch (version) {
                case NONE -> List.of(web, mail);
                case WEB -> List.of(World.group(owner, "web", disk), mail);
                case MAIL -> List.of(web, World.group(other, "mail", disk));
                case RENAMED -> List.of(World.group(owner, "www", "web", disk), mail);
                case SPLIT -> List.of(web, mail, World.group(any(edited), disk));
                case MERGED -> List.of(World.group(other, "mail", "web", disk));
              });
      IntStream.range(0, extraLines).forEach(i -> file.add(World.group(owner, "service" + i)));
      files.put(version, file);
    }
  }

  private void injectFaults() {
    startAbsentDaemons();
    command("run 2s");
    if (topology.row() == Row.FENCING && !oneIn(4)) {
      command("fence fail 6");
    }
    if (oneIn(3)) {
      change();
    }
    Collections.shuffle(edited, random);
    command(oneIn(2) ? "cut %s>%s" : "cut %s %s", edited.getFirst(), edited.getLast());
    if (oneIn(3)) {
      outlastContact();
    }
    for (int i = random.nextInt(3); i >= 0; i--) {
      change();
    }
    outlastContact();
  }

  private void change() {
    switch (random.nextInt(6)) {
      case 0 -> reload(oneIn(4) ? any(nodes) : any(edited), anyFile());
      case 1 -> applyAndRevert();
      case 2 -> swapFiles();
      case 3 -> moveAndRestart();
      default -> acquireAndReload();
    }
  }

  /** Both nodes remove the disk and assign it again; then one of them returns to its file. */
  private void applyAndRevert() {
    String reverting = any(edited);
    List<Group> former = machine(reverting).groups();
    for (List<Group> file : List.of(files.get(Version.NONE), anyFile())) {
      edited.forEach(it -> reload(it, file));
    }
    if (oneIn(2)) {
      outlastContact();
    }
    reload(reverting, former);
  }

  /** Each node loads the file that it has last seen on the other, even across a failed link. */
  private void swapFiles() {
    List<Version> versions = new ArrayList<>(List.of(Version.WEB, Version.MAIL));
    Collections.shuffle(versions, random);
    reload(edited.getFirst(), files.get(Version.NONE));
    reload(edited.getLast(), files.get(Version.NONE));
    reload(edited.getFirst(), files.get(versions.getFirst()));
    reload(edited.getLast(), files.get(versions.getLast()));
    if (!oneIn(4)) {
      outlastContact();
      edited.forEach(it -> command("replay %s", it));
      command("run %ss", any(List.of(0.1, 0.1, 6)));
    }
    reload(edited.getFirst(), files.get(versions.getLast()));
    reload(edited.getLast(), files.get(versions.getFirst()));
  }

  /** The first node gets the groups, either reloads, and then the second leaves standby. */
  private void acquireAndReload() {
    owners.stream()
        .filter(it -> !it.equals(edited.getFirst()))
        .sorted(Comparator.comparing(it -> !edited.contains(it)))
        .forEach(it -> command("ha %s standby %s on 8", it, it));
    command("run 0.1s");
    reload(any(edited), oneIn(2) ? files.get(Version.RENAMED) : anyFile());
    command("ha %s standby %1$s off", edited.getLast());
    proceed();
  }

  /** One node takes a group while the other reloads; then the nodes that know this may fail. */
  private void moveAndRestart() {
    command("move web %s on %s", edited.getFirst(), owners.getLast());
    command("run 0.1s");
    reload(edited.getLast(), oneIn(2) ? files.get(Version.MAIL) : anyFile());
    for (String node : nodes) {
      if (oneIn(node.equals(edited.getLast()) ? 8 : 2)) {
        restart(node);
      }
    }
  }

  private void reload(String node, List<Group> file) {
    write(node, file);
    proceed();
  }

  private void write(String node, List<Group> file) {
    String lines = file.stream().map(Group::toHaresourcesLine).collect(Collectors.joining("; "));
    command("reload %s with %s", node, lines);
  }

  /** Lets a few heartbeats pass at most, sometimes with a further fault. */
  private void proceed() {
    switch (random.nextInt(24)) {
      case 0, 1 -> restart(any(nodes));
      case 2 -> failLink();
      case 3, 4 -> disturb();
      default -> {}
    }
    command("run %ss", any(List.of(0, 0.1, 0.1, 0.1, 0.5, 1)));
  }

  private void outlastContact() {
    command("run %ds", 5 + random.nextInt(3));
  }

  /** The next daemon may find an edited file, and may take long to probe its resources. */
  private void restart(String node) {
    command(any(List.of("crash %s", "crash %s", "restart %s 8", "shutdown %s", "kill %s")), node);
    command("run %ss", any(List.of(0, 0.1, 1)));
    if (oneIn(3)) {
      write(node, anyFile());
    }
    if (oneIn(3)) {
      command("slow web on %s status 4", node);
    }
    if (!oneIn(4)) {
      command("start %s", node);
    }
  }

  private void failLink() {
    String from = any(nodes);
    String to = any(nodes.stream().filter(it -> !it.equals(from)).toList());
    command(any(List.of("cut %s>%s", "cut %s>%s", "cut %s %s", "lose %s>%s 6")), from, to);
  }

  private void disturb() {
    String node = any(owners);
    switch (random.nextInt(6)) {
      case 0 -> command("heal");
      case 1 -> command("replay %s", node);
      case 2 -> {
        command("pause %s", node);
        command("run %ds", 1 + random.nextInt(7));
        command("resume %s", node);
      }
      case 3 -> command("move %s %s on %s", any(machine(node).groups()).name(), any(owners), node);
      default -> {
        String resource = any(List.of("web", "mail", any(diskNames)));
        command("slow %s on %s %s 8", resource, node, oneIn(2) ? "start" : "stop");
      }
    }
  }

  /** Once the links work and the files match, every group must run within the liveness bound. */
  private void requireRecovery() {
    command("heal");
    if (topology.row() == Row.FENCING) {
      command("fence fail 0");
    }
    List<Group> file = anyFile();
    nodes.forEach(it -> write(it, file));
    startAbsentDaemons();
    command("expect-recovery");
    long end = world().now() + RECOVERY_NANOS_MAX;
    do {
      Verifier.require(world().now() < end, "the groups do not run after the healing");
      // Fencing and watchdogs may still end a daemon.
      startAbsentDaemons();
      command("run 3s");
    } while (!file.stream().allMatch(this::runs));
  }

  private void startAbsentDaemons() {
    nodes.stream().filter(it -> !machine(it).daemonRuns()).forEach(it -> command("start %s", it));
  }

  private boolean runs(Group line) {
    return world().machines().stream().anyMatch(it -> it.scripts().runsAll(line.name()));
  }

  private void command(String format, Object... values) {
    scenario.playLine("> " + format.formatted(values));
  }

  private List<Group> anyFile() {
    return files.get(any(List.of(Version.values())));
  }

  private Machine machine(String node) {
    return world().machine(NodeName.of(node));
  }

  private World world() {
    return scenario.world();
  }

  private boolean oneIn(int count) {
    return random.nextInt(count) == 0;
  }

  private <T> T any(List<T> choice) {
    return choice.get(random.nextInt(choice.size()));
  }
}
