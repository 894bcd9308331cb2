package heartbeat4j.config.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.TestConfig;
import heartbeat4j.config.model.Directive.Activation;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.safety.resourcechange.ConfigConsistency;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares what each scalar directive declares with what a change of its value does. The values
 * follow from the syntax and the grammar, so that a new directive needs no case here.
 */
class DirectiveDeclarationsTest {
  private static final String HA_CF = "bcast eth0\nnode primary secondary third\n";
  private static final String HARESOURCES = "primary 198.51.100.50 httpd\n";

  static Stream<Directive> scalars() {
    return Directive.all().stream().filter(Directive::isScalar);
  }

  @ParameterizedTest
  @MethodSource("scalars")
  void reloadWarnsOfExactlyTheDirectivesThatNeedAStart(Directive directive) {
    List<Configuration> variants = variantsOf(directive);
    StartupSettings running = StartupSettings.of(variants.getFirst());

    boolean warns =
        variants.stream().anyMatch(it -> !running.restartRequiredWarnings(it).isEmpty());

    assertEquals(directive.activation() == Activation.START, warns, "see StartupSettings");
  }

  @ParameterizedTest
  @MethodSource("scalars")
  void checksumsCoverTheDirectivesOnWhichTheCoreMustAgree(Directive directive) {
    boolean expected =
        switch (directive.agreement()) {
          case LOCAL, LINKS -> false;
          // Heartbeats have fields of their own for the fence device and the address lease.
          case FENCING -> directive == Directive.SELF_FENCE;
          case TIMING -> directive != Directive.ADDRESS_LEASE;
          case MEMBERS, PLACEMENT, FAILBACK -> true;
        };

    long different =
        variantsOf(directive).stream().map(DirectiveDeclarationsTest::checksums).distinct().count();

    assertEquals(expected, different > 1, "see ConfigChecksums");
  }

  private static Map<String, String> checksums(Configuration configuration) {
    return new ConfigConsistency(new CurrentPolicy(configuration.policy()), List.of())
        .ownFiles()
        .sums();
  }

  /** The configuration without the directive, followed by one for each accepted value. */
  private static List<Configuration> variantsOf(Directive directive) {
    String base = HA_CF + (directive == Directive.SELF_FENCE ? "watchdog /dev/watchdog\n" : "");
    List<Configuration> variants = new ArrayList<>();
    variants.add(TestConfig.assertAccepted(validate(base)));
    for (String value : valuesOf(directive)) {
      if (validate(base + directive + " " + value + "\n") instanceof ConfigResult.Accepted it) {
        variants.add(it.configuration());
      }
    }
    assertTrue(variants.size() > 1, "none of these values is accepted: " + valuesOf(directive));
    return variants;
  }

  private static List<String> valuesOf(Directive directive) {
    return switch (directive.syntax()) {
      case BOOLEAN -> List.of("on", "off");
      case TIME -> List.of("500ms", "20", "200");
      case NUMBER -> List.of("5", "9600");
      case TEXT, LIST, LINE ->
          Stream.concat(
                  Stream.of(directive.grammar().split(", ")), Stream.of("/dev/watchdog", "local0"))
              .toList();
    };
  }

  private static ConfigResult validate(String haCf) {
    return TestConfig.validate(haCf, TestConfig.AUTHKEYS, HARESOURCES);
  }
}
