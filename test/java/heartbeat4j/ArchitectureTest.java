package heartbeat4j;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Checks the layering of the product's packages and the determinism of its core. A change to a
 * table here is a change of the architecture.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ArchitectureTest {
    /**
     * Each package, followed by the project's packages that it may use; {@code x.*} is x with its
     * sub-packages. Only packages of earlier rows count, so dependencies cannot form a cycle. Every
     * row after {@code threads} may use that package.
     */
    private static final String PACKAGES =
            """
            core
            core.resource       core
            core.policy         core.*
            core.status         core.*
            core.message        core.*
            core.step           core.*
            core.membership     core.*
            core.address        core.*
            core.resourcechange core.*
            core.groups         core.*
            core.admin          core.*
            core.memberchange   core.*
            core.voting         core.*
            core.fencing        core.*
            core.placement      core.*
            core.ownership      core.*
            core.heartbeat3     core.*
            core.observer       core.*
            core.assessment     core.*
            core.node           core.*
            core.plan           core.*
            threads
            auth
            wire                core.*
            link
            log                 core.*
            engine              core.* auth wire log
            host                core.*
            host.state          core.* host
            host.process        core.* host log
            host.netlink        core.* host
            host.packet         core.* host host.netlink
            host.address        core.* host host.netlink host.packet
            history             core.* host
            diagnostics         core
            config.model        core.* diagnostics
            config.syntax       core.* diagnostics config.*
            config.host         core.* diagnostics config.*
            config.explain      core.* diagnostics config.*
            config.hacf         core.* diagnostics config.*
            config.haresources  core.* diagnostics config.*
            config              core.* diagnostics config.*
            control             core.*
            control.status      core.*
            control.plan        core.* config.model
            control.clientapi   core.* wire control.* host
            director.model      core diagnostics
            director.runtime    core director.model
            director.probe      core director.model director.runtime host
            director.health     core director.model director.runtime
            director.dataplane  core director.model director.runtime
            director.nft        core director.model director.runtime director.dataplane host
            director.ipvs       core director.model director.runtime director.dataplane host
            director.config     core diagnostics director.model director.nft director.ipvs
            director            core diagnostics director.* host
            migrate.syntax      core.* diagnostics config.*
            migrate.keepalived  core.* diagnostics config.* migrate.*
            migrate             core.* diagnostics config.* director.model director.config \
                                migrate.*
            monitoring          core.* config.model control control.status director log history
            runtime             core.* config.model control.* engine host.* log
            vip                 core.* config.model control.* engine host.* runtime
            fencing             core.* config.model control.* engine host.* log runtime
            health              core.* config.model control.* engine host.* log runtime vip
            daemon.config       core.* diagnostics auth config.* director.* engine host.* link log \
                                control wire
            daemon.resource     core.* config.* control.* director.* engine host.* log runtime vip \
                                diagnostics daemon.config
            daemon              core.* config.* control.* engine fencing health host.* link log \
                                runtime vip wire diagnostics director history monitoring daemon.*
            daemon.observer     core.* config.* control.* engine host.* link log runtime \
                                diagnostics daemon.*
            cli.common          config.* control.* daemon.config
            cli.admin           core.status control.* cli.common
            cli.history         core.step control.* history cli.common
            cli.status          core core.status control.* cli.common cli.history
            cli.config          core.status diagnostics config.* control.* daemon.config \
                                migrate.* cli.common
            cli.plan            core.* diagnostics config.* control.* daemon.config cli.common
            cli.decode          core.message auth wire
            cli.demo            host
            cli.remote          config.model control daemon.config host
            cli.report          core.* config.* control host director.config daemon.config \
                                cli.common cli.remote
            cli.agent           core.* diagnostics config.* control.* daemon.config host.* \
                                cli.common cli.remote
            cli.cluster         core.* diagnostics config.* control.* host cli.*
            cli                 core.status control.* daemon.* runtime cli.* host
            """;

    /**
     * Top-level packages, each followed by the libraries that it may use, with their sub-packages.
     * The row {@code *} applies to every package.
     */
    private static final String LIBRARIES =
            """
            *           java.lang java.security java.time java.util com.google.errorprone
            auth        java.nio.charset org.bouncycastle
            cli         java.io java.net java.nio com.google.gson picocli \
                        org.apache.commons.compress
            config      java.net java.nio.charset
            control     java.io java.net java.nio jdk.net com.google.gson
            daemon      java.io java.net java.nio javax.xml.stream jdk.net com.google.gson
            director    java.io java.net java.nio java.sql javax.naming javax.net org.aaa4j.radius \
                        javax.security.auth.x500 org.bouncycastle \
                        org.apache.commons.net org.apache.hc.core5 org.xbill.DNS redis.clients.jedis
            engine      java.net
            fencing     java.io java.nio
            health      java.io java.nio
            history     java.io java.nio
            host        java.io java.net java.nio org.apache.commons.exec
            link        java.io java.net java.nio
            log         java.io java.net java.nio org.slf4j
            migrate     java.net java.nio.charset
            monitoring  java.io java.net java.nio io.prometheus org.apache.hc
            runtime     java.net java.nio
            vip         java.io java.net java.nio
            wire        java.io java.nio org.apache.commons.compress
            """;

    private final LayerTable layers = new LayerTable(PACKAGES, LIBRARIES);
    private final JavaClasses product = new ClassFileImporter().importPath("target/classes");

    @Test
    void layerTableListsExactlyTheProductPackages() {
        Set<String> packages = new TreeSet<>();
        product.forEach(type -> packages.add(type.getPackageName()));

        assertEquals(new TreeSet<>(layers.packages()), packages);
    }

    @Test
    void packageDependenciesFollowTheLayerTable() {
        assertAll(layers.packages().stream().map(name -> () -> checkDependencies(name)));
    }

    private void checkDependencies(String name) {
        ArchitectureRules.useOnly(layers.allowedFor(name))
                .check(product.that(resideInAPackage(name)));
    }

    @Test
    void coreIsDeterministic() {
        ArchitectureRules.deterministic()
                .check(product.that(resideInAPackage("heartbeat4j.protocol..").and(resideOutsideOfPackage("heartbeat4j.protocol.wire.."))));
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
                        .filter(
                                call ->
                                        call.getTarget()
                                                .getRawReturnType()
                                                .isEquivalentTo(void.class))
                        .filter(call -> !call.getName().equals("<init>"))
                        .map(call -> call.getTargetOwner().getSimpleName() + "." + call.getName())
                        .collect(Collectors.toSet());

        assertEquals(
                Set.of(
                        "Candidacy.release",
                        "Candidacy.retryFailedStart",
                        "PeerReport.clearStartFailure"),
                commands);
    }
}
