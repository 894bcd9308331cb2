package heartbeat4j.tools.report;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.secrets.Masker;
import heartbeat4j.daemon.config.HostName;
import heartbeat4j.daemon.control.IoErrorText;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.ScriptText;
import heartbeat4j.tools.common.ExitCode;
import heartbeat4j.tools.remote.HaCommands;
import heartbeat4j.tools.remote.NodeException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Collects this node's part of a report. A source that fails or hangs costs only its own file. */
public final class LocalReports implements NodeReports {
  /** After this time, a source is abandoned with a note. */
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private static final List<String> DEFAULT_LOGS = List.of("ha-log", "ha-debug");
  private static final List<String> SYSLOGS = List.of("syslog", "messages", "daemon.log");
  private static final List<String> HOST_COMMANDS =
      List.of(
          "date --iso-8601=seconds",
          "uname -a",
          "cat /etc/os-release",
          "uptime",
          "ip -s address",
          "ip -4 route",
          "ip -6 route",
          "systemctl show -p ActiveState,Result,NRestarts,UnitFileState heartbeat");

  private final HaCommands commands;
  private final Path configDirectory;
  private final Path root;
  private final Duration timeout;
  private final Map<String, Callable<Part>> parts = new LinkedHashMap<>();

  /** Set when a command has timed out on the daemon, so that further queries are skipped. */
  private final AtomicBoolean daemonHung = new AtomicBoolean();

  /** Produces an unmasked text, which is empty if there is nothing to report. */
  private interface Source {
    String read(Consumer<String> notes) throws IOException;
  }

  public LocalReports(HaCommands commands) {
    this(commands, RuntimePaths.of(System.getenv()).configuration(), Path.of("/"), TIMEOUT);
  }

  LocalReports(HaCommands commands, Path configDirectory, Path root, Duration timeout) {
    this.commands = commands;
    this.configDirectory = configDirectory;
    this.root = root;
    this.timeout = timeout;
  }

  @Override
  public List<String> members() {
    return callWithTimeout(() -> new ConfigInventory(configDirectory).members());
  }

  @Override
  public List<String> begin(long seconds) {
    parts.clear();
    parts.putAll(callWithTimeout(() -> planParts(seconds)));
    return List.copyOf(parts.keySet());
  }

  @Override
  public Part collect(String name) {
    try {
      return callWithTimeout(parts.get(name));
    } catch (NodeException e) {
      return new Part(Optional.empty(), List.of(name + " is missing: " + e.getMessage()));
    }
  }

  /** A dead network file system blocks a read forever, so the work has a thread of its own. */
  <T> T callWithTimeout(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    Threads.start("report", task);
    try {
      return task.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      // The message of any other exception may quote unmasked text.
      throw new NodeException(
          e.getCause() instanceof AccessDeniedException denied
              ? IoErrorText.of(denied) + "; run ha report as root"
              : "collecting failed with " + e.getCause().getClass().getSimpleName());
    } catch (TimeoutException _) {
      throw new NodeException("no result within %d s".formatted(timeout.toSeconds()));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new NodeException("interrupted");
    } finally {
      task.cancel(true);
    }
  }

  private Map<String, Callable<Part>> planParts(long seconds) throws AccessDeniedException {
    ConfigInventory inventory = new ConfigInventory(configDirectory);
    Masker masker = inventory.readAll(root.resolve("etc/default/heartbeat"));
    Map<String, Callable<Part>> planned = new LinkedHashMap<>();
    for (ConfigInventory.ConfigFile file : inventory.files()) {
      planned.put(
          inventory.archiveName(file),
          () -> {
            String text = masker.maskFile(file.format(), file.text());
            return new Part(Optional.of(Part.compress(text)), List.of());
          });
    }
    Map<String, Source> sources = new LinkedHashMap<>();
    sources.put("files.txt", notes -> listFiles(inventory, notes));
    addCommands(sources, "--since=" + seconds + "s");
    sources.put("host.txt", _ -> describeHost());
    addLogs(sources, inventory.logFiles(), Instant.now().minusSeconds(seconds));
    sources.forEach((name, source) -> planned.put(name, () -> readMasked(name, source, masker)));
    return planned;
  }

  private static Part readMasked(String name, Source source, Masker masker) {
    List<String> notes = new ArrayList<>();
    String text = "";
    try {
      text = masker.mask(source.read(notes::add));
    } catch (IOException e) {
      notes.add(name + " is missing: " + IoErrorText.of(e));
    }
    return new Part(
        Optional.of(text).filter(it -> !it.isEmpty()).map(Part::compress),
        notes.stream().map(masker::mask).toList());
  }

