package heartbeat4j.sim.world;

import static heartbeat4j.protocol.safety.resourcechange.ConfigChecksums.checksum;

import heartbeat4j.daemon.engine.Engine;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.step.LoadedChange;
import heartbeat4j.protocol.model.step.NewerChange;
import heartbeat4j.protocol.safety.resourcechange.ChangeComparison;
import heartbeat4j.sim.sabotage.Sabotage;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The files beyond haresources on each machine, and the records that {@code ha apply} leaves there.
 * Each resource has a parameter file, which decides which physical volume its start uses. The
 * script of a health check stands for all other files.
 */
public final class AppliedChanges {
  private static final String CHECK_SCRIPT = "check";

  /** What one machine has on its disk. */
  private static final class Disk {
    /** The version of each file, by name; a missing one has version 0. */
    SortedMap<String, Integer> versions = new TreeMap<>();

    /** The number of the last change in which the machine took part. */
    int change;

    /** The numbers of the changes that this one supersedes. */
    List<Integer> earlier = List.of();

    long writtenAt;
    Optional<NewerChange> stored = Optional.empty();
  }

  private final World world;
  private final Map<Integer, Disk> disks = new TreeMap<>();
  private final SortedMap<String, Integer> newestVersions = new TreeMap<>();
  private int newestChange;

  AppliedChanges(World world) {
    this.world = world;
  }

  private Disk diskOf(Machine machine) {
    return disks.computeIfAbsent(machine.index(), _ -> new Disk());
  }

  // ---- the operator ----

  /** Begins a change, which no machine has yet. */
  public void beginChange() {
    newestChange++;
  }

  /** Lets the newest parameter file of the resource name another volume. */
  public void changeVolume(Resource resource) {
    newestVersions.merge(parameterFile(resource), 1, Integer::sum);
  }

  public void changeCheckScript() {
    newestVersions.merge(CHECK_SCRIPT, 1, Integer::sum);
  }

  /** Gives the machine the newest files and their record, and reloads its daemon. */
  public void apply(Machine machine, List<Group> haresources) {
    record(diskOf(machine));
    copyByHand(machine, haresources);
  }

  private void record(Disk disk) {
    disk.change = newestChange;
    disk.earlier = IntStream.range(1, newestChange).boxed().toList();
  }

  /** Records the machine's own files as a change that supersedes none that it has missed. */
  private void acceptOldFiles(Machine machine) {
    Disk disk = diskOf(machine);
    disk.earlier = Stream.concat(disk.earlier.stream(), Stream.of(disk.change)).toList();
    disk.change = ++newestChange;
    machine.reload(machine.groups());
  }

  /** Completes the last change on a machine that has got its files by hand. */
  public void recordNewestChange(Machine machine) {
    if (diskOf(machine).change < newestChange) {
      record(diskOf(machine));
      machine.input(engine -> load(machine, engine));
    }
  }

  /** As {@link #apply}, without the record. */
  public void copyByHand(Machine machine, List<Group> haresources) {
    diskOf(machine).versions = new TreeMap<>(newestVersions);
    diskOf(machine).writtenAt = world.now();
    machine.reload(haresources);
  }

  /**
   * A scenario's command: "copy NODES", "force-apply NODE", or "apply NODES" with nothing, "check",
   * "volume RESOURCE" or "with LINE; LINE".
   */
  public void command(String... words) {
    List<Group> file = world.groups();
    if (words.length > 2) {
      beginChange();
      switch (words[2]) {
        case "check" -> changeCheckScript();
        case "volume" -> changeVolume(Resource.parse(words[3]));
        case "with" -> file = parseLines(Arrays.copyOfRange(words, 3, words.length));
        default -> throw new IllegalArgumentException("no such change: " + words[2]);
      }
    }
    for (Machine machine : world.machines()) {
      if (!List.of(words[1].split(",")).contains(machine.name().text())) {
        continue;
      }
      switch (words[0]) {
        case "copy" -> copyByHand(machine, file);
        case "force-apply" -> acceptOldFiles(machine);
        default -> apply(machine, file);
      }
    }
  }

  private static List<Group> parseLines(String... words) {
    return Arrays.stream(String.join(" ", words).split("; "))
        .map(line -> line.split(" "))
        .map(line -> World.group(line[0], Arrays.copyOfRange(line, 1, line.length)))
        .toList();
  }

  // ---- what the hosts have ----

  /** The volume that a start on the machine uses now. */
  public int volumeOn(Machine machine, Resource resource) {
    return diskOf(machine).versions.getOrDefault(parameterFile(resource), 0);
  }

  public int newestVolume(Resource resource) {
    return newestVersions.getOrDefault(parameterFile(resource), 0);
  }

  /** Whether the machine has missed a change, and has other files for that reason. */
  public boolean isOutdated(Machine machine) {
    Disk disk = diskOf(machine);
    return disk.change < newestChange
        && !(disk.versions.equals(newestVersions)
            && haveSameLines(machine.groups(), world.groups()));
  }

  private static boolean haveSameLines(List<Group> one, List<Group> other) {
    return one.containsAll(other) && other.containsAll(one);
  }

  /** Whether the machine has had the newest change since before that time. */
  public boolean hasNewestChangeSince(Machine machine, long time) {
    return diskOf(machine).change == newestChange && diskOf(machine).writtenAt < time;
  }

  /** Whether a start on the machine would run the newest line, on the newest volumes. */
  public boolean hasNewestDefinition(Machine machine, Group line) {
    return !isOutdated(machine)
        || (machine.groups().contains(line)
            && line.resources().stream().allMatch(it -> volumeOn(machine, it) == newestVolume(it)));
  }

  private static String parameterFile(Resource resource) {
    return "conf/" + resource.key().what();
  }

  // ---- what a daemon reads and writes ----

  /** Does nothing until the first change, so that other runs have no additional step. */
  void load(Machine machine, Engine engine) {
    if (newestChange == 0 || world.sabotage() == Sabotage.MISSED_CHANGES_ARE_IGNORED) {
      return;
    }
    Disk disk = diskOf(machine);
    SortedMap<String, String> files = new TreeMap<>();
    SortedMap<GroupName, List<String>> definitions = new TreeMap<>();
    files.put(checksum(CHECK_SCRIPT), "v" + disk.versions.getOrDefault(CHECK_SCRIPT, 0));
    for (Group line : machine.groups()) {
      definitions.put(
          line.name(), line.resources().stream().map(it -> checksum(parameterFile(it))).toList());
      line.resources()
          .forEach(it -> files.put(checksum(parameterFile(it)), "v" + volumeOn(machine, it)));
    }
    engine.setLoadedChange(
        machine.moment(),
        new LoadedChange(
            recordOf(disk, files),
            machine.groups(),
            "settings",
            files,
            definitions,
            /* hasPasswords= */ false));
  }

  private Optional<LoadedChange.Applied> recordOf(Disk disk, SortedMap<String, String> files) {
    SortedSet<String> earlier = new TreeSet<>();
    disk.earlier.forEach(change -> earlier.add("c" + change));
    world.machines().forEach(it -> earlier.add(ChangeComparison.noChangeId(it.name())));
    return Optional.of(
            new LoadedChange.Applied("c" + disk.change, earlier, new TreeSet<>(files.keySet())))
        .filter(_ -> disk.change > 0);
  }

  void store(Machine machine, Optional<NewerChange> change) {
    diskOf(machine).stored = change;
  }

  Optional<NewerChange> stored(Machine machine) {
    return diskOf(machine).stored;
  }
}
