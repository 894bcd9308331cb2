package heartbeat4j;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import heartbeat4j.protocol.model.NodeName;
import java.lang.foreign.Linker;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Shows that each architecture rule can fail. The fixtures are only read, never run. */
class ArchitectureRulesTest {
  @Test
  void tableAllowsOnlyListedPackagesOfEarlierRows() {
    LayerTable table =
        new LayerTable(
            "a\na.x\nab\nb\nb.x\nc.x a.* b d\na.y\nd",
            List.of(),
            "* java.lang\nc java.io\nd java.net");

    assertEquals(
        List.of(
            "heartbeat4j.c.x",
            "heartbeat4j.a",
            "heartbeat4j.a.x",
            "heartbeat4j.b",
            "java.lang..",
            "java.io.."),
        table.allowedFor("heartbeat4j.c.x"));
  }

  @Test
  void separatePackageIsAllowedOnlyByName() {
    LayerTable table = new LayerTable("a\na.x\na.x.y\nb a.*\nc a.x.*", List.of("a.x"), "*");

    assertEquals(List.of("heartbeat4j.b", "heartbeat4j.a"), table.allowedFor("heartbeat4j.b"));
    assertEquals(
        List.of("heartbeat4j.c", "heartbeat4j.a.x", "heartbeat4j.a.x.y"),
        table.allowedFor("heartbeat4j.c"));
  }

  @Test
  void ownRowOfLibrariesReplacesThatOfTheParent() {
    LayerTable table = new LayerTable("a\na.x", List.of(), "*\na java.io\na.x");

    assertEquals(List.of("heartbeat4j.a.x"), table.allowedFor("heartbeat4j.a.x"));
  }

  @Test
  void rowOutsideItsLayerIsNoticed() {
    LayerTable table = new LayerTable("a\na.x\nab\na.y", List.of(), "*");

    assertEquals(List.of("a", "ab", "a"), table.layers());
  }

  @ParameterizedTest
  @ValueSource(classes = {Signature.class, InlinedConstant.class, Library.class})
  void dependencyIsReportedUnlessItsPackageIsAllowed(Class<?> fixture) {
    List<String> narrow = List.of("heartbeat4j", "java.lang..");
    List<String> wide = List.of("heartbeat4j..", "java..");

    assertFalse(violations(ArchitectureRules.useOnly(narrow), fixture).isEmpty());
    assertEquals("", violations(ArchitectureRules.useOnly(wide), fixture));
  }

  @Test
  void sourcesOfNondeterminismAreReported() {
    assertEveryMethodViolates(ArchitectureRules.deterministic(), Nondeterministic.class);
  }

  @Test
  void volatileFieldIsReported() {
    assertFalse(violations(ArchitectureRules.deterministic(), VolatileField.class).isEmpty());
  }

  @Test
  void virtualThreadsAreReported() {
    assertEveryMethodViolates(ArchitectureRules.noVirtualThreads(), VirtualThreads.class);
  }

  @Test
  void nativeCallsAreReported() {
    assertEveryMethodViolates(ArchitectureRules.noNativeCalls(), NativeAccess.class);
  }

  @Test
  void slowDurationArithmeticIsReported() {
    assertEveryMethodViolates(ArchitectureRules.noSlowDurationArithmetic(), SlowArithmetic.class);
  }

  private static void assertEveryMethodViolates(ArchRule rule, Class<?> fixture) {
    String report = violations(rule, fixture);
    for (Method method : fixture.getDeclaredMethods()) {
      String name = fixture.getName() + "." + method.getName() + "(";
      assertTrue(method.isSynthetic() || report.contains(name), name + " is not in\n" + report);
    }
  }

  private static String violations(ArchRule rule, Class<?> fixture) {
    var result = rule.evaluate(new ClassFileImporter().importClasses(fixture));
    return String.join("\n", result.getFailureReport().getDetails());
  }

  interface Signature {
    NodeName name();
  }

  static final class InlinedConstant {
    int length() {
      return NodeName.LENGTH_MAX;
    }
  }

  static final class Library {
    Object path() {
      return Path.of("file");
    }
  }

  static final class VolatileField {
    volatile int count;
  }

  static final class Nondeterministic {
    int count;

    long nanoTime() {
      return System.nanoTime();
    }

    Object clock() {
      return Clock.systemUTC();
    }

    Object timeOfDay() {
      return LocalTime.now(ZoneOffset.UTC);
    }

    Supplier<String> environmentInLambda() {
      return () -> System.getenv("HOME");
    }

    Object generator() {
      return new Random();
    }

    double randomNumber() {
      return Math.random();
    }

    Object randomUuid() {
      return UUID.randomUUID();
    }

    Supplier<Map<String, String>> constructorReference() {
      return HashMap::new;
    }

    Function<List<String>, Set<String>> methodReference() {
      return Set::copyOf;
    }

    Object immutableMap() {
      return Map.of("a", 1, "b", 2);
    }

    Object setCollector() {
      return Collectors.toSet();
    }

    int hashOf(Object value) {
      return value.hashCode();
    }

    Object thread() {
      return Thread.currentThread();
    }

    Object atomic() {
      return new AtomicInteger();
    }

    Function<List<String>, Stream<String>> streamInParallel() {
      return List::parallelStream;
    }

    synchronized void countInSynchronizedMethod() {
      count++;
    }

    void countInSynchronizedBlock() {
      synchronized (this) {
        count++;
      }
    }
  }

  static final class VirtualThreads {
    Object builder() {
      return Thread.ofVirtual();
    }

    Object start(Runnable task) {
      return Thread.startVirtualThread(task);
    }

    Object executor() {
      return Executors.newVirtualThreadPerTaskExecutor();
    }
  }

  static final class NativeAccess {
    Object linker() {
      return Linker.nativeLinker();
    }
  }

  static final class SlowArithmetic {
    Duration twice(Duration duration) {
      return duration.multipliedBy(2);
    }

    Function<Duration, Duration> negation() {
      return Duration::negated;
    }
  }
}
