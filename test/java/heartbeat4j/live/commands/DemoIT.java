package heartbeat4j.live.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Program;
import heartbeat4j.live.lab.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The demonstration, as the command shows it. */
@LabTest
@Tag("smoke")
@Execution(ExecutionMode.SAME_THREAD)
class DemoIT {
  @BeforeEach
  void requireCommand() {
    boolean built = Files.isExecutable(Program.HOME.resolve("bin/ha"));
    assumeTrue(built, "no bin/ha in this build");
  }

  private static Shell.Output demo(String... before) {
    return demo(Program.HOME, before);
  }

  private static Shell.Output demo(Path home, String... before) {
    List<String> command = new ArrayList<>(List.of(before));
    command.add(home.toAbsolutePath().resolve("bin/ha").toString());
    command.addAll(List.of("demo", "--fast"));
    if (Program.underTest() == Program.HEARTBEAT3) {
      command.addAll(List.of("--program", "c"));
    }
    return Shell.run(Map.of(), command);
  }

  /** A minimal Debian installation has neither tool. */
  @Test
  void demoShowsFailoverAndFailbackWithoutPingOrSysctlAndLeavesNothing() throws IOException {
    String hide =
        "for tool in ping arping sysctl; do"
            + "  for at in $(type -ap $tool | xargs -r readlink -f | sort -u); do"
            + "    mount --bind /dev/null $at || exit 9; done; done;"
            + "! ping -c1 127.0.0.1 && exec \"$@\"";
    long before = countDemoDirectories();

    String text = demo("unshare", "-m", "bash", "-c", hide, "bash").mustSucceed().text();

    assertTrue(text.contains("POWER CUT"), text);
    assertTrue(text.contains("ping: answered by bob"), text);
    String end = text.substring(text.indexOf("3. alice returns"));
    assertTrue(end.contains("ping: answered by alice"), text);
    if (Program.underTest() != Program.HEARTBEAT3) {
      assertTrue(text.contains("bob: declares alice dead"), text);
      assertTrue(text.contains("bob: takes over the group"), text);
      assertWaitingClientRecovers(text);
      assertTrue(end.contains("alice: becomes the owner of the group"), text);
    }
    String manual = end.lines().toList().getLast().replaceAll(".* in ", "");
    assertTrue(Files.readString(Path.of(manual)).contains("\n## Set up a cluster\n"), manual);
    assertEquals(before, countDemoDirectories());
  }

  private static void assertWaitingClientRecovers(String text) {
    String recovery = "TCP client: gets a reset.*TCP client: answered by ";
    String steps =
        "(?s).*POWER CUT.*" + recovery + "bob.*3\\. alice returns.*" + recovery + "alice.*";
    assertTrue(text.matches(steps), text);
  }

  private static long countDemoDirectories() throws IOException {
    try (Stream<Path> files = Files.list(Path.of(System.getProperty("java.io.tmpdir")))) {
      return files
          .filter(f -> f.getFileName().toString().startsWith("heartbeat-demo-"))
          .filter(f -> Files.isReadable(f.resolve("demo/names")))
          .count();
    }
  }

  /** It either works without root or explains what prevents that. */
  @Test
  void ordinaryUserSeesTheDemoOrTheReasonWhyNot(@TempDir Path directory) {
    String[] nobody = {"setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"};

    Shell.Output output = demo(Program.publicCopy(directory), nobody);

    if (output.exit() == 4) {
      assertTrue(output.text().contains("sudo ha demo"), output.text());
    } else {
      assertTrue(output.mustSucceed().text().contains("3. alice returns"));
      if (Program.underTest() != Program.HEARTBEAT3) {
        assertWaitingClientRecovers(output.text());
      }
    }
  }
}
