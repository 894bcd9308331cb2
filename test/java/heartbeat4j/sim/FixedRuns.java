package heartbeat4j.sim;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Reads the runs that every build repeats. Each line of a file in {@code test/seeds} has a seed and
 * the text of its {@link RunSpec}, so a change of {@link RunGenerator} leaves these runs as they
 * are.
 */
public final class FixedRuns {
  static final Path DIRECTORY = Path.of("test/seeds");

  /** How many runs a search for a sabotage tries before it fails. */
  private static final int SEARCHED_MAX = 600;

  private FixedRuns() {}

  public static List<RunSpec> read(String name) {
    try {
      return Files.readAllLines(DIRECTORY.resolve(name + ".txt")).stream()
          .filter(line -> !line.isEmpty() && line.charAt(0) != '#')
          .map(line -> line.split(" ", 2))
          .map(fields -> RunSpec.parse(Long.parseLong(fields[0]), fields[1]))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The runs in which to search for a sabotage: a file's, from one seed on, and then new ones. */
  public static Stream<RunSpec> searchOrder(
      String name, long firstSeed, LongFunction<RunSpec> generator) {
    return Stream.concat(
            read(name).stream().dropWhile(it -> it.seed() != firstSeed),
            LongStream.range(0, SEARCHED_MAX).mapToObj(generator))
        .limit(SEARCHED_MAX);
  }
}
