package heartbeat4j.balancer.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.balancer.DataPlaneFixture;
import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.VirtualService;
import heartbeat4j.config.diagnostics.Problem;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the directives that give a service the features of keepalived. */
class ServiceExtensionsTest {
  private static final String DIGEST = "digest = 0123456789abcdef0123456789abcdef";

  private static String service(String lines) {
    return "virtual = 192.0.2.100:80\n"
        + ("real = 198.51.100.11:80 masq;" + lines).replace(';', '\n').indent(4);
  }

  @Test
  void nodeUsesOnlyItsOwnDefinitionAlsoAfterAReload() {
    String text = service("nodes = bob;scheduler = sh") + service("nodes = Alice;scheduler = rr");
    ServiceCache cache = new ServiceCache();

    for (int i = 0; i < 2; i++) {
      var read =
          assertInstanceOf(
              DirectorFile.Read.Accepted.class,
              DirectorFileParser.parse(text, new FakeHostResolver(), cache));

      assertEquals(
          List.of("rr"), read.file().services().stream().map(VirtualService::scheduler).toList());
    }
  }

  @ParameterizedTest
  @CsvSource({"nodes = bob, nodes = alice bob", "nodes = bob, ops = no", "ops = no, nodes = bob"})
  void twoDefinitionsForAnotherNodeAreRefusedHereToo(String first, String second) {
    assertReported(service(first) + service(second), "ERROR", "already defined on line 1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "nodes = alcie | WARNING | not a node in ha.cf, did you mean \"alice\"",
        "nodes = bob | NOTE | is not balanced on alice",
        "nodes = | ERROR | expected node names",
        "digest = 12ab | ERROR | 32 digits",
        DIGEST + ";httpmethod = HEAD | ERROR | digest needs the page",
        DIGEST + ";checktype = connect | WARNING | digest has no effect",
        "dynamicweight = yes | WARNING | needs checktype = external"
      })
  void settingThatCannotWorkIsReported(String lines, String severity, String message) {
    assertReported(service(lines), severity, message);
  }

  @Test
  void quorumMayExceedTheConfiguredWeightsIfTheyAreDynamic() {
    String text = service("checktype = external;dynamicweight = yes;quorum = 50");

    assertEquals(50, DataPlaneFixture.file(text).services().getFirst().quorum());
  }

  private static void assertReported(String text, String severity, String message) {
    List<Problem> problems = DirectorFileParser.parse(text, new FakeHostResolver()).problems();
    assertTrue(
        problems.stream()
            .anyMatch(it -> it.severity().name().equals(severity) && it.text().contains(message)),
        problems::toString);
  }
}
