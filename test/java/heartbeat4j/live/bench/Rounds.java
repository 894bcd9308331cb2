package heartbeat4j.live.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** The outages of one trial, with the logs of the rounds that need an explanation. */
final class Rounds {
  /** A round is slow if it takes more than this multiple of its product's median. */
  private static final int SLOW_FACTOR = 2;

  private final Path directory;
  private final Map<Product, List<Duration>> outages = new EnumMap<>(Product.class);

  /** Each round's logs go into a subdirectory of the given one. */
  Rounds(Path directory) {
    this.directory = directory;
  }

  /** Stores the logs of every round, because the median is not known before the last. */
  void add(Product product, Duration outage, Map<String, String> logs) throws IOException {
    List<Duration> all = outages.computeIfAbsent(product, _ -> new ArrayList<>());
    Path round = Files.createDirectories(directoryOf(product, all.size()));
    all.add(outage);
    for (Map.Entry<String, String> log : logs.entrySet()) {
      Files.writeString(round.resolve(log.getKey()), log.getValue());
    }
  }

  Map<Product, List<Duration>> outages() {
    return outages;
  }

  /** Deletes the logs of all but the slow and failed rounds; returns the directories of those. */
  List<Path> keepSlowRounds() throws IOException {
    List<Path> kept = new ArrayList<>();
    for (Map.Entry<Product, List<Duration>> entry : outages.entrySet()) {
      List<Duration> all = entry.getValue();
      Duration limit = SpeedTable.median(all).multipliedBy(SLOW_FACTOR);
      for (int i = 0; i < all.size(); i++) {
        Path round = directoryOf(entry.getKey(), i);
        if (all.get(i).compareTo(limit) > 0 || all.get(i).equals(SpeedTable.NEVER)) {
          kept.add(round);
        } else {
          delete(round);
        }
      }
    }
    return kept;
  }

  private Path directoryOf(Product product, int index) {
    return directory.resolve(product.name().toLowerCase(Locale.ROOT) + "-round-" + (index + 1));
  }

  private static void delete(Path round) throws IOException {
    try (Stream<Path> files = Files.list(round)) {
      for (Path file : files.toList()) {
        Files.delete(file);
      }
    }
    Files.delete(round);
  }
}
