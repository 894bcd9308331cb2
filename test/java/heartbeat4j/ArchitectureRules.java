package heartbeat4j;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMembers;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.CompositeArchRule;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZonedDateTime;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.Timer;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.stream.Collectors;

/** The rules that {@link ArchitectureTest} applies to the product. */
final class ArchitectureRules {
  private ArchitectureRules() {}

  /** Permits only these packages; {@code x..} is x with its sub-packages. */
  static ArchRule useOnly(List<String> packages) {
    return classes()
        .should()
        .onlyDependOnClassesThat(resideInAnyPackage(packages.toArray(String[]::new)))
        .andShould(BytecodeConditions.nameOnlyClassesIn(packages))
        .as("classes use only the packages that the tables allow");
  }

  /** Forbids everything that can differ between two runs with the same events. */
  static ArchRule deterministic() {
    return CompositeArchRule.of(noEnvironment())
        .and(noRandomNumbers())
        .and(noHashOrder())
        .and(noConcurrency())
        .as("classes are deterministic");
  }

  private static ArchRule noEnvironment() {
    return forbid(
        belongToAnyOf(
                Clock.class,
                InstantSource.class,
                Instant.class,
                LocalDate.class,
                LocalDateTime.class,
                ZonedDateTime.class,
                System.Logger.class,
                Runtime.class,
                ProcessBuilder.class)
            .or(resideInAnyPackage("java.util.logging")),
        describe(
            "read the time or the environment, or print", ArchitectureRules::isEnvironmentAccess));
  }

  private static boolean isEnvironmentAccess(JavaAccess<?> access) {
    JavaClass owner = access.getTargetOwner();
    return owner.isEquivalentTo(System.class)
        ? !access.getName().equals("arraycopy")
        : owner.getPackageName().equals("java.time") && access.getName().equals("now");
  }

  private static ArchRule noRandomNumbers() {
    return forbid(
        belongToAnyOf(Random.class, SecureRandom.class, SplittableRandom.class)
            .or(resideInAnyPackage("java.util.random")),
        members(Math.class, "random")
            .or(members(UUID.class, "randomUUID"))
            .or(members(Collections.class, "shuffle")));
  }

  /**
   * A hashCode method may delegate to another one; other code may read only the hash code of a
   * String, which is specified and which every switch over strings uses.
   */
  private static ArchRule noHashOrder() {
    DescribedPredicate<JavaAccess<?>> outsideHashCode =
        describe("outside hashCode", it -> !it.getOrigin().getName().equals("hashCode"));
    return forbid(
        belongToAnyOf(HashMap.class, HashSet.class, IdentityHashMap.class, WeakHashMap.class),
        named("hashCode")
            .and(DescribedPredicate.not(members(String.class, "hashCode")))
            .or(members(Objects.class, "hash"))
            .and(outsideHashCode)
            .or(members(Set.class, "of", "copyOf"))
            .or(members(Map.class, "of", "ofEntries", "copyOf"))
            .or(members(Collectors.class, "toSet", "toMap", "groupingBy"))
            .or(members(Collectors.class, "toUnmodifiableSet", "toUnmodifiableMap")));
  }

  private static ArchRule noConcurrency() {
    ArchRule noThreads =
        forbid(
            belongToAnyOf(Thread.class).or(resideInAnyPackage("java.util.concurrent..")),
            named("parallel", "parallelStream"));
    return CompositeArchRule.of(noThreads)
        .and(noMembers().should().haveModifier(JavaModifier.VOLATILE))
        .and(noMembers().should().haveModifier(JavaModifier.SYNCHRONIZED))
        .and(classes().should(BytecodeConditions.haveNoSynchronizedBlock()));
  }

  /** See JDK-8369227 and JDK-8373120; the latter is fixed in 25.0.4. */
  static ArchRule noVirtualThreads() {
    return noClasses()
        .should()
        .accessTargetWhere(
            named("ofVirtual", "startVirtualThread", "newVirtualThreadPerTaskExecutor"))
        .because("some releases of Java 25 leave a virtual thread blocked forever");
  }

  static ArchRule noNativeCalls() {
    return noClasses()
        .should()
        .dependOnClassesThat(resideInAnyPackage("java.lang.foreign.."))
        .because("a wrong native call corrupts memory, so all of them are in one place");
  }

  /** ProcessLauncher passes its call of commons-exec to HelperProcess. */
  static ArchRule processesHaveOneOwner() {
    return noClasses()
        .that()
        .haveNameNotMatching(".*[.]linux[.](HelperProcess|process[.]ProcessLauncher)")
        .should()
        .dependOnClassesThat()
        .haveNameMatching("java[.]lang[.]ProcessBuilder.*|org[.]apache[.]commons[.]exec.*")
        .orShould()
        .accessTargetWhere(members(Runtime.class, "exec"))
        .because("HelperProcess handles shortages, timeouts and the size of the output");
  }

  /** Every other start of a thread, also in an executor, throws when the host is short of tasks. */
  static ArchRule noThreadCreation() {
    DescribedPredicate<JavaAccess<?>> commonPool =
        describe(
            "run a task in the common pool",
            it ->
                it.getTargetOwner().isAssignableTo(CompletionStage.class)
                    && it.getName().endsWith("Async")
                    && it.getTarget() instanceof CodeUnitAccessTarget method
                    && method.getRawParameterTypes().stream()
                        .noneMatch(type -> type.isEquivalentTo(Executor.class)));
    return forbid(
            belongToAnyOf(Executors.class, ForkJoinPool.class, Timer.class),
            members(Thread.class, "<init>", "ofPlatform", "start")
                .or(members(ThreadPoolExecutor.class, "<init>"))
                .or(members(ScheduledThreadPoolExecutor.class, "<init>"))
                .or(members(CompletableFuture.class, "delayedExecutor"))
                .or(named("parallel", "parallelStream"))
                .or(commonPool))
        .as("only the package linux.threads creates threads and executors");
  }

  /** The class Durations has replacements for these methods. */
  static ArchRule noSlowDurationArithmetic() {
    return noClasses()
        .should()
        .accessTargetWhere(members(Duration.class, "multipliedBy", "dividedBy", "negated", "abs"))
        .because("the first call initialises BigDecimal, which delays the event loop");
  }

  private static ArchRule forbid(
      DescribedPredicate<JavaClass> types, DescribedPredicate<JavaAccess<?>> accesses) {
    return noClasses().should().dependOnClassesThat(types).orShould().accessTargetWhere(accesses);
  }

  private static DescribedPredicate<JavaAccess<?>> members(Class<?> owner, String... names) {
    DescribedPredicate<JavaAccess<?>> owned =
        describe(
            "the owner is " + owner.getName(), it -> it.getTargetOwner().isEquivalentTo(owner));
    return owned.and(named(names));
  }

  private static DescribedPredicate<JavaAccess<?>> named(String... names) {
    List<String> list = List.of(names);
    return describe("the name is in " + list, it -> list.contains(it.getName()));
  }
}
