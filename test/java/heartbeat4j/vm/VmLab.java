package heartbeat4j.vm;

import heartbeat4j.Parallel;
import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.ManualPage;
import heartbeat4j.live.lab.ManualPage.Step;
import heartbeat4j.live.lab.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The virtual machines of {@code test/lab/vm.sh}, and the network between them. */
final class VmLab {
  static final String ALICE = "alice";
  static final String BOB = "bob";

  /** The client or witness with a kernel of its own; it is off unless a test powers it on. */
  static final String DAVE = "dave";

  static final List<String> HOSTS = List.of(ALICE, BOB);
  static final List<String> GUESTS = List.of(ALICE, BOB, DAVE);
  static final Path DIRECTORY = Path.of(System.getenv().getOrDefault("VM_DIR", "target/vm"));

  private static final String SCRIPT = "test/lab/vm.sh";

  /** For one command or state, under software emulation on a busy machine; then the test fails. */
  private static final Duration WAIT_MAX = Duration.ofMinutes(8);

  private VmLab() {}

  static void up() {
    control("up");
    HOSTS.forEach(VmLab::awaitBoot);
  }

  static void upWithClient() {
    control("up");
    control("on", DAVE);
    GUESTS.forEach(VmLab::awaitBoot);
  }

  /** Saves the journals, and removes the lab unless {@code -Dvm.keep} is set. */
  static void down() throws IOException {
    try {
      saveJournals();
    } finally {
      if (!Boolean.getBoolean("vm.keep")) {
        control("down");
      }
    }
  }

  static boolean isPoweredOn(String host) {
    return execute(command("chassis", host, "get", "power")).mustSucceed().line().equals("power:1");
  }

  static List<String> poweredGuests() {
    return GUESTS.stream().filter(VmLab::isPoweredOn).toList();
  }

  static void awaitBoot(String host) {
    await(host + " has booted", () -> succeeds(host, "systemctl is-system-running --wait"));
  }

  static void control(String... arguments) {
    log(String.join(" ", arguments));
    execute(command(arguments)).mustSucceed();
  }

  /** Runs a shell script that must succeed, and returns its output. */
  static String run(String host, String script) {
    return attempt(host, script).mustSucceed().line();
  }

  static boolean succeeds(String host, String script) {
    return attempt(host, script).exit() == 0;
  }

  /** The host "client" is this machine, seen from the guests' network. */
  static Shell.Output attempt(String host, String script) {
    return execute(
        host.equals("client")
            ? command("client", "sh", "-ec", script)
            : command("run", host, "set -e\n" + script));
  }

  static void onBoth(String script) {
    onEach(HOSTS, script);
  }

  static void onEach(List<String> hosts, String script) {
    try (ExecutorService threads = Executors.newFixedThreadPool(hosts.size())) {
      Parallel.map(threads, hosts.stream(), host -> run(host, script));
    }
  }

  /** Cuts the power of these hosts at the same time. */
  static void powerOff(List<String> hosts) {
    log("off " + String.join(" ", hosts));
    try (ExecutorService threads = Executors.newFixedThreadPool(hosts.size())) {
      Parallel.map(threads, hosts.stream(), host -> execute(command("off", host)).mustSucceed());
    }
  }

  static void copyToBoth(Path file) {
    copyTo(HOSTS, file);
  }

  static void copyTo(List<String> hosts, Path file) {
    hosts.forEach(host -> control("put", host, file.toString()));
  }

  static List<String> command(String... arguments) {
    return Stream.concat(Stream.of(SCRIPT), Stream.of(arguments)).toList();
  }

  private static Shell.Output execute(List<String> command) {
    return Shell.run(Map.of(), command, WAIT_MAX);
  }

  static void follow(ManualPage page) {
    log(page.name());
    for (Step step : page.steps()) {
      if (step.machine().equals("both")) {
        onBoth(step.command());
      } else if (step.answer().isEmpty()) {
        run(step.machine(), step.command());
      } else {
        await(
            step.command() + " prints " + step.answer(),
            () -> step.matchesOutput(attempt(step.machine(), step.command()).text()));
      }
    }
  }

  static String peerOf(String host) {
    return host.equals(ALICE) ? BOB : ALICE;
  }

  static String bootId(String host) {
    return run(host, "cat /proc/sys/kernel/random/boot_id");
  }

  /** The hosts that a BMC has powered off, oldest first. */
  static List<String> fencedHosts() {
    try {
      return Files.readAllLines(DIRECTORY.resolve("fenced"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static void await(String fact, BooleanSupplier holds) {
    Await.until(fact, WAIT_MAX, VmLab::diagnostics, holds);
    log(fact);
  }

  /** Saves the journals of all boots, which are lost with the disks when the lab is removed. */
  static void saveJournals() throws IOException {
    for (String host : poweredGuests()) {
      Files.writeString(DIRECTORY.resolve(host + ".journal"), attempt(host, "journalctl").text());
    }
  }

  private static String diagnostics() {
    return poweredGuests().stream()
        .map(host -> "--- " + host + "\n" + diagnostics(host))
        .collect(Collectors.joining("\n"));
  }

  /** A guest that has failed to boot shows the cause only on its console. */
  private static String diagnostics(String host) {
    Shell.Output journal =
        attempt(
            host,
            "systemctl --failed; journalctl -n 120 -t heartbeat -t dopd -t kernel -t systemd");
    if (journal.exit() == 0) {
      return journal.text();
    }
    String console = DIRECTORY.resolve(host + ".console").toString();
    return journal.text() + execute(List.of("tail", "-n", "60", console)).text();
  }

  static void log(String progress) {
    System.out.printf("%tT %s%n", LocalTime.now(ZoneOffset.UTC), progress);
  }
}
