package heartbeat4j.live.bench;

import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** A main class of the benchmarks that runs in a JVM on a lab host until its input closes. */
final class LabProcess {
  /** The first line of the program's output. */
  static final String READY = "ready";

  private final Process process;
  private final BufferedReader output;

  /** The program's view of its input; the selector wakes up when that closes. */
  static final class Input {
    private volatile boolean open = true;

    Input(Selector selector) {
      Thread.ofPlatform()
          .daemon()
          .start(() -> {
            try {
              System.in.transferTo(OutputStream.nullOutputStream());
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            } finally {
              open = false;
              selector.wakeup();
            }
          });
    }

    boolean isOpen() {
      return open;
    }
  }

  LabProcess(Lab lab, LabHost host, Class<?> main, Object... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("run", host.name()));
    command.add(System.getProperty("java.home") + "/bin/java");
    // The optimizing compiler would compete with the cluster, and a collection would pause clients.
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmn256m"));
    command.addAll(List.of("-XX:-UsePerfData", "-cp", System.getProperty("java.class.path")));
    command.add(main.getName());
    for (Object argument : arguments) {
      command.add(argument.toString());
    }
    process = lab.background(command).start();
    output = process.inputReader();
  }

  void awaitReady() throws IOException {
    String line = output.readLine();
    if (!READY.equals(line)) {
      process.getOutputStream().close();
      throw new AssertionError(line + "\n" + output.lines().collect(Collectors.joining("\n")));
    }
  }

  /** Whether the program has printed more, or has ended. */
  boolean hasReported() throws IOException {
    return output.ready() || !process.isAlive();
  }

  /** Tells the program to end. */
  void closeInput() throws IOException {
    process.getOutputStream().close();
  }

  /** Ends the program, and returns the rest of its output. */
  List<String> finish() throws IOException {
    closeInput();
    try (output) {
      return output.lines().toList();
    }
  }
}
