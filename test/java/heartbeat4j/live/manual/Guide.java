package heartbeat4j.live.manual;

import heartbeat4j.Parallel;
import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.Heartbeat3Log;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.ManualPage;
import heartbeat4j.live.lab.ManualPage.Step;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.live.replication.DatabaseLab;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;

/**
 * Follows a {@link ManualPage} on lab hosts as a reader would, repeating a command until it prints
 * the output that the page shows.
 */
final class Guide {

  private static final String PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

  private static final Pattern MOVE_COMMAND = Pattern.compile("hb_(standby|takeover)");

  private final Lab lab;
  private final List<Step> steps;
  private Optional<Step> lastMove = Optional.empty();
  private long corruptedCount;

  private Guide(Lab lab, List<Step> steps) {
    this.lab = lab;
    this.steps = List.copyOf(steps);
  }

  static Guide of(Path page, Lab lab) throws IOException {
    return of(ManualPage.read(page), lab);
  }

  static Guide of(ManualPage page, Lab lab) {
    return new Guide(lab, page.steps());
  }

  /** A failure also shows the logs of the database servers. */
  static void follow(ManualPage page, DatabaseLab hosts) {
    try {
      of(page, hosts.lab).follow();
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + "\n" + hosts.diagnostics(), e);
    }
  }

  void follow() {
    installSsh();
    steps.forEach(this::follow);
  }

  private void follow(Step step) {
    switch (step.machine()) {
      case "all" -> runInParallel(step, lab.hosts());
      case "both" -> runInParallel(step, lab.hosts().subList(0, 2));
      default -> followOnOneMachine(step);
    }
  }

  private void runInParallel(Step step, List<LabHost> hosts) {
    try (ExecutorService threads = Executors.newFixedThreadPool(hosts.size())) {
      Parallel.map(threads, hosts.stream(), host -> run(host, step).mustSucceed());
    }
  }

  private void followOnOneMachine(Step step) {
    if (step.answer().isEmpty()) {
      if (MOVE_COMMAND.matcher(step.command()).find()) {
        lastMove = Optional.of(step);
        corruptedCount = corruptedMessages();
      }
      run(step).mustSucceed();
      return;
    }
    List<String> last = new ArrayList<>();
    Await.until(
        step.machine() + "# " + step.command() + " answers " + step.answer(),
        () -> "last answer: " + last + "\n" + lab.diagnostics(),
        () -> {
          lastMove.ifPresent(this::repeatIfMessageCorrupted);
          last.clear();
          last.add(run(step).text());
          return step.matchesOutput(last.getFirst());
        });
  }

  /**
   * A C node may read a corrupted message from its FIFO and so lose an operator command given on
   * either node. The command is then repeated.
   */
  private void repeatIfMessageCorrupted(Step given) {
    long now = corruptedMessages();
    if (now > corruptedCount) {
      corruptedCount = now;
      run(given).mustSucceed();
    }
  }

  private long corruptedMessages() {
    return lab.hosts().stream().mapToLong(Heartbeat3Log::corruptedMessages).sum();
  }

  private Shell.Output run(Step step) {
    if (step.machine().equals("build")) {
      String path = lab.directory() + ":" + System.getenv("PATH");
      return Shell.run(Map.of("PATH", path), List.of("sh", "-c", step.command()));
    }

    boolean client = step.machine().equals("client");
    return run(client ? lab.client() : lab.host(step.machine()), step);
  }

  private static Shell.Output run(LabHost host, Step step) {
    return host.run("env", "PATH=" + PATH, "sh", "-ec", "cd; " + step.command());
  }

  /** The build machine has no route to the hosts, so its ssh runs commands through hosts.sh. */
  private void installSsh() {
    Path ssh = lab.directory().resolve("ssh");
    try {
      Files.writeString(ssh, lab.ssh());
      Files.setPosixFilePermissions(ssh, PosixFilePermissions.fromString("rwxr-xr-x"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
