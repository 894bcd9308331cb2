package heartbeat4j.protocol.safety.resourcechange;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.ConfigDigest.Dependencies;
import heartbeat4j.protocol.model.message.ConfigDigest.Held;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplacementsTest {
  /** The first resource of the old file runs, and the first of the new file is to start. */
  @ParameterizedTest
  @CsvSource({
    "Filesystem::/dev/sdb::/a,  Filesystem::UUID=b::/a, true",
    "Filesystem::/dev/sdb::/a,  Filesystem::UUID=b::/b, true",
    "Filesystem::/dev/sdb::/a,  a.mount,                true",
    "OCF::Filesystem::a,        OCF::Filesystem::b,     true",
    "mydisk,                    Filesystem::UUID=b::/a, true",
    "db::small,                 db::large,              true",
    "192.0.2.10,                db,                     false",
    "db,                        192.0.2.10,             false",
    "db,                        web db,                 false",
    "db web,                    web,                    false",
    "db::small mail::a,         mail::b db::large,      false",
    "db::small mail::a,         mail::b,                false",
    "db::small mail::a,         news mail::a,           true",
    "Filesystem::/dev/sdb::/a Filesystem::/dev/sdc::/b, Filesystem::UUID=b::/b, true",
    "LVM::a LVM::b,             LVM::d LVM::c,          true",
  })
  void resourcesMayBeTheSameUnlessAFileOrTheirRolesTellThemApart(
      String oldFile, String newFile, boolean expected) {
    Resource running = resources(oldFile).getFirst();
    Resource starting = resources(newFile).getFirst();
    Replacements holder = new Replacements(file(oldFile));
    Replacements starter = new Replacements(file(newFile));

    Dependencies beforeReload = holder.describe(List.of(running), List.of());
    holder.setLines(file(newFile));
    Dependencies afterReload = holder.describe(List.of(running), List.of());

    assertEquals(expected, starter.mayReplaceAny(starting, beforeReload, _ -> true));
    assertEquals(expected, starter.mayReplaceAny(starting, afterReload, _ -> true));
    assertEquals(expected, holder.mayReplace(starting, running));
  }

  @Test
  void resourceThatALaterReloadAddsMayReplaceOneThatStillRuns() {
    Replacements node = new Replacements(file("olddb web"));

    node.setLines(file("web"));
    node.setLines(file("newdb web"));

    assertTrue(node.mayReplace(Resource.parse("newdb"), Resource.parse("olddb")));
    assertFalse(node.mayReplace(Resource.parse("web"), Resource.parse("olddb")));
  }

  @Test
  void anyResourceMayReplaceOneThatAPreviousDaemonLeftRunning() {
    Replacements node = new Replacements(file("newdb web"));

    assertTrue(node.mayReplace(Resource.parse("web"), Resource.parse("olddb")));
  }

  @Test
  void newResourceWaitsForAPeerThatRunsTooManyToList() {
    String many =
        IntStream.rangeClosed(0, Held.SUMS_MAX)
            .mapToObj(i -> "service" + i)
            .collect(Collectors.joining(" "));
    Dependencies peer = new Replacements(file(many)).describe(resources(many), List.of());

    assertTrue(
        new Replacements(file(many + " db")).mayReplaceAny(Resource.parse("db"), peer, _ -> false));
  }

  private static List<Group> file(String resources) {
    return resources(resources).stream()
        .map(it -> new Group(new GroupName(it.text()), NodeName.of("alice"), List.of(it)))
        .toList();
  }

  private static List<Resource> resources(String text) {
    return Arrays.stream(text.split(" ")).map(Resource::parse).toList();
  }
}
