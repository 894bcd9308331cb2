package heartbeat4j.live.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** One daemon with private directories on the loopback interface, for single-host tests. */
public final class Sandbox implements AutoCloseable {
  public final Path directory;
  private final int port;
  private final Map<String, String> environment = new TreeMap<>();

  public Sandbox() {
    this(freePort());
  }

  public Sandbox(int port) {
    this.port = port;
    try {
      // World-readable, because some tests run commands as an unprivileged user.
      directory = Files.createTempDirectory("hb-sandbox");
      Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    environment.put("HA_DIR", directory("etc").toString());
    environment.put("HA_RUN_DIR", directory("run").toString());
    environment.put("HA_LIB_DIR", directory("lib").toString());
    // Whatever goes wrong in a test, it must not reboot the machine on which it runs.
    write("no-reboot", "rwxr-xr-x", "#!/bin/sh\nexit 1\n");
    environment.put("HA_REBOOT", directory.resolve("no-reboot").toString());
    write("etc/ha.cf", "rw-r--r--", haCf());
    write("etc/authkeys", "rw-------", "auth 1\n1 sha1 not-a-secret-at-all-0123456789\n");
    write("etc/haresources", "rw-r--r--", host() + " Web\n");
    write(
        "etc/resource.d/Web",
        "rwxr-xr-x",
        "#!/bin/sh\ncase $1 in status) echo stopped; exit 3 ;; esac\n");
  }

  public static String host() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A process that another test is just starting may hold the closed socket for a moment. */
  private static int freePort() {
    try (DatagramSocket free = new DatagramSocket(0)) {
      return free.getLocalPort();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** An ha.cf whose peer never starts. */
  public String haCf() {
    return """
    logfile %s/ha-log
    keepalive 200ms
    warntime 1
    deadtime 2
    initdead 4
    auto_failback on
    udpport %d
    ucast lo 127.0.0.1
    node %s other
    """
        .formatted(directory, port, host());
  }

  public void set(String variable, Path directory) {
    environment.put(variable, directory.toString());
  }

  public Path directory(String name) {
    try {
      return Files.createDirectories(directory.resolve(name));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public void write(String name, String permissions, String text) {
    Path file = directory.resolve(name);
    try {
      Files.createDirectories(file.getParent());
      Files.writeString(file, text);
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public String read(String name) {
    try {
      return Files.readString(directory.resolve(name), StandardCharsets.ISO_8859_1);
    } catch (NoSuchFileException _) {
      return "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The files in the run and state directories, except the directories for script output. */
  public List<String> leftoverFiles() {
    List<String> all = new ArrayList<>();
    for (String name : List.of("run", "lib")) {
      try (Stream<Path> files = Files.list(directory(name))) {
        files.map(file -> name + "/" + file.getFileName()).sorted().forEach(all::add);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    all.removeAll(
        List.of(
            "run/checks",
            "run/fence",
            "run/fence-agent",
            "run/monitors",
            "run/notify",
            "run/respawn",
            "run/scripts",
            "run/stonith"));
    return all;
  }

  /** Runs any program with this daemon's folders in its environment. */
  public Shell.Output run(String... command) {
    return Shell.run(environment, List.of(command));
  }

  public Shell.Output heartbeat(String... switches) {
    return command("heartbeat", switches);
  }

  public Shell.Output command(String name, String... arguments) {
    List<String> words = new ArrayList<>(List.of(Program.HEARTBEAT4J.command(name)));
    words.addAll(List.of(arguments));
    return Shell.run(environment, words);
  }

  /** Starts in the background; on return the daemon is up. */
  public Shell.Output start() {
    return heartbeat().mustSucceed();
  }

  public String pid() {
    return read("run/heartbeat.pid").strip();
  }

  public void signal(String name) {
    run("kill", "-" + name, pid()).mustSucceed();
  }

  public void awaitLog(String text) {
    Await.until("the log says: " + text, () -> read("ha-log"), () -> hasLogged(text));
  }

  /** Waits until client programs such as cl_status can sign on. */
  public void awaitJoined() {
    Path socket = directory.resolve("run/register");
    Await.until("clients may sign on", () -> read("ha-log"), () -> Files.exists(socket));
  }

  public boolean hasLogged(String text) {
    return read("ha-log").contains(text);
  }

  /** Mounts a tmpfs on that directory. */
  public Path mount(String name, String options) {
    Path at = directory(name);
    run("mount", "-t", "tmpfs", "-o", options, "tmpfs", at.toString()).mustSucceed();
    return at;
  }

  @Override
  public void close() {
    if (!pid().isEmpty()) {
      heartbeat("-k");
    }
    for (String line : run("findmnt", "-rno", "TARGET").text().lines().toList()) {
      if (line.startsWith(directory + "/")) {
        run("umount", line).mustSucceed();
      }
    }
    // Not Files.walk, which fails if a process that is still exiting removes its files.
    run("rm", "-rf", "--one-file-system", directory.toString());
  }
}
