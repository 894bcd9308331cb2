package heartbeat4j.config.hacf;

import static heartbeat4j.config.TestConfig.assertAccepted;
import static heartbeat4j.config.TestConfig.errors;
import static heartbeat4j.config.TestConfig.haCfWith;
import static heartbeat4j.config.TestConfig.notes;
import static heartbeat4j.config.TestConfig.warnings;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.TestConfig;
import heartbeat4j.config.model.AddressRules;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.MediumConfig;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.PingNodes;
import heartbeat4j.protocol.model.policy.Policy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HaCfTest {
  @Test
  void allProblemsOfAllFilesComeOutInOneRunSortedByFileAndLine() {
    ConfigResult result = TestConfig.validate("deadtme 3\nnode\nfoo 1\n", "garbage\n", "other a\n");

    assertEquals(
        List.of(
            "authkeys:1: expected \"auth NUMBER\" or \"NUMBER METHOD KEY\"; write"
                + " for example \"1 sha1 SECRET\", or start a comment with #",
            "ha.cf: no heartbeat link is configured; add for example \"ucast eth0"
                + " ADDRESS-OF-PEER\"",
            "ha.cf: no nodes are configured; add \"node primary OTHER\"",
            "ha.cf:1: unknown directive \"deadtme\", did you mean \"deadtime\"?",
            "ha.cf:3: unknown directive \"foo\""),
        errors(result));
  }

  @Test
  void policyHasTheNodesLinksAndTimesOfTheFile() {
    ConfigResult result = haCfWith("bcast eth1\nucast eth0 198.51.100.6\nhopfudge 3\n");

    Policy policy = assertAccepted(result).policy();

    assertEquals(List.of(NodeName.of("primary"), NodeName.of("secondary")), policy.nodes());
    assertEquals(List.of(new LinkName("eth0"), new LinkName("eth1")), policy.links());
    assertEquals(Duration.ofSeconds(15), policy.timing().warntime());
    assertEquals(Duration.ofSeconds(30), policy.timing().initdead());
    assertEquals(Duration.ofMillis(250), policy.timing().retransmitDelay());
    assertEquals(Failback.ON, policy.failback());
    assertEquals(5, policy.packetTtl());
  }

  @ParameterizedTest
  @CsvSource({"5,12000", "5999ms,12000", "6,12000", "10,20000", "10001ms,10001", "12,12000"})
  void initdeadIsDerivedFromDeadtime(String deadtime, long initdeadMillis) {
    Configuration configuration = assertAccepted(haCfWith("deadtime " + deadtime + "\n"));

    assertEquals(initdeadMillis, configuration.timing().initdead().toMillis());
    assertEquals(initdeadMillis + "ms", configuration.parameters().get("initdead"));
  }

  @Test
  void parametersAreRecordedAsWrittenWithDefaults() {
    String text =
        """
        deadtime 5
        udp eth0
        crm off
        logfacility local0
        node primary secondary
        nice_failback on
        quorum_server foo
        env A=1
        keepalive 3 2
        """;
    Map<String, String> parameters =
        assertAccepted(TestConfig.validate(text, TestConfig.AUTHKEYS, "")).parameters();

    assertEquals("2", parameters.get("keepalive"));
    assertEquals("5000ms", parameters.get("deadping"));
    assertEquals("2500ms", parameters.get("warntime"));
    assertEquals("/dev/null", parameters.get("logfile"));
    assertEquals("/dev/null", parameters.get("debugfile"));
    assertEquals("legacy", parameters.get("auto_failback"));
    assertEquals("off", parameters.get("pacemaker"));
    assertEquals("foo", parameters.get("quorum_server"));
    assertEquals("694", parameters.get("udpport"));
    List.of(
            "crm",
            "udp",
            "env",
            "node",
            "nice_failback",
            "use_logd",
            "script_timeout",
            "address_probe",
            "address_conflict",
            "announce_refresh",
            "dual_stack")
        .forEach(name -> assertEquals(null, parameters.get(name), name));
  }

  @Test
  void missingLogDestinationImpliesUseLogdAndIsNoted() {
    ConfigResult result =
        TestConfig.validate("node primary\nucast eth0 198.51.100.6\n", TestConfig.AUTHKEYS, "");

    assertEquals("yes", assertAccepted(result).parameters().get("use_logd"));
    assertTrue(notes(result).toString().contains("no log destination is set"));
  }

  @ParameterizedTest
  @CsvSource({"on,ON", "YES,ON", "1,ON", "off,OFF", "n,OFF", "legacy,LEGACY", "Legacy,LEGACY"})
  void autoFailbackIsReadInAllSpellings(String value, Failback failback) {
    assertEquals(failback, assertAccepted(haCfWith("auto_failback " + value + "\n")).failback());
  }

  @Test
  void niceFailbackAfterAutoFailbackDisablesFailback() {
    Configuration configuration = assertAccepted(haCfWith("nice_failback on\n"));

    assertEquals(Failback.OFF, configuration.failback());
    assertEquals("on", configuration.parameters().get("auto_failback"));
  }

  @Test
  void eachMediumTypeKeepsThePortOfItsFirstLine() {
    String text =
        """
        logfile /x
        udpport 700
        bcast eth0
        udpport 800
        bcast eth1
        ucast eth0 198.51.100.6
        node primary
        auto_failback on
        """;
    ConfigResult result = TestConfig.validate(text, TestConfig.AUTHKEYS, "");

    List<MediumConfig> media = assertAccepted(result).media();

    assertEquals(new MediumConfig.Bcast("eth0", 700), media.get(0));
    assertEquals(new MediumConfig.Bcast("eth1", 700), media.get(1));
    assertEquals(800, assertInstanceOf(MediumConfig.Ucast.class, media.get(2)).port());
    assertTrue(warnings(result).toString().contains("ha.cf:4: warning: udpport must precede"));
  }

  /** An alternative interface name (altname) may be longer than a primary name. */
  @ParameterizedTest
  @ValueSource(strings = {"eth9", "enP2p1s0f1npf0vf12"})
  void missingInterfaceIsOnlyAWarning(String name) {
    ConfigResult result = haCfWith("bcast " + name + "\n");

    assertTrue(assertAccepted(result).media().contains(new MediumConfig.Bcast(name, 694)));
    assertEquals(
        List.of(
            "ha.cf:7: warning: bcast: there is no interface \""
                + name
                + "\" now; the link works as soon as it appears"),
        warnings(result));
  }

  @Test
  void sixtyFourMediaAreAnErrorAndSixtyThreeAreNot() {
    StringBuilder lines = new StringBuilder();
    for (int i = 0; i < 62; i++) {
      lines.append("ucast eth0 198.51.100.").append(100 + i).append('\n');
    }

    assertEquals(63, assertAccepted(haCfWith(lines.toString())).media().size());
    assertEquals(List.of("ha.cf:69: more than 63 media"), errors(haCfWith(lines + "bcast eth1\n")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ucast",
        "mcast",
        "env =A",
        "udpport 65536",
        "respawn root",
        "apiauth x uid=a b",
        "keepalive 99999999999999999999",
        "stonith bogus x",
        "stonith_host * external/nosuch a",
        "stonith_host * nul a",
        "node a=b",
        "ucast6 eth0 ::1",
        "mcast6 eth0 ff12:: 694 1 0",
        "rtprio 100",
        "address_probe 6",
        "address_probe 0",
        "address_probe never",
        "address_conflict ask",
        "dual_stack ipv4",
        "announce_refresh 500ms"
      })
  void badLineIsRejectedWithItsNumber(String line) {
    List<String> errors = errors(haCfWith(line + "\n"));

    assertEquals(1, errors.size(), errors.toString());
    assertTrue(errors.getFirst().startsWith("ha.cf:7: "), errors.getFirst());
  }

  @Test
  void scriptTimeoutLimitsStartAndStopAndIsNotedAsAnExtension() {
    ConfigResult result = haCfWith("script_timeout 90\n");

    assertEquals(Duration.ofSeconds(90), assertAccepted(result).limits().start());
    assertEquals(Duration.ofSeconds(90), assertAccepted(result).limits().stop());
    assertEquals(
        List.of("ha.cf:7: note: Heartbeat 3 does not support script_timeout and would not start"),
        notes(result));
  }

  @Test
  void addressProbeAndAnnouncementDirectivesAreParsed() {
    AddressRules usual = assertAccepted(haCfWith("")).addressRules();
    String lines =
        """
        address_probe 0.5
        address_conflict take
        announce_refresh off
        dual_stack any
        """;
    AddressRules changed = assertAccepted(haCfWith(lines)).addressRules();

    assertEquals(
        "probed for conflicts for 200 ms; one that a non-cluster host uses is not taken;"
            + " announced every 60 s",
        usual.toString());
    assertEquals(
        new AddressRules(
            Optional.of(Duration.ofMillis(500)),
            AddressRules.Conflict.TAKE,
            AddressRules.Families.ANY,
            Optional.empty()),
        changed);
    assertEquals(
        "added without a conflict probe; announced every 60 s",
        assertAccepted(haCfWith("address_probe off\n")).addressRules().toString());
  }

  @ParameterizedTest
  @CsvSource({"2,2", "0,1000000", "-1,1000000", "99999999,1000000"})
  void stopretrymaxBoundsTheRetriesOfAFailedStop(String value, int retries) {
    ConfigResult result = haCfWith("env STOPRETRYMAX=" + value + "\n");

    assertEquals(retries, assertAccepted(result).limits().stopRetries());
  }

  @Test
  void duplicateNodeIsWarnedOfAndCountedOnce() {
    ConfigResult result = haCfWith("node SECONDARY\n");

    assertEquals(2, assertAccepted(result).nodes().size());
    assertEquals(List.of("ha.cf:7: warning: node \"secondary\" is listed twice"), warnings(result));
  }

  @Test
  void nodeDirectiveWithOnlyAnEqualsSignDefinesNoNode() {
    String haCf = TestConfig.HA_CF.replace("node primary secondary", "node =");

    assertEquals(
        List.of("ha.cf:6: no nodes are configured; add \"node primary OTHER\""),
        errors(TestConfig.validate(haCf, TestConfig.AUTHKEYS, "")));
  }

  @Test
  void nonAsciiBytesOfANodeNameAreNotLowercased() {
    ConfigResult result = haCfWith("node GR\u00c3\u009cN\n");

    assertEquals("gr\u00c3\u009cn", assertAccepted(result).nodes().get(2).text());
  }

  @Test
  void respawnOfIpfailAtAnyPathSelectsTheBuiltInIpfail() {
    String ipfail = "respawn hacluster /usr/lib64/heartbeat/ipfail\nauto_failback off\n";
    ConfigResult result = haCfWith(ipfail + "respawn root /bin/true a\n");

    Configuration configuration = assertAccepted(result);

    assertEquals(
        List.of(new Configuration.Client("root", "/bin/true a", false)),
        configuration.respawnedPrograms());
    assertEquals(Configuration.Ipfail.BUILT_IN, configuration.ipfailMode());
  }

  @Test
  void ipfailIsOffInLegacyMode() {
    String ipfail = "respawn hacluster /usr/libexec/heartbeat/ipfail\n";
    ConfigResult result = haCfWith("auto_failback legacy\n" + ipfail);

    assertEquals(Configuration.Ipfail.OFF_IN_LEGACY, assertAccepted(result).ipfailMode());
    assertTrue(warnings(result).getLast().contains("ipfail has no effect"), result::toString);
  }

  @Test
  void pingNodesKeepTheirDeclarationOrder() {
    Configuration configuration =
        assertAccepted(haCfWith("ping 198.51.100.254\nnode third\nping_group g 192.0.2.1\n"));

    assertEquals(
        List.of(
            new PingNodes.PingNode(NodeName.of("198.51.100.254"), PingNodes.HOST, 2),
            new PingNodes.PingNode(NodeName.of("g"), PingNodes.GROUP, 3)),
        configuration.pings().nodes());
  }

  @Test
  void pingGroupNamedAfterAClusterNodeIsIgnoredWithAWarning() {
    ConfigResult result = haCfWith("ping_group primary 198.51.100.5\n");

    assertEquals(List.of(), assertAccepted(result).pings().nodes());
    assertTrue(warnings(result).getFirst().contains("not pinged"), result::toString);
  }

  @Test
  void apiauthReplacesBuiltInPermissions() {
    Configuration configuration = assertAccepted(haCfWith("apiauth ipfail uid=root,0\n"));

    assertEquals(List.of("root", "0"), configuration.apiauth().get("ipfail").users());
    assertEquals(List.of("haclient"), configuration.apiauth().get("ping").groups());
  }

  @ParameterizedTest
  @ValueSource(strings = {"ucast eth0", "ping"})
  void anUnresolvedNameIsAWarningButAMistypedAddressIsAnError(String directive) {
    ConfigResult result = haCfWith(directive + " peer.invalid\n");

    assertEquals(2, assertAccepted(result).media().size());
    assertTrue(warnings(result).toString().contains("does not resolve now"));
    assertEquals(1, errors(haCfWith(directive + " 198.51.100.6x\n")).size());
  }

  @ParameterizedTest
  @CsvSource({"2,9600,false", "1,19200,false", "200ms,19200,true", "200ms,115200,false"})
  void heartbeatsThatExceedTheBaudRateAreAWarning(String keepalive, int baud, boolean warns) {
    ConfigResult result =
        haCfWith("keepalive %s\nbaud %d\nserial /dev/ttyUSB0\n".formatted(keepalive, baud));

    assertTrue(assertAccepted(result).policy().links().contains(new LinkName("/dev/ttyUSB0")));
    assertEquals(warns, warnings(result).toString().contains("do not fit"));
  }

  @Test
  void serialCableBetweenTwoOfThreeMembersNeedsNoWarningWithANetwork() {
    ConfigResult result = haCfWith("witness carol\nserial /dev/ttyUSB0\n");

    assertAccepted(result);
    assertFalse(warnings(result).toString().contains("reaches one node"), result::toString);
  }

  @Test
  void theFirstSerialLineFixesTheBaudRate() {
    ConfigResult result = haCfWith("serial /dev/ttyS0\nbaud 9600\nserial /dev/ttyS1\n");

    assertEquals(
        new MediumConfig.Serial("/dev/ttyS1", 19200), assertAccepted(result).media().getLast());
    assertTrue(warnings(result).toString().contains("baud has no effect"));
  }
}
