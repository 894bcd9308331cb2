package heartbeat4j.protocol.safety.voting;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import heartbeat4j.SkippedTests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks the Promela models in test/model with Spin. No reachable state may have two owners or lose
 * a commit, and removing any one rule must produce such a state, which shows that the model can
 * detect it.
 */
@Tag("slow")
@Tag("long")
class ProtocolModelTest {
  private static final Path MODELS = Path.of("test/model");
  private static final Pattern STATES = Pattern.compile("(\\d+) states, stored");

  private static final String HASH_TABLE = "-w21";
  private static final String LARGE_HASH_TABLE = "-w26";

  /** Ends a program that hangs; the largest search needs about a minute of CPU time. */
  private static final int TIMEOUT_MINUTES = 8;

  @TempDir Path directory;

  @BeforeEach
  void requireSpinAndGcc() {
    for (String program : List.of("spin", "gcc")) {
      assumeTrue(isInstalled(program), program + " is not installed");
    }
  }

  /** The state counts are those of the protocol page; a smaller search must not go unnoticed. */
  @ParameterizedTest
  @CsvSource({
    "voting.pml, N=2, 428",
    "voting.pml, N=3, 37659",
    "voting.pml, N=3 WATCHDOG, 945738",
    "members.pml, CHANGE=GROW_PAIR, 26346",
    "members.pml, CHANGE=BECOME_PAIR, 26346",
    "members.pml, CHANGE=MAKE_WITNESS, 79516",
    "members.pml, CHANGE=QUORUM_OFF, 129510",
    "members.pml, CHANGE=REPLACE, 602083",
    "haresources.pml, WITHOUT=0, 665666",
    "storage.pml, N=2, 2299"
  })
  void noReachableStateHasTwoOwners(String model, String macros, int states)
      throws IOException, InterruptedException {
    assertComplete(search(model, macros, states > 500_000 ? "-O1" : "-O0"), states);
  }

  /** Every configuration here passes above while it has all its rules. */
  @ParameterizedTest
  @CsvSource({
    "voting.pml, N=3, R1_ONE_VOTE",
    "voting.pml, N=3 WATCHDOG, R1_FULL_WAIT",
    "voting.pml, N=3, R2_ACKNOWLEDGED",
    "voting.pml, N=3, R3_STOP_FIRST",
    "voting.pml, N=3 WATCHDOG, R4_FRESH_VOTES",
    "voting.pml, N=3, R5_GENERATION",
    "voting.pml, N=3, R6_RESTART_WAIT",
    "voting.pml, N=3, R7_WITHHOLD",
    "members.pml, CHANGE=BECOME_PAIR, M1_NO_START",
    "members.pml, CHANGE=BECOME_PAIR, M1_NO_VOTE",
    "members.pml, CHANGE=BECOME_PAIR, M1_FOREIGN",
    "members.pml, CHANGE=MAKE_WITNESS, M1_CHANGING_PEER",
    "members.pml, CHANGE=MAKE_WITNESS, M1_WITHDRAW",
    "members.pml, CHANGE=BECOME_PAIR, M2_STORE",
    "members.pml, CHANGE=BECOME_PAIR, M3_ACCOUNTED",
    "members.pml, CHANGE=BECOME_PAIR, M3_PEER_ACCOUNTS",
    "members.pml, CHANGE=MAKE_WITNESS, M3_NEW_MAJORITY",
    "members.pml, CHANGE=REPLACE, M3_OLD_MAJORITY",
    "members.pml, CHANGE=BECOME_PAIR, M3_OLD_MEMBERS",
    "members.pml, CHANGE=MAKE_WITNESS, M3_WITNESS_STOPS",
    "members.pml, CHANGE=QUORUM_OFF, M3_FENCE_AGAIN",
    "members.pml, CHANGE=MAKE_WITNESS, M5_NO_TIMEOUT",
    "haresources.pml, '', H1_LIST_RUNNING",
    "haresources.pml, '', H1_LIST_INHERITED",
    "haresources.pml, '', H2_RELOAD_ACKED",
    "haresources.pml, '', H3_STOP_FIRST",
    "haresources.pml, '', H4_LISTING_ACKED",
    "haresources.pml, '', H5_PEER_RUNS",
    "haresources.pml, '', H5_PRIORITY",
    "haresources.pml, '', H6_UNREACHABLE",
    "haresources.pml, '', H6_MISSED_RELOAD",
    "storage.pml, N=2, S1_ALL_VOTES",
    "storage.pml, N=2, S1_OWN_VOTE",
    "storage.pml, N=3, S1_FRESH_VOTES",
    "storage.pml, N=2, S2_VOTE_ENDS",
    "storage.pml, N=2, S2_HANDOVER_ENDS",
    "storage.pml, N=3, S3_LAST_OWNER",
    "storage.pml, N=3, S3_VOTE_DECLINES"
  })
  void removingARuleAllowsTwoOwners(String model, String macros, String rule)
      throws IOException, InterruptedException {
    String report = search(model, (macros + " WITHOUT=" + rule).strip(), "-O0");

    // Spin reports an invalid array index as a violated assertion too.
    assertTrue(
        report.contains("assertion violated  !(running[")
            || report.contains("assertion violated (stance["),
        report);
  }

