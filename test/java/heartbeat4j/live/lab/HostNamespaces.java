package heartbeat4j.live.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Accesses the files and namespaces of a running lab host without hosts.sh. Waiting tests poll
 * continuously, and the script costs four times as much as the command that it runs.
 *
 * @param disk the host's directory
 */
public record HostNamespaces(Path disk) {
  /** The pid of the host's init process, as seen from outside; empty while the host is off. */
  public Optional<Long> process() {
    try {
      // The pid and the start time of the process, because pids are reused.
      String[] noted = Files.readString(disk.resolve("init")).strip().split(" ");
      String stat = Files.readString(Path.of("/proc", noted[0], "stat"));
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
      // A zombie counts as terminated.
      boolean lives = !fields[0].equals("Z") && fields[19].equals(noted[1]);
      return lives ? Optional.of(Long.valueOf(noted[0])) : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** The path that leads to a file of the host from outside; empty while the host is off. */
  public Optional<Path> file(String path) {
    return process().map(pid -> Path.of("/proc", pid.toString(), "root", path));
  }

  /** Empty if the host is off or has no such file. */
  Optional<String> read(String path) {
    Optional<Path> file = file(path);
    try {
      return file.isEmpty() ? Optional.empty() : Optional.of(Files.readString(file.get()));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Whether the host is on and has such a file. */
  public boolean has(String path) {
    return file(path).filter(Files::exists).isPresent();
  }

  /** The daemon's process id inside the host, as "hosts.sh daemon" prints it. */
  public Optional<String> daemon() {
    return Stream.of("/run/heartbeat.pid", "/run/lab-daemon.pid")
        .flatMap(file -> read(file).stream())
        .flatMap(text -> text.lines().limit(1))
        .map(String::strip)
        .filter(pid -> !pid.isEmpty() && has("/proc/" + pid + "/exe"))
        .findFirst();
  }

  /** A file below the host's /etc, which may be an overlay that only the running host has. */
  Path etc(String path) {
    return file(disk.toAbsolutePath() + "/etc/" + path)
        .orElseThrow(() -> new AssertionError(disk + " is off"));
  }

  /** Runs a command there, as "hosts.sh run" does; empty while the host is off. */
  Optional<Shell.Output> run(Map<String, String> environment, String... command) {
    return enter(List.of("-m", "-u", "-i", "-n", "-p"), environment, command);
  }

  /** As {@link #run}, in the network namespace only, which saves a process. */
  Optional<Shell.Output> runInNetwork(Map<String, String> environment, String... command) {
    return enter(List.of("-n"), environment, command);
  }

  private Optional<Shell.Output> enter(
      List<String> namespaces, Map<String, String> environment, String... command) {
    Optional<Long> process = process();
    if (process.isEmpty()) {
      return Optional.empty();
    }
    List<String> line = new ArrayList<>(List.of("nsenter", "-t", process.get().toString()));
    line.addAll(namespaces);
    line.add("--");
    line.addAll(List.of(command));
    return Optional.of(Shell.runWithOnly(environment, line));
  }
}
