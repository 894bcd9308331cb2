package heartbeat4j.daemon.resource;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.gson.Gson;
import heartbeat4j.balancer.Director;
import heartbeat4j.balancer.DirectorView;
import heartbeat4j.balancer.config.ServerNames;
import heartbeat4j.balancer.config.ServiceCache;
import heartbeat4j.balancer.health.WeightOverride;
import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.ServiceAddress;
import heartbeat4j.balancer.runtime.DirectorContext;
import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.config.diagnostics.Severity;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.daemon.config.DirectorFiles;
import heartbeat4j.daemon.control.ControlAnswer;
import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.engine.Engine;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.linux.ByteText;
import heartbeat4j.linux.address.ScriptLocator;
import heartbeat4j.linux.process.OperatorCommands;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.BalancerFinding;
import heartbeat4j.protocol.model.CommandResult;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.step.Action;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Manages the load balancers that haresources names: they run from the daemon's start, so that
 * server health is known at a takeover, and are started and stopped as resources.
 */
public final class DirectorManager implements AutoCloseable {
  /** The timeout of a resource operation, in addition to the operation's own timeout. */
  private static final Duration OPERATION_TIMEOUT = Duration.ofSeconds(60);

  private static final Duration LOOKUP_INTERVAL = Duration.ofSeconds(30);
  private static final Duration VIEW_TIMEOUT = Duration.ofSeconds(4);

  private static final String NOT_RUNNING_TEXT = "no load balancer is running on this node";

  /** The status output of an active resource. */
  private static final String RUNNING = "running";

  private static final int STOPPED = 3;

  /** The type of the message that carries weight overrides, and the name of its field. */
  private static final String OVERRIDES = "h4j_servers";

  /** Weight overrides per message. */
  private static final int OVERRIDES_MAX = 15;

  /** The heap needed per real server while a file is being reloaded. */
  private static final long SERVER_BYTES = 4000;

  /** The heap needed by the rest of the daemon. */
  private static final long OTHER_BYTES = 12_000_000;

  private final DaemonContext context;
  private final GroupMarkerFiles markers;
  private final Path runDirectory;
  private final Path stateDirectory;

  /**
   * Reads the files one at a time, and may block on disk or DNS. Once the load balancer runs,
   * operations that need neither bypass this thread.
   */
  private final ExecutorService fileReader = Threads.serial("director-config-reader");

  private final ScheduledExecutorService timer =
      Threads.scheduler(Threads.factory("director-check"));

  private final DataPlaneCheck dataPlaneCheck = new DataPlaneCheck();
  private final ServiceFailoverCheck serviceCheck = new ServiceFailoverCheck();

  private volatile Optional<Director> running = Optional.empty();
  private Optional<OperatorCommands> commands = Optional.empty();

  /** The files in use. */
  private final Map<Path, DirectorFile> files = new LinkedHashMap<>();

  private final Map<Path, ServiceCache> serviceCaches = new HashMap<>();
  private final Map<Path, Optional<FileTime>> readAt = new ConcurrentHashMap<>();

  /** The modification time of each configured file when it was last loaded or validated. */
  private final Map<Path, Optional<FileTime>> validatedAt = new ConcurrentHashMap<>();

  /** The real servers of each file in use whose names are unknown; read on other threads. */
  private final Map<Path, List<String>> unresolvedServers = new ConcurrentHashMap<>();

  /** The files that cannot be loaded as they are on disk; read on other threads. */
  private final Set<Path> refusedFiles = ConcurrentHashMap.newKeySet();

  /** The files that the running load balancer has received; read on other threads. */
  private volatile Set<Path> filesInUse = Set.of();

  private volatile boolean leaveRunning;

  /** The peers that run heartbeat4j and so understand weight overrides. */
  private final Set<String> capablePeers = ConcurrentHashMap.newKeySet();

