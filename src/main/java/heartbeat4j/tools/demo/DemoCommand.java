package heartbeat4j.tools.demo;

import heartbeat4j.linux.HelperProcess;
import heartbeat4j.linux.threads.Threads;
import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code ha demo}: shows a failover and failback between two hosts in namespaces. */
@Command(
    name = "demo",
    mixinStandardHelpOptions = true,
    description = {
      "Demonstrate a failover on this machine.",
      "Runs two nodes in separate namespaces and cuts the power of one. It shows the failover and"
          + " the failback as a ping and a waiting TCP client see them. The host's network and"
          + " configuration are not changed."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:success",
      "1:a step failed; the nodes' logs are printed",
      "2:invalid arguments",
      "4:a prerequisite is missing"
    })
public final class DemoCommand implements Callable<Integer> {
  private static final int FAILED = 1;
  private static final int PREREQUISITE_MISSING = 4;

  /** Set when the command re-executes itself in a user namespace; holds the original user. */
  private static final String INSIDE_NAMESPACE_VARIABLE = "HEARTBEAT_DEMO_INSIDE";

  @Spec private CommandSpec spec;

  @Option(
      names = "--keep",
      description = "Leave the nodes running and show how to experiment with them.")
  private boolean keep;

  @Option(names = "--fast", description = "Use short timings: deadtime 400 ms.")
  private boolean fast;

  @Option(names = "--slow", description = "Use production timings: deadtime 10 s.")
  private boolean slow;

  @Option(names = "--program", hidden = true, defaultValue = "ours")
  private DemoProgram program;

  @Override
  public Integer call() {
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    if (fast && slow) {
      err.println("ha demo: --fast and --slow exclude each other");
      return spec.exitCodeOnInvalidInput();
    }
    Optional<String> missing = DemoPrerequisites.findMissing(program);
    if (missing.isPresent()) {
      err.println("ha demo: " + missing.get());
      return PREREQUISITE_MISSING;
    }
    try {
      return DemoPrerequisites.isRoot() ? runDemo(out, err) : reexecuteInUserNamespace(err);
    } catch (IOException e) {
      err.println("ha demo: " + e.getMessage());
      return FAILED;
    }
  }

  private int runDemo(PrintWriter out, PrintWriter err) throws IOException {
    String parent = System.getenv().getOrDefault("LAB_ROOT", System.getProperty("java.io.tmpdir"));
    Path root = Files.createTempDirectory(Path.of(parent), "heartbeat-demo-");
    DemoHosts hosts = new DemoHosts(program, root);
    // Also clean up after Ctrl-C.
    Thread cleaner = Threads.unstarted("demo cleaner", hosts::close);
    Runtime.getRuntime().addShutdownHook(cleaner);
    // Without a terminal, the console is null or not a terminal, depending on the JDK.
    boolean terminal = Optional.ofNullable(System.console()).map(Console::isTerminal).orElse(false);
    int exitCode = new DemoScenario(hosts, timing(), new DemoScreen(out, terminal)).run();
    if (keep && exitCode == 0) {
      Runtime.getRuntime().removeShutdownHook(cleaner);
      DemoInstructions.print(out, hosts, System.getenv(INSIDE_NAMESPACE_VARIABLE) != null);
    } else {
      hosts.close();
    }
    err.flush();
    return exitCode;
  }

  private DemoTiming timing() {
    if (fast) {
      return new DemoTiming("50ms", "400ms", "15");
    }
    return slow ? new DemoTiming("1", "10", "30") : new DemoTiming("200ms", "1", "15");
  }

  /** Re-executes the command as root of a user namespace, where it may create the hosts. */
  private static int reexecuteInUserNamespace(PrintWriter err) throws IOException {
    Optional<String> obstacle = DemoPrerequisites.namespaceObstacle();
    if (obstacle.isPresent()) {
      err.println("ha demo: " + obstacle.get());
      return PREREQUISITE_MISSING;
    }
    ProcessHandle.Info self = ProcessHandle.current().info();
    if (self.command().isEmpty() || self.arguments().isEmpty()) {
      err.println("ha demo: cannot read this process's own command line; run it as root");
      return PREREQUISITE_MISSING;
    }
    List<String> command = new ArrayList<>(List.of("unshare", "-Ur", self.command().get()));
    command.addAll(Arrays.asList(self.arguments().get()));
    String user = System.getProperty("user.name", "user");
    try {
      return HelperProcess.of(command)
          .withEnvironment(Map.of(INSIDE_NAMESPACE_VARIABLE, user))
          .runInteractively();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return FAILED;
    }
  }
}