  /** The state counts are those of the page on the replication protocol. */
  @ParameterizedTest
  @CsvSource({
    "register.pml, BALLOTS=3, 423884",
    "voters.pml, SETS=3, 246903",
    "epochs.pml, BEFORE=1 AFTER=2, 31879",
    "epochs.pml, BEFORE=0 AFTER=1 AGAIN=2, 63206",
    "replication.pml, N=2 COMMITS=2 PROMOTIONS=2, 35646",
    "replication.pml, N=2 COMMITS=2 PROMOTIONS=2 HANGS, 142307",
    "replication.pml, N=3 COMMITS=1 PROMOTIONS=2, 463388"
  })
  void noReachableStateForksTheRecordOrLosesACommit(String model, String macros, int states)
      throws IOException, InterruptedException {
    assertComplete(search(model, macros, states > 100_000 ? "-O1" : "-O0"), states);
  }

  @ParameterizedTest
  @Tag(SkippedTests.ON_REQUEST)
  @EnabledIfSystemProperty(named = "model.large", matches = "true")
  @CsvSource({
    "register.pml, BALLOTS=4 WIPE, 11859372",
    "voters.pml, SETS=4, 629659",
    "epochs.pml, BEFORE=1 AFTER=3, 879713",
    "epochs.pml, BEFORE=0 AFTER=2 AGAIN=2, 1813234",
    "replication.pml, N=2 COMMITS=4 PROMOTIONS=4, 3595432",
    "replication.pml, N=3 COMMITS=2 PROMOTIONS=2, 2672096"
  })
  void largerBoundsForkNoRecordAndLoseNoCommit(String model, String macros, int states)
      throws IOException, InterruptedException {
    assertComplete(search(model, macros, "-O2", LARGE_HASH_TABLE), states);
  }

  @Test
  @Tag(SkippedTests.ON_REQUEST)
  @EnabledIfSystemProperty(named = "model.large", matches = "true")
  void storageOfThreeNodesIsNeverActiveTwice() throws IOException, InterruptedException {
    assertComplete(search("storage.pml", "N=3", "-O2", LARGE_HASH_TABLE), 8_065_100);
  }

