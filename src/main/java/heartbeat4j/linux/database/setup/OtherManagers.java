package heartbeat4j.linux.database.setup;

import heartbeat4j.linux.HelperProcess;
import heartbeat4j.linux.database.cluster.ClusterProcesses;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the programs that could start, stop or promote a cluster's server. The evidence is a
 * session, or a process or enabled unit whose configuration names the data directory. The files,
 * roles and libraries that such a program has left behind do not count.
 */
record OtherManagers(PostgresqlCluster cluster) {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Its name begins that of its sessions. The step comes before the stop of its unit. */
  private record Manager(String name, String program, String unit, String step) {}

  private static final List<Manager> MANAGERS =
      List.of(
          new Manager("Patroni", "patroni", "patroni", "run patronictl pause --wait"),
          new Manager("repmgr", "repmgrd", "repmgrd", "run repmgr service pause"),
          new Manager(
              "pg_auto_failover",
              "pg_autoctl",
              "pgautofailover",
              "plan an outage, stop its monitor"));

  /** Returns a clause with the evidence and the remedy for each manager. */
  List<String> find() throws IOException {
    List<List<String>> sessions =
        SetupSurvey.query(cluster, "SELECT DISTINCT application_name || ' ' FROM pg_stat_activity");
    List<String> found = new ArrayList<>();
    for (Manager manager : MANAGERS) {
      Optional<String> unit = findUnit(manager);
      boolean session =
          sessions.stream().anyMatch(it -> it.getFirst().startsWith(manager.name + " "));
      findProcess(manager)
          .map(it -> "its process " + it + " runs")
          .or(() -> unit.map(it -> it + " is enabled"))
          .or(() -> Optional.of("it has a session there").filter(_ -> session))
          .map(it ->
              ("%s still controls the server, as %s; %s, and then on each of its nodes, the"
                      + " primary first: systemctl disable --now %s")
                  .formatted(manager.name, it, manager.step, unit.orElse(manager.unit)))
          .ifPresent(found::add);
    }
    if (namesData(outputOf("cibadmin", "--query"))) {
      found.add(
          "Pacemaker still controls the server; set its property maintenance-mode, and then run on"
              + " each of its nodes: systemctl disable --now pacemaker");
    }
    return found;
  }

  private Optional<Long> findProcess(Manager manager) {
    Pattern program =
        Pattern.compile("([^\0]*python[^\0/]*\0(-\\w+\0)*)?([^\0]*/)?" + manager.program + "\0");
    return ProcessHandle.allProcesses()
        .map(ProcessHandle::pid)
        .filter(pid -> program.matcher(read(pid, "cmdline")).lookingAt())
        .filter(pid ->
            namesData(read(pid, "environ"))
                || controls(read(pid, "cmdline"), Path.of("/proc/" + pid + "/cwd")))
        .findFirst();
  }

  /** A package enables its unit, which does nothing until it has a configuration. */
  private Optional<String> findUnit(Manager manager) {
    String units =
        outputOf(
            "systemctl", "show", "-apId,UnitFileState,ExecStart,Environment", manager.unit + "*");
    return Stream.of(units.split("\n\n"))
        .filter(it -> it.contains("UnitFileState=enabled") && controls(it, Path.of("/")))
        .map(it -> it.replaceFirst("(?sm).*^Id=(\\S+).*", "$1"))
        .findFirst();
  }

  /** Any user can choose the arguments of a process, so root does not open them. */
  private boolean controls(String arguments, Path directory) {
    for (String word : arguments.split("[\0\\s=]+", -1)) {
      try {
        if (namesData(word)
            || namesData(cluster.read(directory.toRealPath().resolve(word)).orElse(""))) {
          return true;
        }
      } catch (IOException | InvalidPathException _) {
        // The word names no configuration file.
      }
    }
    return false;
  }

  private boolean namesData(String text) {
    Path real = cluster.dataDirectory();
    return Stream.of(real, cluster.config().value("data_directory").map(Path::of).orElse(real))
        .map(it -> Pattern.compile(Pattern.quote(it.toString()) + "/?(?![\\w./-])"))
        .anyMatch(it -> it.matcher(text).find());
  }

  private static String outputOf(String... command) {
    return HelperProcess.of(command).query(TIMEOUT).orElse("");
  }

  private static String read(long pid, String file) {
    try {
      return ClusterProcesses.Entry.read(pid, file);
    } catch (IOException _) {
      return "";
    }
  }
}