  /** The groups that use each file; only for the event loop. */
  private final Map<Path, List<GroupName>> groupsByFile = new LinkedHashMap<>();

  private boolean initialized;

  public DirectorManager(
      DaemonContext context, GroupMarkerFiles markers, Path runDirectory, Path stateDirectory) {
    this.context = context;
    this.markers = markers;
    this.runDirectory = runDirectory;
    this.stateDirectory = stateDirectory;
  }

  // ---- configuration ----

  /** Applies the configuration, at startup and after a reload; on the event loop's thread. */
  public void applyConfiguration() {
    groupsByFile.clear();
    for (Group group : context.configuration().groups()) {
      for (Path file : configFilesOf(List.of(group))) {
        groupsByFile.computeIfAbsent(file, _ -> new ArrayList<>()).add(group.name());
      }
    }
    List<Path> wanted = List.copyOf(groupsByFile.keySet());
    // A previous daemon left these load balancers active.
    List<Path> leftActive =
        initialized ? List.of() : configFilesOf(markers.readAll(context.configuration().groups()));
    initialized = true;
    if (!wanted.isEmpty() || running.isPresent()) {
      fileReader.execute(() -> reloadFiles(wanted, leftActive));
    }
  }

  private List<Path> configFilesOf(List<Group> groups) {
    return groups.stream()
        .flatMap(group -> group.resources().stream())
        .filter(this::handlesResource)
        .map(this::configFileOf)
        .distinct()
        .toList();
  }

  /** Prepares for a start: a peer is about to hand groups over, or may be dead. */
  public void prepareForTakeover() {
    withDirector(Director::prepareForTakeover);
  }

  /** Calls the load balancer directly if it runs, otherwise after pending files are read. */
  private void withDirector(Consumer<Director> call) {
    running.ifPresentOrElse(call, () -> fileReader.execute(() -> running.ifPresent(call)));
  }

  /** Whether the built-in load balancer handles the resource; an installed ldirectord wins. */
  boolean handlesResource(Resource resource) {
    return resource.script().equals("director")
        || (resource.script().equals("ldirectord")
            && context.scriptLocator().locate("ldirectord")
                instanceof ScriptLocator.Located.Missing);
  }

  private Path configFileOf(Resource resource) {
    return DirectorFiles.locate(context.options().paths().configuration(), resource);
  }

  private void reloadFiles(List<Path> wanted, List<Path> leftActive) {
    files.keySet().retainAll(wanted);
    serviceCaches.keySet().retainAll(wanted);
    unresolvedServers.keySet().retainAll(wanted);
    validatedAt.keySet().retainAll(wanted);
    refusedFiles.retainAll(wanted);
    if (wanted.isEmpty()) {
      running.ifPresent(Director::close);
      running = Optional.empty();
    } else {
      wanted.forEach(this::loadFileIfValid);
      startOrReconfigureDirector(leftActive);
    }
    filesInUse = Set.copyOf(files.keySet());
  }

  /** Loads a file; an invalid one changes nothing. */
  private void loadFileIfValid(Path file) {
    Optional<FileTime> modified = modifiedTime(file);
    readAt.put(file, modified);
    DirectorFile.Read read = parseFile(file);
    Optional<String> obstacle = fileRefusalReason(file, read);
    recordValidation(file, modified, obstacle);
    if (obstacle.isPresent()) {
      log(Notice.Level.WARN, file + " is not used: " + obstacle.get());
    } else if (read instanceof DirectorFile.Read.Accepted(DirectorFile parsed, _)) {
      files.put(file, parsed);
      unresolvedServers.put(file, unresolvedInLastParse(file));
    }
  }

  private List<String> unresolvedInLastParse(Path file) {
    return serviceCaches.get(file).serverNames().orElseThrow().unresolved();
  }

