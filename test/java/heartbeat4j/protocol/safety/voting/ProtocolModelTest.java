package heartbeat4j.protocol.safety.voting;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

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
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks the Promela models in test/model with Spin. No reachable state may have two owners, and
 * removing any one rule must produce such a state, which shows that the model can detect it.
 */
@Tag("slow")
class ProtocolModelTest {
  private static final Path MODELS = Path.of("test/model");
  private static final Pattern STATES = Pattern.compile("(\\d+) states, stored");

  /** Ends a program that hangs; the largest search needs seconds. */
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
    "haresources.pml, WITHOUT=0, 665666"
  })
  void noReachableStateHasTwoOwners(String model, String macros, int states)
      throws IOException, InterruptedException {
    String report = search(model, macros, states > 500_000 ? "-O1" : "-O0");

    assertTrue(report.contains("errors: 0"), report);
    assertFalse(report.contains("Search not completed"), report);
    Matcher stored = STATES.matcher(report);
    assertTrue(stored.find(), report);
    assertEquals(states, Integer.parseInt(stored.group(1)), report);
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
    "haresources.pml, '', H6_MISSED_RELOAD"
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

  /** Runs an exhaustive breadth-first search, which has no depth limit; returns its report. */
  private String search(String model, String macros, String optimisation)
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
    return run(List.of(directory.resolve("pan").toString(), "-n", "-w21"));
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
