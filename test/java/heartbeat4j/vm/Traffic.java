package heartbeat4j.vm;

import heartbeat4j.live.lab.Shell;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The clients of {@code test/lab/traffic.py}, run behind the lab's router. */
final class Traffic {
  static final String SCRIPT = "test/lab/traffic.py";

  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private Traffic() {}

  /** Runs one client and returns its output. */
  static String run(String arguments) {
    return Shell.run(Map.of(), command(arguments), TIMEOUT).mustSucceed().line();
  }

  private static List<String> command(String arguments) {
    return VmLab.command(("in cl python3 " + SCRIPT + " " + arguments).split(" "));
  }

  /** How many new connections each server answered; failures appear under the error's name. */
  static Map<String, Long> countByServer(String address, int port, int count) {
    return tally(List.of(run("ask %s %d %d".formatted(address, port, count)).split(" ")));
  }

  static Map<String, Long> tally(List<String> names) {
    return names.stream()
        .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
  }

  /**
   * The server of each of 20 clients.
   *
   * @param reordered even addresses connect first, so that round robin gives another result
   */
  static Map<String, String> serversByClient(String address, int port, boolean reordered) {
    String sources =
        IntStream.range(0, 20)
            .map(i -> reordered ? i * 2 % 20 + i / 10 : i)
            .mapToObj(i -> "192.0.2." + (10 + i))
            .collect(Collectors.joining(" "));
    Map<String, String> assignments = new TreeMap<>();
    Arrays.stream(run("seats %s %d %s".formatted(address, port, sources)).split(" "))
        .map(assignment -> assignment.split("=", 2))
        .forEach(assignment -> assignments.put(assignment[0], assignment[1]));
    return assignments;
  }

  static Held hold(String protocol, String address, int port, int count) throws IOException {
    List<String> command = command("hold %s %s %d %d".formatted(protocol, address, port, count));
    return new Held(new ProcessBuilder(command).redirectErrorStream(true).start());
  }

  /** One TCP connection from a guest that has a copy of the script. */
  static Held holdFrom(String guest, String address, int port) throws IOException {
    String client = "python3 traffic.py hold tcp %s %d 1".formatted(address, port);
    List<String> command = VmLab.command("run", guest, client);
    return new Held(new ProcessBuilder(command).redirectErrorStream(true).start());
  }

  /** Open TCP connections or UDP flows, without keepalive. */
  static final class Held implements AutoCloseable {
    private final Process process;
    private final Writer requests;
    private final BufferedReader answers;

    private Held(Process process) {
      this.process = process;
      this.requests = process.outputWriter();
      this.answers = process.inputReader();
    }

    /** The server that answers on each, or the name of the error. */
    List<String> servers() {
      try {
        requests.write("\n");
        requests.flush();
        return List.of(String.valueOf(answers.readLine()).split(" "));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void close() {
      process.destroy();
    }
  }
}
