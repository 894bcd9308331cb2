package heartbeat4j;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Checks the layering of the product's packages and the determinism of its core. A change to a
 * table here is a change of the architecture.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ArchitectureTest {
  /** The top-level packages. Each may use only those before it. */
  private static final List<String> LAYERS =
      List.of("protocol", "linux", "config", "balancer", "daemon", "tools");

  /**
   * Each package, followed by the project's packages that it may use; {@code x.*} is x with its
   * sub-packages. Only packages of earlier rows count, so dependencies cannot form a cycle. Every
   * row after {@code linux.threads} may use that package.
   */
  private static final String PACKAGES =
      """
      protocol.model
      protocol.model.resource         protocol.model
      protocol.model.policy           protocol.*
      protocol.model.status           protocol.*
      protocol.model.message          protocol.*
      protocol.model.step             protocol.*
      protocol.membership             protocol.*
      protocol.resources.address      protocol.*
      protocol.safety.resourcechange  protocol.*
      protocol.resources              protocol.*
      protocol.resources.admin        protocol.*
      protocol.safety.memberchange    protocol.*
      protocol.safety.voting          protocol.*
      protocol.safety.fencing         protocol.*
      protocol.placement              protocol.*
      protocol.ownership              protocol.*
      protocol.heartbeat3             protocol.*
      protocol.observer               protocol.*
      protocol.assessment             protocol.*
      protocol.node                   protocol.*
      protocol.plan                   protocol.*
      protocol.wire.auth
      protocol.wire                   protocol.* protocol.wire.auth
      protocol.replication.model      protocol.model
      protocol.replication.register   protocol.model protocol.replication.model
      protocol.replication.wire       protocol.model protocol.model.message \
                                      protocol.replication.model
      protocol.replication            protocol.model protocol.replication.*
      protocol.replication.status     protocol.model.* protocol.replication.model

      linux.threads
      linux.link
      linux.log                       protocol.*
      linux                           protocol.*
      linux.state                     protocol.* linux
      linux.process                   protocol.* linux linux.log
      linux.storage                   linux
      linux.database.cluster          protocol.* linux linux.process
      linux.database.settings         protocol.* linux linux.database.*
      linux.database.server           protocol.* linux linux.process linux.database.*
      linux.database.data             protocol.* linux linux.process linux.database.*
      linux.database.check            protocol.* linux linux.database.*
      linux.database.slots            protocol.* linux linux.database.*
      linux.database.setup            protocol.* linux linux.database.*
      linux.database                  protocol.* linux linux.database.*
      linux.netlink                   protocol.* linux
      linux.packet                    protocol.* linux linux.netlink
      linux.address                   protocol.* linux linux.netlink linux.packet

      config.diagnostics              protocol.model
      config.model                    protocol.* config.diagnostics
      config.syntax                   protocol.* config.diagnostics config.*
      config.secrets                  protocol.* config.diagnostics config.model
      config.host                     protocol.* config.diagnostics config.*
      config.explain                  protocol.* config.diagnostics config.*
      config.hacf                     protocol.* config.diagnostics config.*
      config.haresources              protocol.* config.diagnostics config.*
      config                          protocol.* config.diagnostics config.*

      balancer.model                  protocol.model config.diagnostics
      balancer.runtime                protocol.model balancer.model
      balancer.probe                  protocol.model linux balancer.model balancer.runtime
      balancer.health                 protocol.model balancer.model balancer.runtime
      balancer.dataplane              protocol.model linux balancer.model balancer.runtime
      balancer.nft                    protocol.model linux balancer.model balancer.runtime \
                                      balancer.dataplane
      balancer.ipvs                   protocol.model linux balancer.model balancer.runtime \
                                      balancer.dataplane
      balancer.config                 protocol.model config.diagnostics config.syntax \
                                      config.secrets balancer.model balancer.nft balancer.ipvs
      balancer                        protocol.model linux config.diagnostics balancer.*

      daemon.engine                   protocol.* protocol.wire.auth protocol.wire linux.log
      daemon.history                  protocol.* linux
      daemon.control                  protocol.*
      daemon.control.status           protocol.*
      daemon.control.plan             protocol.* config.model
      daemon.control.clientapi        protocol.* protocol.wire linux daemon.control.*
      daemon.monitoring               protocol.* linux.log config.model balancer daemon.control \
                                      daemon.control.status daemon.history
      daemon.runtime                  protocol.* linux.* linux.log config.model daemon.control.* \
                                      daemon.engine
      daemon.vip                      protocol.* linux.* config.model daemon.control.* \
                                      daemon.engine daemon.runtime
      daemon.clients                  protocol.* linux.* config.model daemon.engine daemon.history \
                                      daemon.runtime
      daemon.fencing                  protocol.* linux.* linux.log config.model daemon.control.* \
                                      daemon.engine daemon.runtime
      daemon.health                   protocol.* linux.* linux.log config.model daemon.control.* \
                                      daemon.engine daemon.runtime daemon.vip
      daemon.config                   protocol.* protocol.wire.auth protocol.wire linux.* \
                                      linux.link linux.log config.diagnostics config.* balancer.* \
                                      daemon.engine daemon.control
      daemon.link                     protocol.* linux.* linux.link linux.log config.model \
                                      daemon.engine daemon.runtime daemon.vip daemon.config
      daemon.storage                  protocol.* linux.* linux.log
      daemon.replication              protocol.* linux.* config.model
      daemon.resource                 protocol.* linux.* linux.log config.* config.diagnostics \
                                      balancer.* daemon.control.* daemon.engine daemon.runtime \
                                      daemon.vip daemon.config daemon.storage daemon.replication
      daemon                          protocol.* protocol.wire linux.* linux.link linux.log \
                                      config.* config.diagnostics balancer daemon.control.* \
                                      daemon.engine daemon.fencing daemon.health daemon.runtime \
                                      daemon.vip daemon.history daemon.monitoring daemon.*
      daemon.observer                 protocol.* linux.* linux.link linux.log config.* \
                                      config.diagnostics daemon.control.* daemon.engine \
                                      daemon.runtime daemon.config daemon.link daemon.resource \
                                      daemon

      tools.migrate.syntax            protocol.* config.diagnostics config.*
      tools.migrate.keepalived        protocol.* config.diagnostics config.* tools.migrate.*
      tools.migrate                   protocol.* config.diagnostics config.* balancer.model \
                                      balancer.config tools.migrate.*
      tools.common                    config.* daemon.control.* daemon.config
      tools.admin                     protocol.model protocol.model.resource \
                                      protocol.model.status daemon.control.* tools.common
      tools.history                   protocol.* config.* daemon.control.* daemon.config \
                                      daemon.history tools.common
      tools.status                    protocol.model protocol.model.resource protocol.model.status \
                                      daemon.control.* tools.common tools.history
      tools.config                    protocol.model protocol.model.status config.diagnostics \
                                      config.* daemon.control.* daemon.config tools.migrate.* \
                                      tools.common
      tools.plan                      protocol.* config.diagnostics config.* daemon.control.* \
                                      daemon.config tools.common tools.admin
      tools.decode                    protocol.model.message protocol.wire.auth protocol.wire
      tools.demo                      protocol.model.step linux daemon.history
      tools.remote                    protocol.membership linux config.model daemon.control \
                                      daemon.config
      tools.report                    protocol.* linux config.* balancer.config daemon.control \
                                      daemon.config tools.common tools.remote
      tools.agent                     protocol.* linux.* config.diagnostics config.* \
                                      daemon.control.* daemon.config daemon.health daemon.resource \
                                      tools.common tools.remote
      tools.cluster                   protocol.* linux linux.state config.diagnostics config.* \
                                      daemon.control.* tools.*
      tools.replica                   protocol.* linux linux.database.* config.diagnostics \
                                      config.* daemon.control.* tools.*
      tools                           protocol.model.status linux daemon.control.* daemon.config \
                                      daemon.resource daemon daemon.observer daemon.runtime \
                                      tools.*
      """;

  /** A pattern such as {@code linux.*} leaves out these packages and their sub-packages. */
  private static final List<String> SEPARATE =
      List.of("protocol.wire", "linux.link", "linux.log", "config.diagnostics", "tools.migrate");

  /**
   * Packages, each followed by the libraries that it may use, with their sub-packages. A package
   * without a row has that of its parent, and the row {@code *} applies to every package.
   */
  private static final String LIBRARIES =
      """
      *                   java.lang java.security java.time java.util com.google.errorprone
      protocol.model      java.nio.charset
      protocol.wire       java.io java.nio org.apache.commons.compress
      protocol.wire.auth  java.nio javax.crypto org.bouncycastle
      linux               java.io java.net java.nio org.apache.commons.exec
      linux.database      java.io java.net java.nio org.bouncycastle
      linux.link          java.io java.net java.nio
      linux.log           java.io java.net java.nio org.slf4j
      linux.threads
      config              java.net java.nio.charset
      config.diagnostics
      config.secrets      java.net java.nio.charset com.google.gson
      balancer            java.io java.net java.nio java.sql javax.naming javax.net \
                          org.aaa4j.radius javax.security.auth.x500 org.bouncycastle \
                          org.apache.commons.net org.apache.hc.core5 org.xbill.DNS \
                          redis.clients.jedis
      daemon              java.io java.net java.nio javax.xml.stream jdk.net com.google.gson
      daemon.clients      java.io java.net java.nio
      daemon.control      java.io java.net java.nio jdk.net com.google.gson
      daemon.engine       java.net
      daemon.fencing      java.io java.nio
      daemon.health       java.io java.nio
      daemon.history      java.io java.nio
      daemon.link         java.io java.net java.nio
      daemon.monitoring   java.io java.net java.nio io.prometheus org.apache.hc
      daemon.runtime      java.net java.nio
      daemon.storage      java.io java.net java.nio
      daemon.vip          java.io java.net java.nio
      tools               java.io java.net java.nio com.google.gson picocli \
                          org.apache.commons.compress
      tools.migrate       java.net java.nio.charset
      """;

  /** These packages only forward to the layers; see {@link EntryPointsTest}. */
  private static final List<String> ENTRY_POINTS =
      List.of("heartbeat4j.cli", "heartbeat4j.director.probe");

  private final LayerTable layers = new LayerTable(PACKAGES, SEPARATE, LIBRARIES);
  private final JavaClasses product = new ClassFileImporter().importPath("target/classes");

  @Test
  void rowsFollowTheOrderOfTheLayers() {
    assertEquals(LAYERS, layers.layers());
  }

  @Test
  void layerTableListsExactlyTheProductPackages() {
    Set<String> packages = new TreeSet<>();
    product.stream()
        .filter(type -> !type.getSimpleName().equals("package-info"))
        .forEach(type -> packages.add(type.getPackageName()));
    packages.removeAll(ENTRY_POINTS);

    assertEquals(new TreeSet<>(layers.packages()), packages);
  }

  @Test
  void packageDependenciesFollowTheLayerTable() {
    assertAll(layers.packages().stream().map(name -> () -> checkDependencies(name)));
  }

  private void checkDependencies(String name) {
    ArchitectureRules.useOnly(layers.allowedFor(name)).check(product.that(resideInAPackage(name)));
  }

  @Test
  void coreIsDeterministic() {
    ArchitectureRules.deterministic()
        .check(
            product.that(
                resideInAPackage("heartbeat4j.protocol..")
                    .and(resideOutsideOfPackage("heartbeat4j.protocol.wire.."))));
  }

  @Test
  void productStartsNoVirtualThread() {
    ArchitectureRules.noVirtualThreads().check(product);
  }

  @Test
  void onlyHelperProcessCreatesProcesses() {
    ArchitectureRules.processesHaveOneOwner().check(product);
  }

  @Test
  void onlyOnePackageCreatesThreads() {
    ArchitectureRules.noThreadCreation()
        .check(product.that(resideOutsideOfPackage("heartbeat4j.linux.threads")));
  }

  @Test
  void nativeCallsStayInTheSystemLayer() {
    ArchitectureRules.noNativeCalls()
        .check(product.that(resideOutsideOfPackage("heartbeat4j.linux..")));
  }

  /** The exceptions read /proc, or use root's own directories in /etc. */
  @Test
  void databaseFilesAreOpenedAndChangedOnlyAsTheirOwner() {
    Set<String> fileApis =
        Set.of(
            "Files",
            "File",
            "FileInputStream",
            "FileOutputStream",
            "RandomAccessFile",
            "DurableFile");
    String metadata =
        "is[A-Z].*|get[A-Z].*|exists|notExists|length|size|lastModified"
            + "|readAttributes|readSymbolicLink|toPath"
            + "|temporaryPath|describeCause";

    Set<String> users =
        product.that(resideInAPackage("heartbeat4j.linux.database..")).stream()
            .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
            .filter(call ->
                (fileApis.contains(call.getTargetOwner().getSimpleName())
                        && !call.getName().matches(metadata))
                    || call.getTarget().getFullName().contains("FileChannel.open"))
            .map(call -> call.getOriginOwner().getSimpleName() + "." + call.getOrigin().getName())
            .filter(name -> !name.startsWith("OwnerFiles."))
            .collect(Collectors.toSet());

    assertEquals(
        Set.of(
            "ClusterProcesses.named",
            "Entry.read",
            "DiskProbe.countWrites",
            "ServerPackage.isDpkgWorking",
            "DiskLayout.findMountInTheWay",
            "NamedLayout.read",
            "LayoutChange.writeAsRoot",
            "PostgresqlSetup.disableAutomaticStarts"),
        users);
  }

  @Test
  void durationArithmeticAvoidsBigDecimal() {
    ArchitectureRules.noSlowDurationArithmetic().check(product);
  }

  /** None of these commands can start a resource, move a vote or declare a node off. */
  @Test
  void placementGivesTheSafetyCoreOnlyHarmlessCommands() {
    var safetyCore =
        resideInAnyPackage(
            "..protocol.safety.voting",
            "..protocol.safety.fencing",
            "..protocol.safety.memberchange",
            "..protocol.safety.resourcechange");

    Set<String> commands =
        product.that(resideInAPackage("heartbeat4j.protocol.placement")).stream()
            .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
            .filter(call -> safetyCore.test(call.getTargetOwner()))
            .filter(call -> call.getTarget().getRawReturnType().isEquivalentTo(void.class))
            .filter(call -> !call.getName().equals("<init>"))
            .map(call -> call.getTargetOwner().getSimpleName() + "." + call.getName())
            .collect(Collectors.toSet());

    assertEquals(
        Set.of("Candidacy.release", "Candidacy.retryFailedStart", "PeerReport.clearStartFailure"),
        commands);
  }
}
