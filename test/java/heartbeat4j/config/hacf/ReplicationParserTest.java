package heartbeat4j.config.hacf;

import static heartbeat4j.config.TestConfig.assertAccepted;
import static heartbeat4j.config.TestConfig.errors;
import static heartbeat4j.config.TestConfig.notes;
import static heartbeat4j.config.TestConfig.warnings;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.FakeHostFacts;
import heartbeat4j.config.TestConfig;
import heartbeat4j.config.explain.Explanation;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.DatabaseResource;
import heartbeat4j.config.model.ReplicatedDatabase;
import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import heartbeat4j.protocol.model.resource.Verb;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The resource primary::postgresql and the directive replication. */
class ReplicationParserTest {
  private static final String RESOURCE = "primary::postgresql::15/main";
  private static final String GROUP = "alice 198.51.100.50 " + RESOURCE + "\n";
  private static final String PAIR =
      "keepalive 100ms\ndeadtime 3\nbcast eth0\nauto_failback off\nnode alice bob\n";
  private static final String TRIO = PAIR + "witness carol\n";
  private static final String MONITORED = TRIO + "monitor primary\n";

  private final FakeHostFacts host = new FakeHostFacts();

  ReplicationParserTest() {
    host.uname = "alice";
  }

  private ConfigResult check(String haCf, String haresources) {
    return TestConfig.validate(haCf + "\n", host, haresources + "\n");
  }

  private Configuration accept(String lines) {
    return assertAccepted(check(MONITORED + lines, GROUP));
  }

  private static void assertOne(String expected, List<String> problems) {
    assertEquals(1, problems.size(), problems::toString);
    assertTrue(problems.getFirst().contains(expected), problems::toString);
  }

  private static ReplicatedDatabase database(
      boolean alone, int seconds, boolean rewind, String interfaceName) {
    return new ReplicatedDatabase(
        new DatabaseResource("postgresql", "15/main"),
        new GroupName("198.51.100.50"),
        List.of(NodeName.of("alice"), NodeName.of("bob")),
        /* readOnlyNodes= */ List.of(),
        alone,
        Duration.ofSeconds(seconds),
        rewind,
        interfaceName,
        /* prefersIpv6= */ false);
  }

  @Test
  void resourceNeedsNoDirective() {
    assertEquals(List.of(database(true, 3, true, "eth0")), accept("").databases());
    assertEquals(List.of(), warnings(check(MONITORED, GROUP)));
    assertTrue(ResourceIdentity.isService(Resource.parse(RESOURCE)));
  }

  @ParameterizedTest
  @CsvSource({"nginx DB, 1", "DB nginx, 0", "iscsi srv.mount DB, 0"})
  void serviceThatBelongsToTheRightOfTheDatabaseGetsANote(String resources, int expected) {
    ConfigResult result =
        check(MONITORED, "alice 198.51.100.50 " + resources.replace("DB", RESOURCE));

    assertEquals(
        expected,
        notes(result).stream().filter(it -> it.contains("to the left of the database")).count());
  }

  @Test
  void readOnlyNamesDataNodesAndLeavesTwoOthers() {
    String three = PAIR + "node carol\nmonitor primary\nreplication primary readonly=";

    assertEquals(
        List.of(NodeName.of("carol")),
        assertAccepted(check(three + "Carol", GROUP)).databases().getFirst().readOnlyNodes());
    assertOne("needs two data nodes", errors(check(three + "bob,carol", GROUP)));
    assertOne(
        "which keeps no data; the data nodes are alice, bob",
        errors(check(MONITORED + "replication primary readonly=carol", GROUP)));
  }

  @Test
  void missingClusterIsANoteExceptOnAWitness() {
    Predicate<String> missing = it -> it.contains("this host has no cluster 15/main");
    assertTrue(notes(check(MONITORED, GROUP)).stream().anyMatch(missing));

    host.uname = "carol";
    assertTrue(notes(check(MONITORED, GROUP)).stream().noneMatch(missing));

    host.uname = "alice";
    host.entries.put("/etc/postgresql/15/main", host.directoryEntry("/etc").orElseThrow());
    assertTrue(notes(check(MONITORED, GROUP)).stream().noneMatch(missing));
  }

  @ParameterizedTest
  @CsvSource({"postgresql::15::main", "postgresql::main", "postgres::15/main", "pgsql::15/main"})
  void exampleInTheAdviceIsNotMasked(String arguments) {
    List<String> errors = errors(check(TRIO, "alice 198.51.100.50 primary::" + arguments));

    assertOne("write for example " + RESOURCE, errors);
  }

  @Test
  void explanationShowsTheOptionsInForce() {
    assertTrue(
        Explanation.of(accept("replication primary rewind=no timeout=77s"))
            .contains(
                "replication " + RESOURCE + " alone=yes timeout=77s rewind=no interface=eth0"));
  }

  @Test
  void directiveSetsTheOptions() {
    assertEquals(
        List.of(database(false, 7, false, "eth1")),
        accept("replication postgresql::15/main alone=no timeout=7s rewind=no interface=eth1")
            .databases());
  }

