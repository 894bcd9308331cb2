package heartbeat4j.protocol.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the nodes do when their haresources changes, in whatever order they read it. */
@ParameterizedClass
@NullSource
@EnumSource(GroupMoves.class)
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class ReloadTest {
  private static final List<String> PAIR = List.of("alice", "bob");

  /** The value of groups_move in ha.cf, or empty for the default. */
  private final Optional<GroupMoves> moves;

  ReloadTest(GroupMoves moves) {
    this.moves = Optional.ofNullable(moves);
  }

  private ReloadCluster startPair(String... lines) {
    ReloadCluster hosts = new ReloadCluster(1, Failback.OFF, moves, PAIR, lines);
    hosts.run(20);
    hosts.drainScriptCalls();
    return hosts;
  }

  private static void reloadAll(ReloadCluster hosts, String... lines) {
    hosts.hosts().forEach(host -> host.reload(lines));
    hosts.run(10);
  }

  @Test
  void onlyAddedResourcesAreStarted() {
    ReloadCluster hosts = startPair("alice 192.0.2.1 web", "bob mail");
    reloadAll(hosts, "alice 192.0.2.1 disk web 192.0.2.2", "bob mail");
    assertEquals(List.of("alice start disk", "alice start 192.0.2.2"), hosts.drainScriptCalls());
  }

  @Test
  void removedResourcesStopFromRightToLeft() {
    ReloadCluster hosts = startPair("alice 192.0.2.1 a b c d");
    reloadAll(hosts, "alice 192.0.2.1 c");
    assertEquals(
        List.of("alice stop d", "alice stop c", "alice stop b", "alice stop a", "alice start c"),
        hosts.drainScriptCalls());
  }

  /** A call with a minus is a stop on alice, and one with a plus a start. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a disk::rw db 192.0.2.1 | a disk::ro db 192.0.2.1 \
              | -192.0.2.1 -db -disk::rw +disk::ro +db +192.0.2.1
          disk::rw db         | disk::ro db            | -db -disk::rw +disk::ro +db
          disk::rw            | disk::ro               | -disk::rw +disk::ro
          disk db             | nfs db                 | -db -disk +nfs +db
          disk db app         | db app                 | -app -db -disk +db +app
          a disk db           | a; db                  | -db -disk +db
          disk db; web        | web db                 | -db -disk +db
          a disk; web         | a web                  | -disk
          disk db log         | a disk db              | -log +a
          a db                | a LVM::data db         | -db +LVM::data +db
          a MailTo::ann db    | a MailTo::ben db       | -MailTo::ann +MailTo::ben
          disk cache db       | cache disk db          | ''
          disk db             | disk; db               | ''
          """)
  void resourcesToTheRightOfAStoppingOneRestart(String before, String after, String calls) {
    ReloadCluster hosts = startPair(linesOfAlice(before));

    reloadAll(hosts, linesOfAlice(after));

    assertEquals(
        calls,
        String.join(" ", hosts.drainScriptCalls())
            .replace("alice stop ", "-")
            .replace("alice start ", "+"));
  }

  private static String[] linesOfAlice(String lines) {
    return ("alice " + lines.replace("; ", ";alice ")).split(";");
  }

  @ParameterizedTest
  @ValueSource(strings = {"alice a db;bob mail disk", "alice db;bob mail;bob a disk"})
  void diskThatGoesToThePeerStopsAfterTheServiceThatStays(String lines) {
    ReloadCluster hosts = startPair("alice a disk db", "bob mail");

    reloadAll(hosts, lines.split(";"));

    assertEquals(
        List.of("alice stop db", "alice stop disk", "alice start db"),
        hosts.drainScriptCalls().stream()
            .filter(call -> call.matches("alice .* (db|disk)"))
            .toList());
    assertEquals("bob", hosts.resourceLocations().get("disk::"));
  }

  @Test
  void equivalentAddressNotationRestartsNothing() {
    ReloadCluster hosts = startPair("alice 192.0.2.1/24/eth0 web");
    reloadAll(hosts, "alice IPaddr2::192.0.2.1/255.255.255.0/eth0:3 web");
    assertEquals(List.of(), hosts.drainScriptCalls());
  }

  @Test
  void addressIsRestartedWhenItsInterfaceChanges() {
    ReloadCluster hosts = startPair("alice 192.0.2.1/24/eth0 web");
    reloadAll(hosts, "alice 192.0.2.1/24/eth1 web");
    assertEquals(
        List.of("alice stop 192.0.2.1/24/eth0", "alice start 192.0.2.1/24/eth1"),
        hosts.drainScriptCalls());
  }

  @Test
  void resourceMovedToAnotherGroupOnTheSameNodeKeepsRunning() {
    ReloadCluster hosts = startPair("alice 192.0.2.1 web", "alice 192.0.2.2 ftp", "bob mail");
    reloadAll(hosts, "alice 192.0.2.1 192.0.2.2 web", "alice ftp", "bob mail");
    assertEquals(List.of(), hosts.drainScriptCalls());
  }

  @Test
  void removedGroupIsStopped() {
    ReloadCluster hosts = startPair("alice 192.0.2.1 web", "alice 192.0.2.2 ftp");
    reloadAll(hosts, "alice 192.0.2.1 web");
    assertEquals(List.of("alice stop ftp", "alice stop 192.0.2.2"), hosts.drainScriptCalls());
  }

  @ParameterizedTest
  @ValueSource(strings = {"alice", "bob"})
  void reassignedResourceMovesOnlyAfterBothNodesHaveReloaded(String first) {
    ReloadCluster hosts = startPair("alice 192.0.2.1 web 192.0.2.2", "bob mail");
    String[] lines = {"alice 192.0.2.1 web", "bob mail 192.0.2.2"};
    hosts.host(first).reload(lines);
    hosts.run(60);
    assertEquals(List.of(), hosts.drainScriptCalls());

    reloadAll(hosts, lines);

    assertEquals(List.of("alice stop 192.0.2.2", "bob start 192.0.2.2"), hosts.drainScriptCalls());
  }

  @ParameterizedTest
  @ValueSource(strings = {"alice", "bob"})
  void reassignedGroupMovesOnlyAfterBothNodesHaveReloaded(String first) {
    ReloadCluster hosts = startPair("alice 192.0.2.1 web", "bob mail");
    hosts.host(first).reload("bob 192.0.2.1 web", "bob mail");
    hosts.run(60);
    assertEquals(List.of(), hosts.drainScriptCalls());

    reloadAll(hosts, "bob 192.0.2.1 web", "bob mail");

    assertEquals(
        List.of("alice stop web", "alice stop 192.0.2.1", "bob start 192.0.2.1", "bob start web"),
        hosts.drainScriptCalls());
  }

  @Test
  void groupRemovedOnlyOnItsOwnerIsNotTakenOverByThePeer() {
    ReloadCluster hosts = startPair("alice 192.0.2.1", "alice 192.0.2.2", "alice 192.0.2.3");
    hosts.host("alice").reload("alice 192.0.2.1", "alice 192.0.2.2");
    hosts.run(60);
    assertEquals(List.of("alice stop 192.0.2.3"), hosts.drainScriptCalls());
  }

  @ParameterizedTest
  @ValueSource(strings = {"alice", "bob"})
  void addedGroupStartsWithoutRestartingOtherGroups(String first) {
    ReloadCluster hosts = startPair("alice 192.0.2.1");
    hosts.host(first).reload("alice 192.0.2.1", "alice 192.0.2.2");
    hosts.run(60);
    reloadAll(hosts, "alice 192.0.2.1", "alice 192.0.2.2");
    assertEquals(List.of("alice start 192.0.2.2"), hosts.drainScriptCalls());
  }

  @Test
  void groupDoesNotFlapWhenEachNodesFilePrefersTheOther() {
    for (List<String> names : List.of(PAIR, List.of("alice", "bob", "carol"))) {
      ReloadCluster hosts = new ReloadCluster(1, Failback.ON, moves, names, "alice web");
      hosts.run(20);
      hosts.host("alice").reload("bob web");
      hosts.run(60);
      assertEquals(List.of("alice start web"), hosts.drainScriptCalls());
    }
  }

  @Test
  void restartWithChangedHaresourcesActsLikeAReload() {
    ReloadCluster hosts = startPair("alice 192.0.2.1 192.0.2.2 disk a db", "bob mail");
    String[] lines = {"alice 192.0.2.2 disk b db", "bob mail"};
    hosts.host("alice").write(lines);
    hosts.host("bob").write(lines);
    hosts.host("alice").restart();
    hosts.run(20);
    hosts.host("bob").restart();
    hosts.run(20);
    assertEquals(
        List.of(
            "alice stop 192.0.2.1",
            "alice stop db",
            "alice stop a",
            "alice start b",
            "alice start db"),
        hosts.drainScriptCalls());
  }

  /** Each seed is a few changes of the file, read in any order, and restarts in between. */
  @Test
  @Tag("long")
  void randomReloadsOfTwoNodesConvergeAndRunNothingTwice() {
    for (long seed = 1; seed <= 40; seed++) {
      runRandomReloads(seed, PAIR);
    }
  }

  @Test
  @Tag("long")
  void randomReloadsOfThreeNodesConvergeAndRunNothingTwice() {
    for (long seed = 1001; seed <= 1010; seed++) {
      runRandomReloads(seed, List.of("alice", "bob", "carol"));
    }
  }

  private void runRandomReloads(long seed, List<String> names) {
    Random random = new Random(seed);
    Failback failback = random.nextBoolean() ? Failback.ON : Failback.OFF;
    ReloadCluster hosts =
        new ReloadCluster(seed, failback, moves, names, randomHaresources(random, names));
    hosts.run(random.nextInt(30));
    String[] lines = {};
    for (int change = 0; change < 4; change++) {
      lines = randomHaresources(random, names);
      List<ReloadCluster.Host> order = new ArrayList<>(hosts.hosts());
      Collections.shuffle(order, random);
      for (ReloadCluster.Host host : order) {
        host.write(lines);
        if (random.nextInt(4) == 0) {
          host.restart();
          hosts.run(20);
        }
        if (random.nextInt(4) > 0) {
          host.reload();
        }
        hosts.run(random.nextInt(4) * random.nextInt(8));
      }
    }
    hosts.hosts().forEach(ReloadCluster.Host::reload);
    hosts.run(150);
    String[] last = lines;
    assertEquals(
        expectedLocations(lines).toString(),
        withoutHosts(hosts.resourceLocations(), names).toString(),
        () -> "seed " + seed + " " + List.of(last) + "\n" + hosts.transcript());
    assertTrue(hosts.hosts().stream().allMatch(ReloadCluster.Host::isAlive));
  }

  private static Map<String, String> expectedLocations(String... lines) {
    Map<String, String> wanted = new TreeMap<>();
    for (String line : lines) {
      for (String text : List.of(line.split(" ")).subList(1, line.split(" ").length)) {
        ResourceKey key = Resource.parse(text).key();
        wanted.put(key.what(), key.place());
      }
    }
    return wanted;
  }

  private static Map<String, String> withoutHosts(Map<String, String> places, List<String> names) {
    Map<String, String> all = new TreeMap<>(places);
    all.replaceAll((_, place) -> place.replaceAll(String.join("|", names), ""));
    return all;
  }

  /** Returns a haresources file with three to six resources, in lines of random nodes. */
  private static String[] randomHaresources(Random random, List<String> names) {
    List<String> resources =
        new ArrayList<>(
            List.of(
                random.nextBoolean() ? "192.0.2.1/24/eth0" : "192.0.2.1/24/eth1",
                random.nextBoolean() ? "192.0.2.2/24/eth0" : "IPaddr::192.0.2.2/24/eth0:0",
                "192.0.2.3",
                "a",
                "b",
                "c"));
    Collections.shuffle(resources, random);
    List<String> lines = new ArrayList<>();
    StringBuilder line = new StringBuilder();
    for (String resource : resources.subList(0, random.nextInt(3, 7))) {
      if (!line.isEmpty() && random.nextInt(2) == 0) {
        lines.add(line.toString());
        line.setLength(0);
      }
      line.append(line.isEmpty() ? names.get(random.nextInt(names.size())) : "");
      line.append(' ').append(resource);
    }
    lines.add(line.toString());
    return lines.toArray(String[]::new);
  }
}