  /** Adds the servers whose names resolve again. An edited file waits for its reload. */
  private void repeatLookups() {
    unresolvedServers.forEach((file, names) -> {
      if (!names.isEmpty()
          && modifiedTime(file).equals(readAt.get(file))
          && parseFile(file) instanceof DirectorFile.Read.Accepted
          && !unresolvedInLastParse(file).equals(names)) {
        loadFileIfValid(file);
        startOrReconfigureDirector(List.of());
      }
    });
    scheduleLookups();
  }

  private void scheduleLookups() {
    var _ =
        timer.schedule(
            () -> fileReader.execute(this::repeatLookups),
            LOOKUP_INTERVAL.toSeconds(),
            TimeUnit.SECONDS);
  }

  /** Validates edited files without loading them; may block on the disk. */
  public void validateChangedFiles() {
    for (Path file : validatedAt.keySet()) {
      if (isModifiedSinceValidation(file)) {
        fileReader.execute(() -> validateIfModified(file));
      }
    }
  }

  private boolean isModifiedSinceValidation(Path file) {
    return validatedAt.containsKey(file) && !modifiedTime(file).equals(validatedAt.get(file));
  }

  private void validateIfModified(Path file) {
    if (isModifiedSinceValidation(file)) {
      Optional<FileTime> modified = modifiedTime(file);
      recordValidation(file, modified, fileRefusalReason(file, parseFile(file)));
    }
  }

  /** A missing file does not count, because it may be on a disk that only the owner mounts. */
  private void recordValidation(Path file, Optional<FileTime> modified, Optional<String> obstacle) {
    validatedAt.put(file, modified);
    if (modified.isPresent() && obstacle.isPresent()) {
      refusedFiles.add(file);
    } else {
      refusedFiles.remove(file);
    }
  }

  /** The first file that cannot be loaded as it is on disk. */
  public Optional<Path> firstUnloadableFile() {
    return refusedFiles.stream().min(Path::compareTo);
  }

  /** How many real servers fit into the heap, which the launcher sizes by the same figures. */
  static long realServersMaxForHeap(long memory) {
    return (memory - OTHER_BYTES) / SERVER_BYTES;
  }

  private Optional<String> fileRefusalReason(Path file, DirectorFile.Read read) {
    if (!(read instanceof DirectorFile.Read.Accepted(DirectorFile parsed, _))
        || !parsed.isSupported()) {
      return Optional.of(firstError(read));
    }
    int servers =
        parsed.serverCount()
            + files.entrySet().stream()
                .filter(other -> !other.getKey().equals(file))
                .mapToInt(other -> other.getValue().serverCount())
                .sum();
    if (servers > realServersMaxForHeap(Runtime.getRuntime().maxMemory())) {
      return Optional.of(servers + " real servers need a larger heap; run ha restart");
    }
    return files.entrySet().stream()
        .filter(other -> !other.getKey().equals(file))
        .flatMap(other ->
            parsed.findCommonService(other.getValue()).stream()
                .map(it -> it + " is already defined in " + other.getKey()))
        .findFirst();
  }

  /**
   * Applies all files together, because the tables of a previous daemon hold the services of all.
   *
   * @param adopted the files that were active under that daemon
   */
  private void startOrReconfigureDirector(List<Path> adopted) {
    if (!files.isEmpty()) {
      Map<String, DirectorFile> all = new LinkedHashMap<>();
      files.forEach((file, read) -> all.put(ByteText.of(file), read));
      running.ifPresentOrElse(
          it -> it.reconfigure(all), () -> running = Optional.of(newDirector(all, adopted)));
    }
  }

  private DirectorFile.Read parseFile(Path file) {
    try {
      return DirectorFiles.parse(
          file,
          serviceCaches.computeIfAbsent(file, _ -> new ServiceCache(new ServerNames())),
          Optional.of(context.configuration()));
    } catch (IOException e) {
      return new DirectorFile.Read.Refused(
          List.of(new Problem(file.toString(), 1, Severity.ERROR, "cannot be read: " + e)));
    }
  }

