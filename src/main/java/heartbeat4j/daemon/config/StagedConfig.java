package heartbeat4j.daemon.config;

import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.config.model.HostFacts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A configuration, validated as if some of this host's files had already been replaced.
 *
 * @param problems as {@code ha check} reports them, including those of load balancer files
 */
public record StagedConfig(ConfigResult result, List<Problem> problems, HostFacts host) {
  /**
   * Reads and validates the files.
   *
   * @param staged maps a path to the file that is about to replace it, or to itself
   */
  public static StagedConfig read(Path directory, UnaryOperator<Path> staged) {
    LocalHostFacts host = new LocalHostFacts(directory, Optional.empty(), true, staged);
    ConfigResult result =
        ConfigReader.readAndValidate(name -> staged.apply(directory.resolve(name)), host);
    List<Problem> problems = new ArrayList<>(result.problemsOfAChange());
    DirectorFiles.validateAll(directory, result, false, staged).stream()
        .filter(DirectorFiles.Verdict::used)
        .forEach(it -> problems.addAll(it.problems()));
    return new StagedConfig(result, problems, host);
  }
}