  /** Each configuration here has only behaviours of one that passes above with all its rules. */
  @ParameterizedTest
  @CsvSource({
    "register.pml, BALLOTS=2, C1_PROMISE, forked",
    "register.pml, BALLOTS=2, C2_DURABLE, forked",
    "register.pml, BALLOTS=2, C3_HIGHEST, forked",
    "register.pml, BALLOTS=2 WIPE, C4_IDENTIFIER, forked",
    "voters.pml, SETS=2, C5_ROUND_1, forked",
    "register.pml, BALLOTS=2, C5_ROUND_2, forked",
    "voters.pml, SETS=3, C6_ONE_CHANGE, forked",
    "voters.pml, SETS=2, C7_CHOSEN, forked",
    "epochs.pml, BEFORE=0 AFTER=1 AGAIN=1, C8_LATER_EPOCH, overwritten",
    "epochs.pml, BEFORE=1 AFTER=1, C9_WAIT, overwritten",
    "replication.pml, N=2 COMMITS=0 PROMOTIONS=2, R1_NAMED_PRIMARY, duplicate",
    "replication.pml, N=2 COMMITS=2 PROMOTIONS=2, R2_KEEP_REPLICA, lost",
    "replication.pml, N=2 COMMITS=2 PROMOTIONS=2, R3_REFUSE, lost",
    "replication.pml, N=2 COMMITS=2 PROMOTIONS=2, R4_RECORD_FIRST, lost",
    "replication.pml, N=2 COMMITS=2 PROMOTIONS=2, R4_STILL_PRIMARY, lost",
    "replication.pml, N=2 COMMITS=2 PROMOTIONS=2, R5_CATCH_UP, lost",
    "replication.pml, N=2 COMMITS=2 PROMOTIONS=2, R5_VERSION, lost",
    "replication.pml, N=2 COMMITS=2 PROMOTIONS=2, R7_READ, lost",
    "replication.pml, N=2 COMMITS=2 PROMOTIONS=2, R7_STOP_FIRST, lost",
    "replication.pml, N=2 COMMITS=2 PROMOTIONS=2, R8_VERSION, lost",
    "replication.pml, N=2 COMMITS=2 PROMOTIONS=2, R8_NOT_PROMOTED, lost",
    "replication.pml, N=2 COMMITS=2 PROMOTIONS=2 HANGS, R9_SURVIVORS, lost"
  })
  void removingAReplicationRuleViolatesItsProperty(
      String model, String macros, String rule, String violation)
      throws IOException, InterruptedException {
    String report = search(model, macros + " WITHOUT=" + rule, "-O0");

    assertTrue(report.contains("assertion violated  !(" + violation + ")"), report);
  }

  private static void assertComplete(String report, int states) {
    assertTrue(report.contains("errors: 0"), report);
    assertFalse(report.contains("Search not completed"), report);
    Matcher stored = STATES.matcher(report);
    assertTrue(stored.find(), report);
    assertEquals(states, Integer.parseInt(stored.group(1)), report);
  }

  private String search(String model, String macros, String optimisation)
      throws IOException, InterruptedException {
    return search(model, macros, optimisation, HASH_TABLE);
  }

  /** Runs an exhaustive breadth-first search, which has no depth limit; returns its report. */
  private String search(String model, String macros, String optimisation, String hashTable)
      throws IOException, InterruptedException {
    Files.copy(MODELS.resolve(model), directory.resolve(model));
    List<String> spin = new ArrayList<>(List.of("spin"));
    Pattern.compile(" ").splitAsStream(macros).forEach(macro -> spin.add("-D" + macro));
    spin.addAll(List.of("-a", model));
    run(spin);
    run(
        List.of(
            "gcc",
            optimisation,
            "-w",
            "-DSAFETY",
            "-DBFS",
            "-DNOREDUCE",
            "-DNOCOMP",
            "-o",
            "pan",
            "pan.c"));
    return run(List.of(directory.resolve("pan").toString(), "-n", hashTable));
  }

  private String run(List<String> command) throws IOException, InterruptedException {
    Path output = directory.resolve("output");
    Process process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertTrue(process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES), command + " hangs");
    } finally {
      process.destroyForcibly();
    }
    String printed = Files.readString(output);
    assertEquals(0, process.exitValue(), command + ": " + printed);
    return printed;
  }

  private static boolean isInstalled(String program) {
    return Pattern.compile(":")
        .splitAsStream(System.getenv().getOrDefault("PATH", ""))
        .anyMatch(entry -> Files.isExecutable(Path.of(entry, program)));
  }
}