  private static String firstError(DirectorFile.Read result) {
    List<Problem> findings =
        result instanceof DirectorFile.Read.Accepted(DirectorFile file, _)
            ? file.limits()
            : result.problems();
    return findings.stream()
        .filter(finding -> finding.severity() == Severity.ERROR)
        .findFirst()
        .map(finding -> "line " + finding.line() + ": " + ConfigText.printable(finding.text()))
        .orElse("the file has errors");
  }

  private Director newDirector(Map<String, DirectorFile> all, List<Path> adopted) {
    if (commands.isEmpty()) {
      commands =
          Optional.of(new OperatorCommands(stateDirectory, runDirectory.resolve("director")));
      var _ =
          timer.scheduleWithFixedDelay(
              () -> context.eventLoop().post(this::runBuiltInChecks), 1, 1, TimeUnit.SECONDS);
      scheduleLookups();
    }
    return new Director(
        all,
        adopted.stream().map(Path::toString).toList(),
        new DirectorContext(
            context.configuration().self().text(),
            context::now,
            new DirectorPrograms(commands.get(), () -> context.scriptEnvironment().forResources()),
            this::log,
            runDirectory.resolve(DirectorFiles.SYSCTL_FILE),
            stateDirectory.resolve("director.orders"),
            this::sendWeightOverrides,
            this::reloadIfModified,
            new HostNetfilter(line -> log(Notice.Level.WARN, line))));
  }

  /** Reloads a file whose modification time has changed ({@code autoreload}). */
  private void reloadIfModified(String name) {
    Path file = ByteText.toPath(name);
    Optional<FileTime> modified = modifiedTime(file);
    if (modified.isPresent() && !modified.equals(readAt.get(file))) {
      readAt.put(file, modified);
      fileReader.execute(() -> {
        loadFileIfValid(file);
        startOrReconfigureDirector(List.of());
      });
    }
  }

