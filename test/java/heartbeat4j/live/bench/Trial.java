package heartbeat4j.live.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * One measurement of the {@link SpeedBench}.
 *
 * @param what the event to measure
 * @param beat the interval between heartbeats or advertisements; zero for the default timing
 * @param addresses the number of virtual IPs, each of which can move independently
 * @param setup how the clusters are configured and prepared
 */
record Trial(Course what, Duration beat, int addresses, Setup setup) {
  static final Duration IDLE_TIME = Duration.ofMinutes(10);

  /** keepalived's backup takes over after this many intervals without an advertisement. */
  private static final double SILENT_BEATS = 3.6;

  /** Heartbeat 3 does not come up with a shorter interval. */
  private static final Duration HEARTBEATS_MIN = Duration.ofMillis(100);

  private static final int PER_NETWORK = 100;

  /** The event whose outage is measured. */
  enum Course {
    POWER_CUT("power cut of the owner"),
    SWITCH("planned switch"),
    CABLE("service cable of the owner pulled"),
    COLD_START("both hosts start");

    private final String text;

    Course(String text) {
      this.text = text;
    }
  }

  /** How the clusters of a trial are configured and prepared. */
  enum Setup {
    /** All products have the same failure detection time. */
    EQUAL,
    /** The same, after the daemons have done nothing for {@link Trial#IDLE_TIME}. */
    IDLED,
    /**
     * The tutorial's timing, links and witness against keepalived's defaults. Heartbeat 3 gets the
     * same timing and links, but cannot have a witness.
     */
    USUAL
  }

  static Trial of(Course what, long beatMillis, int addresses) {
    return new Trial(what, Duration.ofMillis(beatMillis), addresses, Setup.EQUAL);
  }

  /** The events are spread over one second, which is keepalived's default interval. */
  static Trial usual(Course what) {
    return new Trial(what, Duration.ofSeconds(1), 1, Setup.USUAL);
  }

  Trial afterIdling() {
    return new Trial(what, beat, addresses, Setup.IDLED);
  }

  boolean idled() {
    return setup == Setup.IDLED;
  }

  /** The products that support this interval; Heartbeat 3 is measured only in a young pair. */
  Set<Product> products() {
    return !idled() && (beat.isZero() || beat.compareTo(HEARTBEATS_MIN) >= 0)
        ? Set.of(Product.values())
        : Set.of(Product.HEARTBEAT4J, Product.KEEPALIVED);
  }

  Product.Settings settings() {
    if (setup == Setup.USUAL) {
      return new Product.Settings(tutorialTiming(), "", virtualIps(), /* usual= */ true);
    }
    long death = deadtimeMillis();
    String heartbeat =
        beat.isZero()
            ? ""
            : "keepalive %dms\ndeadtime %dms\nwarntime %dms\ninitdead 10"
                .formatted(beat.toMillis(), death, death);
    String keepalived =
        beat.isZero() ? "" : "version 3\n    advert_int %s".formatted(beat.toMillis() / 1000.0);
    return new Product.Settings(heartbeat, keepalived, virtualIps());
  }

  private static String tutorialTiming() {
    try {
      return Files.readAllLines(Path.of("src/site/markdown/tutorial.md")).stream()
          .filter(it -> it.matches("(keepalive|deadtime|initdead) \\w+"))
          .collect(Collectors.joining("\n"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  List<String> virtualIps() {
    // The hosts' own addresses end with 5 and 6, the switch's with 254.
    return IntStream.range(0, addresses).mapToObj(i -> "198.51.100." + (PER_NETWORK + i)).toList();
  }

  /** The failure detection time, which is the same for all products. */
  long deadtimeMillis() {
    return Math.round(SILENT_BEATS * beat.toMillis());
  }

  @Override
  public String toString() {
    if (setup == Setup.USUAL) {
      return what.text + "; each program's usual setup";
    }
    String times =
        beat.isZero()
            ? "no word about time in the files"
            : "a beat each %d ms, death after %d ms".formatted(beat.toMillis(), deadtimeMillis());
    String count = addresses == 1 ? "1 address" : addresses + " addresses, the last one";
    String age = idled() ? "; after %d idle minutes".formatted(IDLE_TIME.toMinutes()) : "";
    return "%s; %s; %s%s".formatted(what.text, count, times, age);
  }
}
