package heartbeat4j.tools.agent;

import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.model.ApplicationCheck;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.Probe;
import heartbeat4j.daemon.config.LoadedFiles;
import heartbeat4j.daemon.config.StagedConfig;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.daemon.health.TrackedCheckTrial;
import heartbeat4j.daemon.resource.ApplicationChecks;
import heartbeat4j.linux.ByteText;
import heartbeat4j.linux.process.ScriptEnvironment;
import heartbeat4j.protocol.model.ScriptText;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.tools.remote.NodeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tries checks on this host, as its daemon would run them. Only {@code ha serve} offers this, whose
 * caller could also install the files.
 */
public final class LocalNodeChecks implements NodeChecks {
  private static final Set<PosixFilePermission> TRAVERSABLE =
      PosixFilePermissions.fromString("rwx--x--x");

  private final RuntimePaths paths;
  private final LocalNodeFiles nodeFiles;
  private final Path directory;

  public LocalNodeChecks(RuntimePaths paths, LocalNodeFiles nodeFiles) {
    this.paths = paths;
    this.nodeFiles = nodeFiles;
    directory = Path.of(nodeFiles.directory());
  }

  @Override
  public Changes compare(Map<String, NodeFile> files, List<String> editedFiles) {
    return new ConfigComparison(
            readLoaded(),
            readProposed(files),
            command -> editedFiles.stream().anyMatch(it -> pathIn(command, it).find()))
        .findChanges();
  }

  private Optional<Configuration> readLoaded() {
    Path copies = new LoadedFiles(directory, paths.state()).directory();
    return accepted(
        StagedConfig.read(
            directory,
            path ->
                LoadedFiles.NAMES.stream()
                    .filter(name -> directory.resolve(name).equals(path))
                    .map(copies::resolve)
                    .findFirst()
                    .orElse(path)));
  }

  private Configuration readProposed(Map<String, NodeFile> files) {
    return nodeFiles
        .withStaged(files, staged -> accepted(StagedConfig.read(directory, staged)))
        .orElseThrow(() -> new NodeException("the files are no longer valid; run ha check"));
  }

  private static Optional<Configuration> accepted(StagedConfig files) {
    return files.result() instanceof ConfigResult.Accepted accepted
        ? Optional.of(accepted.configuration())
        : Optional.empty();
  }

  /** Finds the full path of a file as a word of a command line. */
  private Matcher pathIn(String command, String file) {
    String path = ByteText.of(ByteText.resolve(directory, file));
    return Pattern.compile("(?<![\\w./-])" + Pattern.quote(path) + "(?![\\w./-])").matcher(command);
  }

  @Override
  public Trial tryMonitor(Map<String, NodeFile> files, String group, String resource) {
    Configuration proposed = readProposed(files);
    GroupName name = new GroupName(group);
    Resource monitored = Resource.parse(resource);
    Duration timeout =
        Monitor.ruleFor(name, monitored, proposed.health().monitors()).orElseThrow().timeout();
    Function<ApplicationCheck, ScriptResult> run =
        check ->
            ApplicationChecks.runOnce(
                check, environmentOf(proposed), timeout, paths.state(), outputDirectory());
    ScriptResult result =
        switch (proposed.health().applicationCheckOf(name, monitored).orElseThrow()) {
          case ApplicationCheck.Url url -> run.apply(url);
          case ApplicationCheck.Command it ->
              withProposedScripts(
                  files,
                  it.line(),
                  it.user(),
                  line ->
                      run.apply(
                          new ApplicationCheck.Command(
                              line, it.program(), it.arguments(), it.user())));
        };
    return new Trial(
        result.succeeded(),
        ScriptText.reveal(result.errorLine()),
        ApplicationChecks.warningOf(result));
  }

  @Override
  public Trial tryTracked(Map<String, NodeFile> files, String name) {
    Configuration proposed = readProposed(files);
    Probe probe =
        proposed.health().watches().stream()
            .filter(it -> it.check().name().text().equals(name))
            .findFirst()
            .orElseThrow()
            .probe();
    Function<Probe, Optional<String>> run =
        it ->
            TrackedCheckTrial.findFailure(
                it, environmentOf(proposed), paths.state(), outputDirectory());
    Optional<String> failure =
        probe instanceof Probe.Script it
            ? withProposedScripts(
                files,
                it.command(),
                it.user(),
                line -> run.apply(new Probe.Script(line, it.user(), it.interval(), it.timeout())))
            : run.apply(probe);
    return new Trial(failure.isEmpty(), ScriptText.reveal(failure.orElse("")), Optional.empty());
  }

  /** Not a directory of the daemon: a runner ends the commands that it finds in its directory. */
  private Path outputDirectory() {
    return paths.controlSocket().toAbsolutePath().resolveSibling("trials");
  }

  private Map<String, String> environmentOf(Configuration proposed) {
    return ScriptEnvironment.outsideDaemon(proposed.self().text(), directory, paths.state())
        .forOperatorCommands(proposed.env());
  }

  /** Runs a command with temporary copies of the files that it names and that are not installed. */
  private <T> T withProposedScripts(
      Map<String, NodeFile> files, String command, String user, Function<String, T> run) {
    List<String> names =
        nodeFiles.changedOf(files).keySet().stream()
            .filter(it -> pathIn(command, it).find())
            .toList();
    if (names.isEmpty()) {
      return run.apply(command);
    }
    Path copies = paths.state().toAbsolutePath().resolve("trial");
    LocalNodeFiles.deleteTree(copies);
    try {
      Files.setPosixFilePermissions(Files.createDirectory(copies), TRAVERSABLE);
      String line = command;
      for (String name : names) {
        Path original = ByteText.resolve(directory, name);
        Path target = copies.resolve(Integer.toString(names.indexOf(name)));
        // A script may read other files from its own directory.
        LocalNodeFiles.mirror(
            original.getParent(), target, Map.of(original, privateCopy(files.get(name), user)));
        Files.setPosixFilePermissions(target, TRAVERSABLE);
        String copy = ByteText.of(target.resolve(original.getFileName()));
        line = pathIn(line, name).replaceAll(Matcher.quoteReplacement(copy));
      }
      return run.apply(line);
    } catch (IOException e) {
      throw FileStore.failure("write", copies, e);
    } finally {
      LocalNodeFiles.deleteTree(copies);
    }
  }

  /** The original may be protected only by its directory, so only the user gets a public file. */
  private static NodeFile privateCopy(NodeFile file, String user) {
    return file.kind() == NodeFile.Kind.REGULAR && file.mode().charAt(6) == 'r'
        ? new NodeFile(
            file.kind(), file.text(), file.mode().substring(6) + "------", user, file.group())
        : file;
  }
}
