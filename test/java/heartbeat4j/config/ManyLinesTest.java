package heartbeat4j.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the parsing time of long files, and the size limits. */
@Tag("slow")
class ManyLinesTest {
  private static final int FEW = 1500;
  private static final int TIMES = 8;

  private static String lines(int count, String format) {
    return IntStream.range(0, count)
        .mapToObj(i -> format.formatted("10.1.%d.%d".formatted(i / 256, i % 256)) + "\n")
        .collect(Collectors.joining());
  }

  /** Measures CPU time, so that the load of the machine does not matter. */
  private static long validationCpuNanos(int count, String haCf, String haresources) {
    String cf = TestConfig.HA_CF + (haCf.isEmpty() ? "" : lines(count, haCf));
    String resources = lines(count, haresources);
    FakeHostFacts host = new FakeHostFacts();
    long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    TestConfig.validate(cf, host, resources);
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "|primary %s/24/eth0",
        "|primary httpd %s/24/eth0",
        "|nobody %s/24/eth0",
        "monitor %s|primary %s",
        "monitor x%s|primary %s",
        "notify group=%s logger|primary %s",
        "track_file /x/%s|primary %s",
        "env A%s=1|primary %s",
        "apiauth a%s uid=root|primary %s",
        "respawn root /bin/sleep %s|primary %s",
        "ping %s|primary %s",
        "bcast eth0|primary %s"
      })
  void parsingTimeIsLinearInTheFileLength(String line) {
    String[] texts = line.split("\\|");
    validationCpuNanos(FEW, texts[0], texts[1]);

    long few =
        IntStream.range(0, 3)
            .mapToLong(_ -> validationCpuNanos(FEW, texts[0], texts[1]))
            .min()
            .orElseThrow();
    long many = validationCpuNanos(FEW * TIMES, texts[0], texts[1]);
    // Measure up to three times, as above, but stop at the first result within the limit.
    for (int again = 0; again < 2 && many >= 3 * TIMES * few; again++) {
      many = validationCpuNanos(FEW * TIMES, texts[0], texts[1]);
    }

    // Comparing each line with all others would take 64 times as long.
    assertTrue(many < 3 * TIMES * few, "%d us, then %d us".formatted(few / 1000, many / 1000));
  }

  @Test
  void groupHasAtMostFiveHundredResources() {
    String most = "primary" + " Delay::1".repeat(500);

    assertEquals(List.of(), TestConfig.errors(TestConfig.haresources(most + "\n")));
    assertEquals(
        List.of("haresources:1: more than 500 resources in one group"),
        TestConfig.errors(TestConfig.haresources(most + " httpd\n")));
  }

  @Test
  void errorAfterManyWarningsIsShown() {
    List<String> errors =
        TestConfig.errors(TestConfig.haresources(lines(1000, "primary nosuch%s") + "nobody x\n"));

    assertEquals(1, errors.size(), errors.toString());
    assertTrue(errors.getFirst().startsWith("haresources:1001: unknown node"), errors.getFirst());
  }
}