  private static Optional<FileTime> modifiedTime(Path file) {
    try {
      return Optional.of(Files.getLastModifiedTime(file));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /** On the event loop. */
  private void runBuiltInChecks(Engine engine) {
    checkDataPlane(engine);
    Map<String, ServiceAddress> failed = running.map(Director::failedServices).orElse(Map.of());
    List<GroupName> groups =
        failed.keySet().stream()
            .flatMap(file -> groupsByFile.getOrDefault(ByteText.toPath(file), List.of()).stream())
            .distinct()
            .toList();
    serviceCheck
        .recordSample(failed.values(), groups)
        .ifPresent(it -> engine.onBuiltInCheck(context.now(), it));
  }

  private void checkDataPlane(Engine engine) {
    Optional<String> error = running.flatMap(it -> it.summary().error());
    List<GroupName> groups =
        error.isEmpty()
            ? List.of()
            : context.configuration().groups().stream()
                .filter(group -> group.resources().stream().anyMatch(this::handlesResource))
                .map(Group::name)
                .toList();
    dataPlaneCheck
        .recordSample(error, groups)
        .ifPresent(it -> engine.onBuiltInCheck(context.now(), it));
  }

  private void log(Notice.Level level, String line) {
    context.log(level, "director: " + line);
  }

  // --- as a resource -------------------------------------------------------------------------

  /** Returns immediately. A start from a loaded file does not wait for other files being read. */
  void runResourceOperation(Action.RunScript job, Consumer<ScriptResult> callback) {
    if (job.verb() != Verb.STATUS) {
      context.log(Notice.Level.INFO, "director: " + job.verb().word() + " " + job.resource());
    }
    Path file = configFileOf(job.resource());
    if (filesInUse.contains(file)) {
      executeVerb(job.verb(), file, callback);
    } else {
      fileReader.execute(() -> {
        Optional<String> obstacle =
            job.verb() == Verb.START ? ensureLoaded(file) : Optional.empty();
        obstacle.ifPresentOrElse(
            reason -> callback.accept(resultOf(reason)),
            () -> executeVerb(job.verb(), file, callback));
      });
    }
  }

  /** Loads the file if necessary; returns why it cannot be used. */
  private Optional<String> ensureLoaded(Path file) {
    if (!files.containsKey(file)) {
      loadFileIfValid(file);
      startOrReconfigureDirector(List.of());
      filesInUse = Set.copyOf(files.keySet());
    }
    return files.containsKey(file)
        ? Optional.empty()
        : Optional.of(
            file + " is not used: " + fileRefusalReason(file, parseFile(file)).orElse("try again"));
  }

  private void executeVerb(Verb verb, Path file, Consumer<ScriptResult> callback) {
    Optional<Director> director = running;
    String name = ByteText.of(file);
    CompletableFuture<ScriptResult> answer =
        switch (verb) {
          case START ->
              director
                  .map(it -> it.activateFile(name).thenApply(DirectorManager::toResult))
                  .orElseGet(() -> completedFuture(resultOf(NOT_RUNNING_TEXT)));
          case STOP ->
              director
                  .map(it -> it.deactivateFile(name).thenApply(DirectorManager::toResult))
                  .orElseGet(() -> completedFuture(resultOf("")));
          case STATUS ->
              director
                  .map(it -> it.queryFileActive(name))
                  .orElseGet(() -> completedFuture(false))
                  .thenApply(DirectorManager::statusResult);
        };
    // A status without an answer counts as timed out; plain exit code 1 would mean stopped.
    var _ =
        withTimeout(
                OPERATION_TIMEOUT,
                answer,
                e -> new ScriptResult(1, verb == Verb.STATUS, "", describeFailure(e)))
            .thenAccept(callback);
  }

  private static ScriptResult statusResult(boolean active) {
    return active
        ? new ScriptResult(0, false, RUNNING, "")
        : new ScriptResult(STOPPED, false, "stopped", "");
  }

  private static ScriptResult toResult(Optional<String> problem) {
    return resultOf(problem.orElse(""));
  }

  private static ScriptResult resultOf(String problem) {
    return new ScriptResult(problem.isEmpty() ? 0 : 1, false, "", problem);
  }

  /** Adds a timeout without blocking a thread. */
  private static <T> CompletableFuture<T> withTimeout(
      Duration limit, CompletableFuture<T> answer, Function<Throwable, T> otherwise) {
    return answer.orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS).exceptionally(otherwise);
  }

  private static String describeFailure(Throwable e) {
    return e instanceof TimeoutException ? "no answer" : "" + e;
  }

  // --- operators -----------------------------------------------------------------------------

  /** Absent where no load balancer runs. */
  public Optional<StatusDocument.Balancer> summary() {
    return running.map(Director::summary).map(this::summary);
  }

  private StatusDocument.Balancer summary(Director.Summary summary) {
    List<String> problems = new ArrayList<>();
    summary.error().ifPresent(it -> problems.add("not operational: " + it));
    problems.addAll(summary.problems());
    unresolvedServers.values().stream()
        .flatMap(List::stream)
        .min(String::compareTo)
        .ifPresent(it ->
            problems.add(
                "the name of the real server %s does not resolve, so it gets no connections"
                    .formatted(it)));
    return new StatusDocument.Balancer(
        summary.services(),
        summary.idle(),
        problems,
        BalancerFinding.textsOf(summary.notes()),
        BalancerFinding.listOf(problems, summary.notes()));
  }

  public void replyWithStatus(Consumer<ControlAnswer> reply) {
    // Serialising thousands of servers is slow, so it gets its own thread.
    queryAndReply(
        reply,
        director ->
            director
                .requestView()
                .thenApplyAsync(
                    view -> ControlAnswer.Ok.of(new Gson().toJson(view)),
                    Threads.threadPerTask("director-status")));
  }

  /** The virtual services and their real servers; empty where no load balancer runs. */
  public CompletableFuture<List<DirectorView.Service>> requestServiceViews() {
    return running
        .map(it -> it.requestView().thenApply(DirectorView::services))
        .orElseGet(() -> completedFuture(List.of()))
        .completeOnTimeout(List.of(), OPERATION_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  public void overrideWeight(
      ControlRequest.Weigh request, BooleanSupplier mayBegin, Consumer<ControlAnswer> reply) {
    Moment end =
        request.seconds() == 0
            ? Moment.NEVER
            : context.now().plus(Duration.ofSeconds(request.seconds()));
    Optional<WeightOverride> wanted =
        request.weight() == ControlRequest.Weigh.CONFIGURED
            ? Optional.empty()
            : Optional.of(new WeightOverride(request.weight(), end));
    String unchanged = CommandResult.NOTHING_TO_DO + request.server() + " has that weight";
    queryAndReply(
        reply,
        director ->
            director
                .setWeightOverride(request.server(), wanted, mayBegin)
                .thenApply(result ->
                    result.servers().isEmpty()
                        ? new ControlAnswer.Refused(
                            "no real server " + request.server() + " is configured")
                        : new ControlAnswer.Ok(
                            result.changed() ? result.servers() : List.of(unchanged))));
  }

  private void queryAndReply(
      Consumer<ControlAnswer> reply, Function<Director, CompletableFuture<ControlAnswer>> query) {
    CompletableFuture<ControlAnswer> answer =
        running
            .map(query)
            .orElseGet(() -> completedFuture(new ControlAnswer.Refused(NOT_RUNNING_TEXT)));
    var _ =
        withTimeout(
                VIEW_TIMEOUT,
                answer,
                e -> new ControlAnswer.Failed("load balancer: " + describeFailure(e)))
            .thenAccept(reply);
  }

  // --- other nodes ---------------------------------------------------------------------------

  /** Receives the same messages and status changes as rc.d hooks; on the event loop's thread. */
  public void onMessage(String type, Map<String, String> texts) {
    String node = texts.getOrDefault("src", "");
    if (node.equals(context.configuration().self().text())) {
      return;
    }
    if (type.equals(OVERRIDES)) {
      List<String> overrides = List.of(texts.getOrDefault(OVERRIDES, "").split(","));
      withDirector(it -> it.mergePeerWeightOverrides(node, overrides));
    } else if (type.equals("status")) {
      // A Heartbeat 3 peer gets no message types that it does not know.
      boolean supportsOverrides = texts.keySet().stream().anyMatch(name -> name.startsWith("h4j_"));
      if (!supportsOverrides || "dead".equals(texts.get("st"))) {
        capablePeers.remove(node);
      } else {
        capablePeers.add(node);
        withDirector(Director::advertiseWeightOverrides);
      }
    }
  }

  /** Sends weight overrides to the peers, in batches small enough to avoid fragmentation. */
  private void sendWeightOverrides(List<String> overrides) {
    for (String node : capablePeers) {
      for (int i = 0; i < overrides.size(); i += OVERRIDES_MAX) {
        List<String> batch = overrides.subList(i, Math.min(i + OVERRIDES_MAX, overrides.size()));
        List<Message.Text> texts =
            List.of(
                new Message.Text("t", OVERRIDES),
                new Message.Text("dest", node),
                new Message.Text(OVERRIDES, String.join(",", batch)));
        context
            .eventLoop()
            .postWithoutBlocking(engine -> engine.onScriptMessage(context.now(), texts));
      }
    }
  }

  // ---- shutdown ----

  /** Leaves the kernel's forwarding rules in place for the next daemon. */
  public void keepRulesOnClose() {
    leaveRunning = true;
  }

  @Override
  public void close() {
    fileReader.shutdown();
    timer.shutdownNow();
    running.ifPresent(it -> it.shutDown(leaveRunning));
    running = Optional.empty();
    commands.ifPresent(OperatorCommands::close);
  }
}
