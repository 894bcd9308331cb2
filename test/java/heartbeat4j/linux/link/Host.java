package heartbeat4j.linux.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import heartbeat4j.live.lab.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** A network namespace that stands for one machine, and the probes that run in it. */
final class Host implements AutoCloseable {
  private static final long TIMEOUT_SECONDS = 30;
  private static final Pattern OUTGOING = Pattern.compile("(?:sent|sendErrors|dropped)=(\\d+)");

  private final String namespace;
  private final List<Probe> probes = new ArrayList<>();

  Host(String name) {
    namespace = "h4j-link-" + ProcessHandle.current().pid() + "-" + name;
    runCommand("ip netns add " + namespace);
    runCommand("ip -n " + namespace + " link set lo up");
  }

  String namespace() {
    return namespace;
  }

  /** Runs ip in the namespace; the arguments are split at spaces. */
  String ip(String commandLine) {
    return runCommand("ip -n " + namespace + " " + commandLine);
  }

  /** Runs a command in the namespace; it is split at spaces. */
  String run(String commandLine) {
    return runCommand("ip netns exec " + namespace + " " + commandLine);
  }

  /**
   * Connects two hosts with a veth pair, assigns the addresses and waits until both ends are up.
   */
  static void connectWithVeth(
      Host one, String address, Host other, String otherAddress, String name) {
    one.ip("link add " + name + " type veth peer name " + name + " netns " + other.namespace);
    one.ip("addr add " + address + " brd + dev " + name);
    other.ip("addr add " + otherAddress + " brd + dev " + name);
    one.ip("link set " + name + " up");
    other.ip("link set " + name + " up");
    one.awaitUp(name);
    other.awaitUp(name);
  }

  /** The kernel may take a second to report an interface as up after it has carrier. */
  private void awaitUp(String name) {
    Await.until(
        name + " of " + namespace + " is up",
        Duration.ofSeconds(TIMEOUT_SECONDS),
        () -> ip("link show"),
        () -> ip("-br link show dev " + name).contains(" UP "));
  }

  Probe probe(String... media) {
    Probe probe = new Probe(media);
    probes.add(probe);
    return probe;
  }

  /** Starts a shell script with this host name, in its own mount and UTS namespaces. */
  void start(String hostName, String script) {
    List<String> command =
        List.of(
            "ip",
            "netns",
            "exec",
            namespace,
            "unshare",
            "--uts",
            "--mount",
            "--propagation",
            "private",
            "sh",
            "-ec",
            "hostname " + hostName + "\n" + script);
    try {
      new ProcessBuilder(command)
          .redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    probes.forEach(Probe::kill);
    // Kill the programs from start() and any processes that they have forked.
    for (String pid : runCommand("ip netns pids " + namespace).split("\\s+")) {
      if (!pid.isBlank()) {
        ProcessHandle.of(Long.parseLong(pid)).ifPresent(ProcessHandle::destroyForcibly);
      }
    }
    runCommand("ip netns del " + namespace);
  }

  static String runCommand(String commandLine) {
    try {
      Process process =
          new ProcessBuilder(commandLine.split(" ")).redirectErrorStream(true).start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertEquals(0, process.waitFor(), commandLine + ": " + output);
      return output;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** A running {@link LinkProbe}. */
  final class Probe {
    private final Process process;
    private final Writer input;
    private final BlockingQueue<String> output = new LinkedBlockingQueue<>();
    private final List<String> seenLines = new ArrayList<>();

    private Probe(String... media) {
      List<String> command = new ArrayList<>(List.of("ip", "netns", "exec", namespace));
      command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
      command.addAll(
          List.of(
              "-XX:TieredStopAtLevel=1",
              "-XX:+UseSerialGC",
              "-XX:-UsePerfData",
              "--enable-native-access=ALL-UNNAMED",
              "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
              "-cp",
              System.getProperty("java.class.path"),
              LinkProbe.class.getName()));
      command.addAll(List.of(media));
      try {
        process = new ProcessBuilder(command).redirectErrorStream(true).start();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      input = process.outputWriter(StandardCharsets.UTF_8);
      Thread.ofVirtual().start(this::readOutput);
    }

    private void readOutput() {
      try (BufferedReader lines =
          new BufferedReader(
              new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
        lines.lines().forEach(output::add);
      } catch (IOException | UncheckedIOException e) {
        output.add("output ended: " + e);
      }
    }

    /** Waits for the next line with this prefix, skipping other lines. */
    String await(String prefix) {
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
      try {
        while (System.nanoTime() < end) {
          String line = output.poll(100, TimeUnit.MILLISECONDS);
          if (line != null) {
            seenLines.add(line);
            if (line.startsWith(prefix)) {
              return line;
            }
          }
        }
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
      return fail("no line \"" + prefix + "...\" in " + seenLines);
    }

    /**
     * Waits until the link has sent or discarded this many packets, and returns its counters. Each
     * link sends on its own thread, and counts a packet only after it has left.
     */
    String awaitOutgoingPackets(String link, int packets) {
      Await.until(
          link + " has sent or discarded " + packets + " packets",
          Duration.ofSeconds(TIMEOUT_SECONDS),
          seenLines::toString,
          () -> outgoingPackets(counts(link)) >= packets);
      return counts(link);
    }

    private String counts(String link) {
      send("counts");
      return await("counts " + link);
    }

    private static int outgoingPackets(String counts) {
      return OUTGOING.matcher(counts).results().mapToInt(it -> Integer.parseInt(it.group(1))).sum();
    }

    /** Repeats the action until a line with this prefix appears. */
    String awaitAfter(Runnable action, String prefix) {
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
      try {
        while (System.nanoTime() < end) {
          action.run();
          String line = output.poll(100, TimeUnit.MILLISECONDS);
          while (line != null) {
            seenLines.add(line);
            if (line.startsWith(prefix)) {
              return line;
            }
            line = output.poll();
          }
        }
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
      return fail("no line \"" + prefix + "...\" in " + seenLines);
    }

    /** Everything printed up to the last awaited line. */
    List<String> outputLines() {
      return List.copyOf(seenLines);
    }

    void send(String line) {
      try {
        input.write(line + "\n");
        input.flush();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    void closeInput() {
      try {
        input.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    private void kill() {
      process.destroyForcibly();
      try {
        process.waitFor();
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }
  }
}
