package heartbeat4j.config.haresources;

import static heartbeat4j.config.TestConfig.assertAccepted;
import static heartbeat4j.config.TestConfig.errors;
import static heartbeat4j.config.TestConfig.haresources;
import static heartbeat4j.config.TestConfig.notes;
import static heartbeat4j.config.TestConfig.warnings;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.FakeHostFacts;
import heartbeat4j.config.TestConfig;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import java.util.List;
import org.junit.jupiter.api.Test;

class HaResourcesTest {
  private static List<String> groups(ConfigResult result) {
    return assertAccepted(result).groups().stream().map(HaResourcesTest::format).toList();
  }

  private static String format(Group group) {
    return group.preferredNode() + ":" + group.resources().stream().map(Resource::text).toList();
  }

  @Test
  void continuationLinesAreJoinedWithoutASeparator() {
    String text =
        "  PRIMARY  198.51.100.50\t ht\\\ntpd \\\n Delay::3 # note\nsecondary IPaddr::1\n";

    assertEquals(
        List.of("primary:[198.51.100.50, httpd, Delay::3]", "secondary:[IPaddr::1]"),
        groups(haresources(text)));
  }

  @Test
  void hashNeedsNoSpaceAndCommentLinesAreNotContinued() {
    assertEquals(
        List.of("primary:[httpd]", "secondary:[IPaddr::1]"),
        groups(haresources("# x \\\nprimary httpd#note\nsecondary IPaddr::1\n")));
  }

  @Test
  void carriageReturnIsNotPartOfAResource() {
    ConfigResult result = haresources("primary 198.51.100.50 httpd\r\n");

    assertEquals(List.of("primary:[198.51.100.50, httpd]"), groups(result));
    assertTrue(notes(result).getFirst().startsWith("haresources:1: note: DOS line end"));
  }

  @Test
  void commentOnAContinuedLineIsACommentAndWarnedOf() {
    ConfigResult result = haresources("primary httpd \\\n Delay # why\n");

    assertEquals(List.of("primary:[httpd, Delay]"), groups(result));
    assertTrue(warnings(result).getFirst().startsWith("haresources:2: warning: Heartbeat"));
  }

  @Test
  void lineContinuationInsideATrailingCommentIsAnError() {
    List<String> errors = errors(haresources("primary httpd # x \\\nsecondary Delay\n"));

    assertEquals(1, errors.size());
    assertTrue(errors.getFirst().startsWith("haresources:1: the backslash"));
  }

  @Test
  void firstResourceMustBeUnique() {
    assertTrue(
        errors(haresources("primary httpd Delay\nsecondary httpd\n"))
            .getFirst()
            .startsWith("haresources:2: resource \"httpd\" starts two groups"));
  }

  @Test
  void firstResourceRepeatedInAnotherGroupCausesAWarning() {
    ConfigResult result = haresources("primary httpd\nsecondary Delay httpd\n");

    assertTrue(
        warnings(result)
            .getFirst()
            .startsWith("haresources:1: warning: \"httpd\" also occurs in the group"));
  }

  @Test
  void firstResourceWithRegexCharactersIsAcceptedWithAWarning() {
    ConfigResult result = haresources("primary Delay::a+b\n");

    assertEquals(List.of("primary:[Delay::a+b]"), groups(result));
    assertTrue(warnings(result).getFirst().contains("as a pattern"));
  }

  @Test
  void missingScriptAndBadAddressCauseAWarning() {
    ConfigResult result =
        haresources("primary 999.1.1.1/24 httpdd\nsecondary IPaddr::10.0.0.1/33\n");

    assertEquals(
        List.of(
            "haresources:1: warning: \"999.1.1.1/24\": \"999.1.1.1\" is not an IPv4 address",
            "haresources:1: warning: there is no executable script \"httpdd\" in"
                + " resource.d or /etc/init.d; starting this resource fails",
            "haresources:2: warning: \"IPaddr::10.0.0.1/33\": a netmask has 1 to 32 bits"),
        warnings(result));
  }

  @Test
  void scriptWithoutLeaseSupportIsReportedOnceUnlessLeasesAreOff() {
    FakeHostFacts host = new FakeHostFacts();
    String path = host.resourceScriptPath("IPaddr").orElseThrow();
    host.fileContents.put(path, "ifconfig eth0:0 $1");
    String lines = "primary 198.51.100.50 httpd\nsecondary 198.51.100.51\n";

    assertEquals(
        List.of(
            "haresources:1: warning: %s does not support address leases:".formatted(path)
                + " if this daemon hangs or is killed, its virtual IPs stay here"
                + " while the peer takes them over"),
        warnings(TestConfig.validate(TestConfig.HA_CF, host, lines)));
    assertEquals(
        List.of(),
        warnings(TestConfig.validate(TestConfig.HA_CF + "address_lease off\n", host, lines)));
  }

  @Test
  void unknownNodesAreAllReported() {
    assertEquals(
        List.of(
            "haresources:1: unknown node \"primry\", did you mean \"primary\"?",
            "haresources:3: unknown node \"www\"; a line is \"NODE RESOURCE ...\" with"
                + " a node of ha.cf: primary, secondary"),
        errors(haresources("primry httpd\nsecondary Delay\nwww IPaddr\n")));
  }

  @Test
  void nodeListRequiresMoreThanTwoNodes() {
    List<String> errors = errors(haresources("primary,secondary httpd\n"));

    assertEquals(1, errors.size(), errors.toString());
    assertTrue(errors.getFirst().contains("a node list requires more than two nodes"));
  }
}
