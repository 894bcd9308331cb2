package heartbeat4j.sim.checks;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import heartbeat4j.daemon.engine.Engine;
import heartbeat4j.protocol.node.Node;
import heartbeat4j.sim.world.EngineProgram;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.NodeProgram;
import heartbeat4j.sim.world.Verdicts;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** A check that asks a daemon whether an exemption applies shares that daemon's faults. */
class CheckIndependenceTest {
  private static final Pattern CHECK =
      Pattern.compile(".*/sim/((checks|trace)/(?!\\w*Test\\b).*|world/OutsideWorld\\b.*)");

  /** The methods that return a daemon's own view, or reach its engine. */
  private static final Set<String> VIEWS = Set.of("status", "view", "input", "badSignatureCount");

  private static final JavaClasses CHECKS =
      new ClassFileImporter()
          .withImportOption(location -> location.matches(CHECK))
          .importPath("target/test-classes/heartbeat4j/sim");

  @Test
  void noCheckReadsAnEngine() {
    noClasses()
        .should()
        .dependOnClassesThat(belongToAnyOf(Engine.class, Node.class, EngineProgram.class))
        .check(CHECKS);
  }

  @Test
  void onlyTheChecksOfTheStatusReadIt() {
    noClasses()
        .that()
        .doNotBelongToAnyOf(
            VerdictCheck.class, StrayStorageCheck.class, OwnerReportCheck.class, Liveness.class)
        .should()
        .accessTargetWhere(describe("it is a daemon's view", CheckIndependenceTest::readsView))
        .check(CHECKS);
  }

  private static boolean readsView(JavaAccess<?> access) {
    JavaClass owner = access.getTargetOwner();
    return owner.isEquivalentTo(Verdicts.class)
        || ((owner.isEquivalentTo(Machine.class) || owner.isAssignableTo(NodeProgram.class))
            && VIEWS.contains(access.getName()));
  }
}