  /** Omits sizes and checksums, which would help to guess a password. */
  private static String listFiles(ConfigInventory inventory, Consumer<String> notes)
      throws IOException {
    inventory.notes().forEach(notes);
    StringBuilder text = new StringBuilder();
    for (ConfigInventory.ConfigFile file : inventory.files()) {
      var attributes = Files.readAttributes(file.path(), PosixFileAttributes.class);
      text.append(
          "%s %s %s %s\n"
              .formatted(
                  PosixFilePermissions.toString(attributes.permissions()),
                  attributes.owner().getName(),
                  attributes.lastModifiedTime(),
                  file.path()));
    }
    return text.toString();
  }

  private void addCommands(Map<String, Source> sources, String since) {
    sources.put("status.txt", this::readStatus);
    sources.put("status.json", _ -> queryDaemon("status", "--json"));
    sources.put("explain.txt", _ -> queryDaemon("explain"));
    sources.put("director.txt", _ -> queryDaemon("director"));
    sources.put("version.txt", _ -> transcript(run("version")));
    sources.put("check.txt", _ -> transcript(run("check", "--verbose")));
    // Peers send their events without resource arguments and script output.
    sources.put("history.txt", _ -> transcript(run("history", since)));
  }

  private String readStatus(Consumer<String> notes) {
    HaCommands.Output status = run("status", "--verbose");
    if (!isAnswer(status)) {
      notes.accept("no status: " + status.text().strip().replaceFirst("^ha: ", ""));
    }
    daemonHung.set(status.exit() == ExitCode.HUNG.number());
    return transcript(status);
  }

  /** Empty without an answer; status.txt has the reason. */
  private String queryDaemon(String... arguments) {
    if (daemonHung.get()) {
      return "";
    }
    HaCommands.Output output = run(arguments);
    return isAnswer(output) ? output.text() : "";
  }

  private static boolean isAnswer(HaCommands.Output output) {
    return output.exit() == ExitCode.OK.number() || output.exit() == ExitCode.DEGRADED.number();
  }

  private HaCommands.Output run(String... arguments) {
    HaCommands.Output output = commands.run(List.of(arguments));
    String plain = ScriptText.stripTerminalControls(output.text());
    return new HaCommands.Output(output.exit(), Masker.toBytes(plain));
  }

  private static String transcript(HaCommands.Output output) {
    return output.text() + (output.exit() == 0 ? "" : "[exit code " + output.exit() + "]\n");
  }

  private static String describeHost() {
    StringBuilder text = new StringBuilder();
    for (String command : HOST_COMMANDS) {
      text.append("$ ").append(command).append('\n');
      try (HostTool tool = new HostTool(ConfigText.splitWords(command))) {
        text.append(new String(tool.output().readNBytes(LogExcerpt.BYTES_MAX), ISO_8859_1));
        text.append(tool.output().read() < 0 ? "" : Masker.CUT_OFF);
      } catch (IOException e) {
        text.append(IoErrorText.of(e)).append('\n');
      }
      text.append('\n');
    }
    return text.toString();
  }

  /** Reads all destinations, because the daemon may have started with another ha.cf. */
  private void addLogs(Map<String, Source> sources, List<Path> configured, Instant since) {
    ZoneId zone = LogTimes.zoneOfLogs();
    Function<Consumer<String>, LogExcerpt> excerpt =
        notes -> new LogExcerpt(since, zone, LogExcerpt.BYTES_MAX, notes);
    Path directory = root.resolve("var/log");
    Set<Path> logs = new LinkedHashSet<>(configured);
    DEFAULT_LOGS.forEach(name -> logs.add(directory.resolve(name)));
    List.copyOf(logs).forEach(log -> logs.add(Path.of(log + "-observe")));
    for (String name : SYSLOGS) {
      Path log = directory.resolve(name);
      logs.remove(log);
      sources.put("logs/" + name, notes -> excerpt.apply(notes).readSyslog(log, HostName.read()));
    }
    Stream.of("usr/bin/journalctl", "bin/journalctl")
        .map(root::resolve)
        .filter(Files::isExecutable)
        .findFirst()
        .ifPresent(
            tool -> sources.put("logs/journal", notes -> excerpt.apply(notes).readJournal(tool)));
    for (Path log : logs) {
      String name = "logs/" + log.getFileName();
      sources.put(
          sources.containsKey(name) ? "logs" + log : name,
          notes -> excerpt.apply(notes).readLog(log));
    }
  }
}
