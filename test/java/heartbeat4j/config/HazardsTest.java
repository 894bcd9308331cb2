package heartbeat4j.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.config.diagnostics.Severity;
import heartbeat4j.config.model.Hazard;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.Resource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The faults that a starting daemon only reports, and that no change may introduce. */
class HazardsTest {
  private static final String DISK = "Filesystem::/dev/sdb1::/data::ext4";
  private static final String SCRIPTS = "/etc/ha.d/resource.d/";

  private final FakeHostFacts host = new FakeHostFacts();

  @BeforeEach
  void installBundledScripts() throws IOException {
    for (String script : List.of("IProute", "Delay", "SendArp", "MailTo", "drbddisk", "floatip")) {
      host.scripts.add(script);
      host.fileContents.put(SCRIPTS + script, Files.readString(Path.of("resources.d", script)));
    }
  }

  private ConfigResult.Accepted accept(String directives, String lines) {
    ConfigResult result =
        TestConfig.validate(
            TestConfig.HA_CF + directives + "\n", host, lines.replace(';', '\n') + "\n");
    return assertInstanceOf(ConfigResult.Accepted.class, result, () -> "" + result.problems());
  }

  private static List<String> errorsOfAChange(ConfigResult result) {
    return result.problemsOfAChange().stream()
        .filter(it -> it.severity() == Severity.ERROR)
        .map(Problem::toString)
        .toList();
  }

