package heartbeat4j;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The class names that another release looks for or starts, also after an upgrade has replaced its
 * jar. None of the names in the first column may change.
 */
class EntryPointsTest {
  @ParameterizedTest
  @CsvSource({
    "heartbeat4j.cli.Heartbeat, heartbeat4j.tools.Heartbeat",
    "heartbeat4j.director.probe.HealthCheckMain, heartbeat4j.balancer.probe.HealthCheckMain"
  })
  void releasedClassNameStartsItsProgram(Class<?> entryPoint, String program) {
    JavaMethod main =
        new ClassFileImporter().importClass(entryPoint).getMethod("main", String[].class);

    assertTrue(main.getModifiers().containsAll(List.of(JavaModifier.PUBLIC, JavaModifier.STATIC)));
    assertEquals(
        List.of(program + ".main([Ljava.lang.String;)"),
        main.getMethodCallsFromSelf().stream().map(it -> it.getTarget().getFullName()).toList());
  }
}
