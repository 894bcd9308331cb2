package heartbeat4j.sim.trials;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.placement.PlacementFactory;
import heartbeat4j.sim.checks.StopOrderCheck;
import heartbeat4j.sim.checks.Verifier;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.scenarios.Scenario;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.World;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Directs short runs at {@link StopOrderCheck}: reloads merge and split lines and replace their
 * resources, amid maintenance, restarts and slow scripts. A failure prints the run as a scenario.
 */
@Tag("slow")
class RegroupingTrialTest {
  private static final long FIRST = Long.getLong("sim.first", 1);
  private static final long COUNT = Long.getLong("sim.count", 30);

  private final Scenario scenario = new Scenario(Sabotage.NONE, PlacementFactory.STANDARD);
  private final List<List<String>> file = new ArrayList<>();

  /** Every resource that any version of the file has named. */
  private final List<String> resources = new ArrayList<>();

  private Random random;

  static LongStream seeds() {
    return LongStream.range(FIRST, FIRST + COUNT);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void noResourceStopsUnderOneThatWasStartedOnIt(long seed) {
    random = new Random(seed * 0x9E3779B97F4A7C15L);

    assertDoesNotThrow(
        this::play, () -> "seed %d:%n%s%n".formatted(seed, String.join("\n", scenario.output())));
  }

  private void play() {
    scenario.playLine("auth crc");
    scenario.playLine("groups_move " + (oneIn(4) ? "together" : "alone"));
    for (int length : List.of(2 + random.nextInt(3), 1 + random.nextInt(2))) {
      file.add(new ArrayList<>(IntStream.range(0, length).mapToObj(_ -> newResource()).toList()));
    }
    lines().forEach(it -> scenario.playLine("group " + it.toHaresourcesLine()));
    command("start alice");
    command("start bob");
    command("run 2s");
    if (!oneIn(3)) {
      command("ha alice maintenance - on");
    }
    for (int i = random.nextInt(4); i >= 0; i--) {
      delayScripts();
      editAndLoad();
    }
    delayScripts();
    command("ha alice maintenance - off");
    command("run %ss", any(List.of(0.1, 1, 2)));
    command("ha alice standby alice on");
    requireMoveToBob();
  }

  private void delayScripts() {
    resources.stream()
        .filter(_ -> oneIn(3))
        .forEach(it -> command("slow %s on alice %s 2", it, oneIn(4) ? "status" : "stop"));
  }

  /** Alice's daemon loads the file by a reload, or by its start after a crash. */
  private void editAndLoad() {
    for (int i = random.nextInt(3); i >= 0; i--) {
      edit();
    }
    boolean crashes = oneIn(6);
    if (crashes) {
      command("crash alice");
    }
    String text = lines().stream().map(Group::toHaresourcesLine).collect(Collectors.joining("; "));
    command("reload alice with %s", text);
    command("reload bob with %s", text);
    if (!crashes && oneIn(3)) {
      command(oneIn(2) ? "restart alice 8" : "crash alice");
      command("run 0.5s");
    }
    command("start alice");
    command("run %ss", any(List.of(0.1, 1, 3)));
  }

  private void edit() {
    List<String> line = any(file);
    int index = random.nextInt(line.size());
    switch (random.nextInt(4)) {
      case 0 -> line.set(oneIn(2) ? line.size() - 1 : index, newResource());
      case 1 -> {
        Collections.shuffle(file, random);
        if (file.size() > 1) {
          List<String> merged = file.removeLast();
          file.getFirst().addAll(1 + random.nextInt(file.getFirst().size()), merged);
        }
      }
      case 2 -> {
        List<String> tail = line.subList(index, line.size());
        file.add(new ArrayList<>(tail));
        tail.clear();
      }
      default -> file.add(new ArrayList<>(List.of(line.remove(index))));
    }
    file.removeIf(List::isEmpty);
  }

  private String newResource() {
    resources.add((oneIn(3) ? "LVM::volume" : "service") + resources.size());
    return resources.getLast();
  }

  private void requireMoveToBob() {
    Machine alice = scenario.world().machines().getFirst();
    Machine bob = scenario.world().machines().getLast();
    for (int seconds = 0;
        !alice.scripts().active().isEmpty()
            || !lines().stream().allMatch(it -> bob.scripts().runsAll(it.name()));
        seconds++) {
      Verifier.require(seconds < 90, "the groups do not move to bob");
      // A planned restart may have ended only now, and a starting daemon refuses commands.
      command("start alice");
      command("ha bob maintenance - off");
      command("ha bob standby alice on");
      command("run 1s");
    }
  }

  private List<Group> lines() {
    return file.stream().map(it -> World.group("alice", it.toArray(String[]::new))).toList();
  }

  private void command(String format, Object... values) {
    scenario.playLine("> " + format.formatted(values));
  }

  private boolean oneIn(int count) {
    return random.nextInt(count) == 0;
  }

  private <T> T any(List<T> choice) {
    return choice.get(random.nextInt(choice.size()));
  }
}