  @Test
  void defaultTimeoutIsAtLeastOneSecond() {
    assertEquals(Duration.ofSeconds(1), accept("deadtime 500ms").databases().getFirst().timeout());
  }

  @Test
  void onlyDataNodesHaveTheRequiredCheckAndDoNotCompareIt() {
    CheckName name = new CheckName("replica:15/main");
    List<GroupName> groups = List.of(new GroupName("198.51.100.50"));

    assertEquals(
        List.of(new Check(name, 1, 1, OptionalInt.empty(), groups, /* required= */ true)),
        accept("").health().rules().checks());
    assertEquals(List.of(name), accept("").health().nodeSpecificChecks());
    assertEquals(List.of(), accept("").health().checksReplacedSince(accept("").health()));
    host.uname = "carol";
    assertEquals(List.of(), accept("").health().rules().checks());
    assertEquals(1, accept("").databases().size());
  }

  @ParameterizedTest
  @CsvSource({"'', 30, 10", "resource_timeout primary stop=2m, 30, 2", "script_timeout 60, 1, 1"})
  void limitsAreLongerUnlessConfigured(String lines, int startMinutes, int stopMinutes) {
    var limits = accept(lines).limits();

    assertEquals(startMinutes, limits.timeoutFor(Resource.parse(RESOURCE), Verb.START).toMinutes());
    assertEquals(stopMinutes, limits.timeoutFor(Resource.parse(RESOURCE), Verb.STOP).toMinutes());
  }

  @ParameterizedTest
  @CsvSource({"interval=2s, 34 s", "interval=2s timeout=25s, 54 s"})
  void explanationOfTheMonitorIncludesTheToleratedStall(String options, String time) {
    Configuration configuration = assertAccepted(check(TRIO + "monitor primary " + options, GROUP));

    String text = Explanation.of(configuration).toString();

    assertTrue(text.contains(time + " if the check hangs"), text);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          alice primary::postgresql::14/main | needs PostgreSQL 15 or newer
          alice primary::postgresql::9.6/main | needs PostgreSQL 15 or newer
          alice primary::postgresql | write for example primary::postgresql::15/main
          alice primary::postgresql::15/../x | write for example primary::postgresql::15/main
          alice primary::postgres::15/main | unknown database driver "postgres"
          alice primary::postgresql::15/main postgresql | remove it from haresources
          alice postgresql@15-main.service primary::postgresql::15/main | remove it from haresources
          """)
  void invalidResourceIsRefused(String line, String expected) {
    List<String> errors = errors(check(TRIO, line));

    assertOne(expected, errors);
    assertOne("haresources:1", errors);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          replication | expected one database
          replication primary alone=maybe | write yes or no
          replication primary timeout=10ms | out of range
          replication IPaddr | not a replicated database
          replication mysql | not a group or resource in haresources
          track_script replica:15/main /bin/true | choose another name
          """)
  void invalidDirectiveIsRefused(String line, String expected) {
    List<String> errors = errors(check(TRIO + line, GROUP));

    assertTrue(errors.stream().anyMatch(it -> it.contains(expected)), errors::toString);
  }

  @Test
  void tooFewMembersOrDataNodesAreRefused() {
    assertOne("add a witness", errors(check(PAIR, GROUP)));
    List<String> errors = errors(check(TRIO.replace("alice bob", "alice") + "witness bob", GROUP));
    assertTrue(errors.getLast().contains("needs a second node"), errors::toString);
  }

  @Test
  void repetitionsAreRefused() {
    assertOne(
        "also occurs in line 1", errors(check(TRIO, GROUP + "bob 198.51.100.51 " + RESOURCE)));
    assertOne(
        "occurs twice",
        errors(check(TRIO + "replication primary\nreplication 198.51.100.50 alone=no", GROUP)));
  }

  @Test
  void ownScriptNamedPrimaryKeepsWorking() {
    host.scripts.add("primary");

    assertEquals(List.of(), assertAccepted(check(PAIR, "alice primary::r0")).databases());
  }

  @Test
  void argumentsOfAnOwnScriptStayMasked() {
    assertOne("\"primary::***\"", errors(check(TRIO, "alice primary::Xy7secret9")));
  }

  @Test
  void witnessNeedsNoScriptNamedPrimary() {
    host.uname = "carol";

    assertEquals(List.of(), assertAccepted(check(TRIO, "alice primary::r0")).databases());
  }

  @Test
  void quorumOffIsAcceptedWithAWarning() {
    ConfigResult result = check(MONITORED + "\nquorum off\n", GROUP);

    assertEquals(List.of(), errors(result));
    assertOne("only after ha replica accept-loss; remove \"quorum off\"", warnings(result));
  }

  @Test
  void missingMonitorAndStartAtBootAreWarnedOf() {
    assertOne("add \"monitor primary\"", warnings(check(TRIO, GROUP)));

    host.fileContents.put("/etc/postgresql/15/main/start.conf", "# manual\nauto\n");

    assertOne(
        "write \"manual\" in /etc/postgresql/15/main/start.conf",
        warnings(check(MONITORED, GROUP)));
  }
}
