package heartbeat4j.config;

import static heartbeat4j.config.TestConfig.assertAccepted;
import static heartbeat4j.config.TestConfig.errors;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.explain.Explanation;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.policy.Policy;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MoreThanTwoNodesTest {
  private static ConfigResult validate(String lines, String haresources) {
    return TestConfig.validate(TestConfig.HA_CF + lines, TestConfig.AUTHKEYS, haresources);
  }

  private static List<String> candidates(Policy policy, int group) {
    return policy.allowedOwners(policy.groups().get(group)).stream().map(NodeName::text).toList();
  }

  @Test
  void candidatesFollowTheNodeListOrStartAtTheSingleNamedNode() {
    Policy policy =
        assertAccepted(validate("node third\n", "third,PRIMARY httpd\nsecondary IPaddr::1\n"))
            .policy();

    assertEquals(List.of("third", "primary"), candidates(policy, 0));
    assertEquals(List.of("secondary", "third", "primary"), candidates(policy, 1));
    assertFalse(policy.movesWholeResourceSets());
    assertTrue(policy.quorum().required());
  }

  @Test
  void aWitnessIsAMemberThatOwnsNothing() {
    Policy policy = assertAccepted(validate("witness third\n", "primary httpd\n")).policy();

    assertEquals(3, policy.nodes().size());
    assertEquals(List.of("primary", "secondary"), candidates(policy, 0));
    assertEquals(
        List.of("haresources:1: \"third\" is a witness and cannot own resources"),
        errors(validate("witness third\n", "third httpd\n")));
  }

  @Test
  void witnessRequiresAtLeastTwoNodes() {
    List<String> errors = errors(validate("witness secondary\n", "primary httpd\n"));

    assertEquals(1, errors.size(), errors.toString());
    assertTrue(errors.getFirst().contains("a witness requires at least two nodes"));
  }

  @Test
  void quorumCanBeSwitchedOff() {
    assertFalse(
        assertAccepted(validate("node third\nquorum off\n", "primary httpd\n"))
            .policy()
            .quorum()
            .required());
    assertTrue(
        errors(validate("quorum never\n", "primary httpd\n"))
            .getFirst()
            .contains("quorum \"never\" is not known; write one of on, off"));
  }

  @Test
  void explanationStatesTheGuarantee() {
    String three =
        Explanation.of(assertAccepted(validate("node third\n", "third httpd\n"))).toString();
    String two = Explanation.of(assertAccepted(validate("", "primary httpd\n"))).toString();

    assertTrue(
        three.contains("a node may own a group only while 2 of 3 members receive its heartbeats"),
        three);
    assertTrue(two.contains("if the nodes lose contact, both run all groups"), two);
  }

  @Test
  void ipfailWithThreeNodesIsAWarning() {
    List<String> warnings =
        TestConfig.warnings(
            validate(
                "node third\nping 198.51.100.254\nrespawn hacluster /x/ipfail\n",
                "primary httpd\n"));

    assertTrue(
        warnings.toString().contains("ipfail has no effect with more than two nodes"),
        warnings.toString());
  }

  @Test
  void unknownOrRepeatedNodeInANodeListIsRejected() {
    assertTrue(
        errors(validate("node third\n", "primary,thrid httpd\n"))
            .getFirst()
            .contains("unknown node \"thrid\""));
    assertEquals(
        List.of("haresources:1: \"primary\" is named twice"),
        errors(validate("node third\n", "primary,primary httpd\n")));
  }

  @Test
  void groupsBeyondTheVotingLimitAreReported() {
    String lines =
        IntStream.rangeClosed(0, OwnershipReport.ENTRIES_MAX)
            .mapToObj("primary httpd::%d\n"::formatted)
            .collect(Collectors.joining());

    assertEquals(1001, assertAccepted(validate("", lines)).policy().groups().size());
    assertTrue(
        TestConfig.warnings(validate("node third\n", lines))
            .toString()
            .contains("1001 groups exceed the voting limit of 1000"));
    assertTrue(
        errors(validate("groups_move alone\n", lines))
            .getFirst()
            .contains("at most 1000 can move alone"));
  }
}