  private void assertOnlyAChangeIsRefused(String directives, String lines, String message) {
    ConfigResult.Accepted result = accept(directives, lines);
    Hazard hazard = result.hazards().getFirst();

    assertEquals(List.of(hazard.error().toString()), errorsOfAChange(result));
    assertTrue(hazard.error().toString().contains(message), hazard.error()::toString);
    assertTrue(result.problems().contains(hazard.warning()));
    assertFalse(result.problemsOfAChange().contains(hazard.warning()));
    assertFalse(
        hazard
            .isPresentIn()
            .test(accept("", "primary IPaddr::198.51.100.9").configuration().policy()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "primary httpd " + DISK + ";secondary Delay " + DISK + "|is also in line 1",
        "primary " + DISK + ";primary Filesystem::/dev/sdc::/data/mail|also unmounts",
        "primary IProute::rule::from::192.0.2.10::table::7|a rule needs a priority",
        "primary IProute::default::gw::192.0.2.1|write \"via\" instead",
        "primary IProute|name the route",
        "primary Delay::5s|write whole seconds",
        "primary SendArp::192.0.2.10|with its interface",
        "primary MailTo|name the recipient",
        "primary drbddisk::r0::r1|name one DRBD resource",
        "primary floatip::a::b|the only argument"
      })
  void faultOfHaresourcesDoesNotRefuseTheReloadOfADaemonThatHasIt(String lines, String message) {
    assertOnlyAChangeIsRefused("", lines, message);

    ConfigResult.Accepted result = accept("", lines);
    assertTrue(result.hazards().getFirst().isPresentIn().test(result.configuration().policy()));
  }

  @ParameterizedTest
  @CsvSource({
    "IProute::rule::from::192.0.2.10::table::7::prio::100",
    "IProute::nodes=primary::default::dev::gw",
    "Delay::5::0",
    "SendArp::192.0.2.10/24/eth1",
    "drbddisk"
  })
  void validArgumentsOfBundledScriptsAreAccepted(String resource) {
    assertEquals(List.of(), errorsOfAChange(accept("", "primary " + resource)));
  }

  @Test
  void groupsBeyondTheVotingLimitAreRefused() {
    String lines =
        IntStream.rangeClosed(0, OwnershipReport.ENTRIES_MAX)
            .mapToObj("primary httpd::%d"::formatted)
            .collect(Collectors.joining(";"));

    assertOnlyAChangeIsRefused("node third", lines, "exceed the voting limit");
  }

  @Test
  void pairWhoseOnlyMediumIsAPingNodeIsRefused() {
    ConfigResult result = TestConfig.validate("node primary secondary\nping 192.0.2.1\n", host);

    assertInstanceOf(ConfigResult.Accepted.class, result);
    assertTrue(errorsOfAChange(result).getFirst().contains("no configured medium carries"));
  }

  @Test
  void replacedScriptMayHaveOtherArguments() {
    host.fileContents.put(SCRIPTS + "Delay", "#!/bin/sh\n");

    assertEquals(List.of(), errorsOfAChange(accept("", "primary Delay::5s")));
  }

  @Test
  void scriptThatAnotherUserCanChangeIsRefused() {
    host.entries.put(SCRIPTS + "httpd", FakeHostFacts.entry(0100757, "root", "root"));

    assertOnlyAChangeIsRefused("", "primary httpd", "every user can write to");
  }

  @ParameterizedTest
  @CsvSource({
    "notify_master user=pager pidof httpd",
    "respawn pager /bin/sleep 9",
    "failfast pager /bin/sleep 9",
    "apiauth ping uid=pager",
    "track_script web user=pager pidof sshd",
    "monitor httpd user=pager command=\"pidof httpd\""
  })
  void unknownUserKeepsNoDaemonFromStarting(String directive) {
    assertOnlyAChangeIsRefused(directive, "primary httpd", "there is no user \"pager\"");
  }

  @Test
  void linesWithUnknownAccountsStayInForce() {
    var configuration =
        accept("respawn pager /bin/sleep 9\napiauth ping gid=pagers uid=joe", "primary httpd")
            .configuration();

    assertEquals("pager", configuration.respawnedPrograms().getFirst().user());
    assertEquals(List.of("pagers"), configuration.apiauth().get("ping").groups());
    assertEquals(List.of("joe"), configuration.apiauth().get("ping").users());
  }

  @Test
  void acknowledgementOfAScriptCoversASecondDisk() {
    String second = "Filesystem::/dev/sdc1::/books::ext4";

    Policy policy =
        accept("exclusive Filesystem yes", "primary " + DISK + " " + second)
            .configuration()
            .policy();

    assertEquals(
        Map.of("/dev/sdb1", true, "/dev/sdc1", true), policy.fencing().exclusivity().declared());
  }

  @Test
  void diskThatEachNodeHasForItselfMayBeInLinesOfBoth() {
    String lines = "primary " + DISK + ";secondary Delay " + DISK;

    assertEquals(List.of(), errorsOfAChange(accept("exclusive " + DISK + " no", lines)));
  }

  @ParameterizedTest
  @CsvSource({
    "'', " + DISK + ", true",
    "'', LVM::data, true",
    "'', drbddisk::r0, true",
    "'', Filesystem::files:/share::/data::nfs, false",
    "'', Filesystem::/dev/sdb1::/data::gfs2, false",
    "'', httpd, false",
    "exclusive httpd yes, httpd, true",
    "exclusive Filesystem no, " + DISK + ", false"
  })
  void directiveOverridesWhatIsRecognisedAsExclusive(
      String directive, String resource, boolean exclusive) {
    Policy policy = accept(directive, "primary 198.51.100.50 " + resource).configuration().policy();

    assertEquals(exclusive, policy.fencing().exclusivity().includes(Resource.parse(resource)));
  }

  @ParameterizedTest
  @CsvSource({
    "exclusive httpd, 'expected one resource, and then yes or no'",
    "exclusive htpd yes, did you mean",
    "exclusive 198.51.100.50 yes, name a disk or a service",
    "exclusive httpd yes;exclusive httpd no, an earlier line says the opposite"
  })
  void wrongExclusiveDirectiveIsAnError(String lines, String message) {
    String errors =
        TestConfig.errors(TestConfig.haCfWith(lines.replace(';', '\n') + "\n")).toString();

    assertTrue(errors.contains(message), errors);
  }
}
