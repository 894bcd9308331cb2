package heartbeat4j.live.faults;

import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A shortage on a lab host, held by a process of test/lab/shortages.sh. It ends when it is closed
 * or this JVM dies.
 */
final class Shortage implements AutoCloseable {
  private static final List<String> LOGS = List.of("ha-log", "ha-debug", "console");

  /** EMFILE, in the words of the C library. */
  private static final Pattern NO_DESCRIPTOR = Pattern.compile("Too many open files");

  /** A program without a stack dies of SIGSEGV; the JVM exits when it cannot allocate. */
  private static final Pattern NO_MEMORY = Pattern.compile("code 139|insufficient memory");

  private final LabHost host;
  private final DiskFault.Kind kind;
  private final long loggedBefore;
  private final Process holder;
  private final BufferedReader answers;
  private final PrintStream requests;

  /** Returns when the shortage has begun; fails if no daemon runs on the host. */
  Shortage(Lab lab, LabHost host, DiskFault.Kind kind) {
    this.host = host;
    this.kind = kind;
    loggedBefore = loggedRefusals();
    ProcessBuilder builder = lab.background(List.of("short", host.name(), resource(kind)));
    // In a session of its own, it outlives a signal to the test's whole process group.
    builder.command().addFirst("setsid");
    try {
      holder = builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    answers = holder.inputReader(StandardCharsets.UTF_8);
    requests = new PrintStream(holder.getOutputStream(), true, StandardCharsets.UTF_8);
    String answer = answer();
    if (!answer.equals("begun")) {
      requests.close();
      throw new AssertionError(answer + answers.lines().collect(Collectors.joining("\n")));
    }
  }

  private static String resource(DiskFault.Kind kind) {
    return switch (kind) {
      case TASK_SHORTAGE -> "tasks";
      case DESCRIPTOR_SHORTAGE -> "descriptors";
      case MEMORY_SHORTAGE -> "memory";
      case FROZEN_DISK -> "disk";
      default -> throw new IllegalArgumentException(kind + " is no shortage");
    };
  }

  /** Whether the kernel has refused a request of the daemon or a script, or is blocking one. */
  boolean hasRefused() {
    return switch (kind) {
      // The kernel does not count these.
      case DESCRIPTOR_SHORTAGE, MEMORY_SHORTAGE -> loggedRefusals() > loggedBefore;
      default -> Long.parseLong(ask("refusals")) > 0;
    };
  }

  private long loggedRefusals() {
    Pattern error = kind == DiskFault.Kind.MEMORY_SHORTAGE ? NO_MEMORY : NO_DESCRIPTOR;
    return LOGS.stream().mapToLong(log -> error.matcher(host.log(log)).results().count()).sum();
  }

  /** Grants a little more than is in use, so that an operation fails halfway. */
  void ease(int spare) {
    ask("ease " + spare);
  }

  private String ask(String request) {
    requests.println(request);
    return answer();
  }

  private String answer() {
    try {
      return Objects.requireNonNullElse(answers.readLine(), "hosts.sh short has ended");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    requests.close();
    holder.onExit().join();
  }
}
