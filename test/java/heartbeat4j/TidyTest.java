package heartbeat4j;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ImportTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * Keeps the layering of the packages, the ban list of the core and the size limits. Think hard
 * about the architecture before changing a table here.
 */
class TidyTest {
    private static final Path MAIN = Path.of("src/main/java");
    private static final Path TEST = Path.of("test/java");

    private static final int METHOD_LINES_MAX = 60;
    private static final int COLUMNS_MAX = 100;

    /**
     * Each package, followed by the project's packages that it may import; {@code x.*} is x with
     * its sub-packages. Only packages of earlier rows count, so dependencies cannot form a cycle.
     */
    private static final Map<String, List<String>> DEPENDENCIES =
            dependencies(
                    """
            core
            core.resource       core
            core.policy         core.*
            core.status         core.*
            core.message        core.*
            core.step           core.*
            core.membership     core.*
            core.address        core.*
            core.groups         core.*
            core.admin          core.*
            core.ownership      core.*
            core.heartbeat3     core.*
            core.observer       core.*
            core.assessment     core.*
            core.node           core.*
            core.plan           core.*
            auth
            wire                core.*
            link
            log                 core.*
            engine              core.* auth wire log
            host                core.*
            host.state          core.* host
            host.process        core.* host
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
            control.clientapi   core.* wire control.*
            director.model      core diagnostics
            director.runtime    core director.model
            director.probe      core director.model director.runtime
            director.health     core director.model director.runtime
            director.dataplane  core director.model director.runtime
            director.nft        core director.model director.runtime director.dataplane
            director.ipvs       core director.model director.runtime director.dataplane
            director.config     core diagnostics director.model director.nft director.ipvs
            director            core diagnostics director.*
            migrate.syntax      core.* diagnostics config.*
            migrate.keepalived  core.* diagnostics config.* migrate.*
            migrate             core.* diagnostics config.* director.model director.config \
                                migrate.*
            monitoring          core.* config.model control control.status director log history
            runtime             core.* config.model control.* engine host.* log
            vip                 core.* config.model control.* engine host.* runtime
            fencing             core.* config.model control.* host.* log runtime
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
            cli.admin           control.* cli.common
            cli.history         core.step control.* history cli.common
            cli.status          control.* cli.common cli.history
            cli.config          diagnostics config.* control.* daemon.config migrate.* cli.common
            cli.plan            core.* diagnostics config.* control.* daemon.config cli.common
            cli.decode          core.message auth wire
            cli.demo
            cli                 control.* daemon.* runtime cli.*
            """);

    /** The test packages that mirror no package of the product. */
    private static final List<String> TEST_ONLY = List.of("", "sim", "live", "vm");

    /** Top-level package to the libraries that it may import, besides {@link #ALWAYS_ALLOWED}. */
    private static final Map<String, String> OUTSIDE =
            Map.ofEntries(
                    Map.entry("core", ""),
                    Map.entry("auth", "org\\.bouncycastle\\..*|java\\.nio\\.charset\\..*"),
                    Map.entry("link", "java\\.(nio|net|io)\\..*"),
                    Map.entry(
                            "wire", "org\\.apache\\.commons\\.compress\\..*|java\\.(io|nio)\\..*"),
                    Map.entry("config", "java\\.nio\\.charset\\..*|java\\.net\\..*"),
                    Map.entry(
                            "host", "org\\.apache\\.commons\\.exec\\..*|java\\.(io|nio|net)\\..*"),
                    Map.entry(
                            "control",
                            "java\\.(io|nio|net)\\..*|jdk\\.net\\..*|com\\.google\\.gson\\..*"),
                    Map.entry("log", "org\\.slf4j\\..*|java\\.(io|nio|net)\\..*"),
                    Map.entry(
                            "director",
                            "java\\.(io|nio|net|sql)\\..*|javax\\.(naming|net)\\..*"
                                    + "|org\\.xbill\\.DNS\\..*"
                                    + "|org\\.apache\\.(commons\\.net|hc\\.core5)\\..*"
                                    + "|org\\.aaa4j\\.radius\\..*"
                                    + "|redis\\.clients\\.jedis\\..*"),
                    Map.entry(
                            "monitoring",
                            "java\\.(io|nio|net)\\..*|io\\.prometheus\\..*|org\\.apache\\.hc\\..*"),
                    Map.entry("history", "java\\.(io|nio)\\..*"),
                    Map.entry("engine", "java\\.net\\..*"),
                    Map.entry("runtime", "java\\.(nio|net)\\..*"),
                    Map.entry("vip", "java\\.(io|nio|net)\\..*"),
                    Map.entry("health", "java\\.(io|nio)\\..*"),
                    Map.entry("fencing", "org\\.apache\\.commons\\.exec\\..*|java\\.(io|nio)\\..*"),
                    Map.entry("migrate", "java\\.nio\\.charset\\..*|java\\.net\\..*"),
                    Map.entry(
                            "daemon",
                            "java\\.(io|nio|net)\\..*|com\\.google\\.gson\\..*"
                                    + "|javax\\.xml\\.stream\\..*|jdk\\.net\\..*"),
                    Map.entry(
                            "cli",
                            "picocli\\..*|java\\.(io|nio|net)\\..*|com\\.google\\.gson\\..*"));

    private static final Pattern ALWAYS_ALLOWED =
            Pattern.compile("java\\.(util|time|lang|security)\\..*|com\\.google\\.errorprone\\..*");

    /** What would make the core read the world or iterate in an order that differs between runs. */
    private static final Pattern BANNED_IN_CORE =
            Pattern.compile(
                    "\\b(Set\\.of|Set\\.copyOf|Map\\.of|Map\\.ofEntries|Map\\.copyOf"
                            + "|HashMap|HashSet"
                            + "|IdentityHashMap|WeakHashMap|ConcurrentHashMap|System\\.\\w+Time\\w*"
                            + "|System\\.nanoTime|Instant|LocalDate\\w*|ZonedDateTime|Clock|Random"
                            + "|SecureRandom|ThreadLocalRandom|Math\\.random|UUID\\.randomUUID"
                            + "|parallelStream|parallel\\(\\)|Thread|synchronized|volatile|Logger"
                            + "|toUnmodifiableSet|toUnmodifiableMap|toSet\\(|toMap\\(|groupingBy\\("
                            + "|hashCode\\(\\)|identityHashCode"
                            + "|System\\.(out|err|getenv|getProperty))\\b");

    private static final List<Source> SOURCES = new ArrayList<>();

    record Source(Path file, CompilationUnitTree tree, List<String> lines, boolean main) {
        /** Without the root package, such as "host.netlink". */
        String packageName() {
            return tree.getPackageName().toString().replaceFirst("heartbeat4j\\.?", "");
        }

        String layer() {
            return packageName().replaceFirst("\\..*", "");
        }
    }

    private static Map<String, List<String>> dependencies(String table) {
        Map<String, List<String>> allowed = new LinkedHashMap<>();
        for (String row : table.lines().toList()) {
            List<String> words = List.of(row.strip().split(" +"));
            String patterns =
                    String.join("|", words.subList(1, words.size())).replace(".*", "(\\.\\w+)*");
            allowed.put(
                    words.getFirst(),
                    allowed.keySet().stream().filter(it -> it.matches(patterns)).toList());
        }
        return allowed;
    }

    @BeforeAll
    static void parseAllSources() throws IOException {
        for (Path root : List.of(MAIN, TEST)) {
            try (Stream<Path> walk = Files.walk(root)) {
                List<Path> files =
                        walk.filter(f -> f.toString().endsWith(".java")).sorted().toList();
                parse(root, files);
            }
        }
        assertFalse(SOURCES.isEmpty());
    }

    private static Trees trees;
    private static final Map<CompilationUnitTree, SourcePositions> POSITIONS =
            new java.util.HashMap<>();

    private static void parse(Path root, List<Path> files) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, null);
        JavacTask task =
                (JavacTask)
                        compiler.getTask(
                                null,
                                manager,
                                null,
                                List.of("-proc:none"),
                                null,
                                manager.getJavaFileObjectsFromPaths(files));
        trees = Trees.instance(task);
        for (CompilationUnitTree tree : task.parse()) {
            Path file =
                    Path.of("").toAbsolutePath().relativize(Path.of(tree.getSourceFile().toUri()));
            SOURCES.add(new Source(file, tree, Files.readAllLines(file), root.equals(MAIN)));
            POSITIONS.put(tree, trees.getSourcePositions());
        }
    }

    @Test
    void packagesImportOnlyWhatTheTableAllows() {
        List<String> wrong = new ArrayList<>();
        for (Source source : SOURCES) {
            if (source.main()) {
                source.tree().getImports().forEach(i -> checkImport(source, i, wrong));
                checkQualifiedNames(source, wrong);
            }
        }
        assertEquals(List.of(), wrong);
    }

    private static void checkImport(Source source, ImportTree imported, List<String> wrong) {
        String name = imported.getQualifiedIdentifier().toString();
        String layer = source.layer();
        Matcher own = QUALIFIED.matcher(name);
        boolean allowed;
        if (own.lookingAt()) {
            allowed = mayUse(source, own.group(1));
        } else {
            allowed =
                    (ALWAYS_ALLOWED.matcher(name).matches()
                                    && !(layer.equals("core")
                                            && name.startsWith("java.util.concurrent")))
                            || name.matches(OUTSIDE.get(layer));
        }
        if (!allowed) {
            wrong.add(source.file() + " must not import " + name);
        }
    }

    private static boolean mayUse(Source source, String other) {
        String own = source.packageName();
        return other.equals(own) || DEPENDENCIES.getOrDefault(own, List.of()).contains(other);
    }

    /** The qualified name of one of the project's classes; group 1 is its package. */
    private static final Pattern QUALIFIED =
            Pattern.compile("(?<![\\w.\"])heartbeat4j\\.([a-z][a-z0-9.]*)\\.[A-Z]\\w*");

    /** A name written out in the code counts like an import. */
    private static void checkQualifiedNames(Source source, List<String> wrong) {
        for (String line : source.lines()) {
            if (line.startsWith("import ") || line.strip().startsWith("*")) {
                continue;
            }
            Matcher matcher = QUALIFIED.matcher(line);
            while (matcher.find()) {
                if (!mayUse(source, matcher.group(1))) {
                    wrong.add(source.file() + " must not use " + matcher.group());
                }
            }
        }
    }

    @Test
    void everyPackageIsInTheTableAndSaysItsJobInOneSentence() throws IOException {
        assertEquals(new TreeSet<>(DEPENDENCIES.keySet()), packages(Source::main));
        for (String name : DEPENDENCIES.keySet()) {
            Path folder = MAIN.resolve("heartbeat4j").resolve(name.replace('.', '/'));
            String text = Files.readString(folder.resolve("package-info.java"));
            assertTrue(text.matches("(?s)/\\*\\*\\s.*\\.\\s*\\*/\\s+package .*"), name);
        }
    }

    @Test
    void theArchitecturePageListsEveryPackage() throws IOException {
        String page = Files.readString(Path.of("src/site/markdown/developers.md"));

        assertEquals(
                List.of(),
                DEPENDENCIES.keySet().stream()
                        .filter(it -> !page.contains("| `" + it + "` |"))
                        .toList());
    }

    @Test
    void testPackagesMirrorThoseOfTheProduct() {
        Set<String> unmatched = packages(source -> !source.main());
        unmatched.removeAll(DEPENDENCIES.keySet());
        unmatched.removeAll(TEST_ONLY);

        assertEquals(Set.of(), unmatched);
    }

    private static Set<String> packages(Predicate<Source> where) {
        return SOURCES.stream()
                .filter(where)
                .map(Source::packageName)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Test
    void noClassNameExistsTwice() {
        Set<String> seen = new TreeSet<>();
        List<Path> repeated = new ArrayList<>();
        for (Source source : SOURCES) {
            String name = source.file().getFileName().toString();
            if (!name.equals("package-info.java") && !seen.add(name)) {
                repeated.add(source.file());
            }
        }
        assertEquals(List.of(), repeated);
    }

    @Test
    void coreIsDeterministic() {
        assertEquals(
                List.of(), found(BANNED_IN_CORE, it -> it.main() && it.layer().equals("core")));
    }

    /**
     * Some releases of Java 25 leave a virtual thread parked or blocked for ever (JDK-8369227 and
     * JDK-8373120, the last one mended in 25.0.4), and with it the script that was to take over.
     */
    @Test
    void nothingWaitsForAVirtualThread() {
        Pattern virtual = Pattern.compile("ofVirtual|startVirtualThread|VirtualThreadPerTask");
        assertEquals(List.of(), found(virtual, Source::main));
    }

    /** The first call initialises BigDecimal, which would delay the event loop; see Durations. */
    @Test
    void durationArithmeticAvoidsBigDecimal() {
        Pattern slow = Pattern.compile("multipliedBy|dividedBy|\\.(negated|abs)\\(\\)");
        assertEquals(List.of(), found(slow, Source::main));
    }

    /** This includes the product's code, because tests call it; see {@link Parallel}. */
    @Test
    void noParallelStreamRunsInJUnitsThreadPool() {
        assertEquals(List.of(), found(Pattern.compile("\\.parallel(Stream)?\\("), _ -> true));
    }

    /**
     * A check that matches wording stops checking when the wording changes. Scenario reads its own
     * syntax, and Heartbeat3Jobs a script's output.
     */
    @Test
    void theSimulatorMatchesNoWording() {
        // String literals have been removed from the lines, which leaves empty parentheses.
        Pattern match =
                Pattern.compile(
                        "\\.(contains|startsWith|endsWith|matches)\\(\\)|Pattern\\.compile");
        Pattern exempt = Pattern.compile("(Test|/Scenario|/Heartbeat3Jobs)\\.java$");
        Predicate<Source> checks =
                it -> it.layer().equals("sim") && !exempt.matcher(it.file().toString()).find();
        assertEquals(List.of(), found(match, checks));
    }

    private static List<String> found(Pattern banned, Predicate<Source> where) {
        List<String> wrong = new ArrayList<>();
        for (Source source : SOURCES) {
            if (where.test(source)) {
                for (int i = 0; i < source.lines().size(); i++) {
                    String line = source.lines().get(i);
                    String code = line.replaceAll("\"(\\\\.|[^\"])*\"|//.*|^\\s*/?\\*.*", "");
                    if (banned.matcher(code).find()) {
                        wrong.add(source.file() + ":" + (i + 1) + ": " + line.strip());
                    }
                }
            }
        }
        return wrong;
    }

    @Test
    void methodsAndLinesKeepTheirSize() {
        List<String> wrong = new ArrayList<>();
        for (Source source : SOURCES) {
            for (int i = 0; i < source.lines().size(); i++) {
                if (source.lines().get(i).length() > COLUMNS_MAX) {
                    wrong.add(source.file() + ":" + (i + 1) + " is longer than " + COLUMNS_MAX);
                }
            }
            methodLines(source)
                    .forEach(
                            (name, lines) -> {
                                if (lines > METHOD_LINES_MAX) {
                                    wrong.add(
                                            source.file()
                                                    + ": "
                                                    + name
                                                    + " has "
                                                    + lines
                                                    + " lines");
                                }
                            });
        }
        assertEquals(List.of(), wrong);
    }

    private static Map<String, Integer> methodLines(Source source) {
        Map<String, Integer> lines = new TreeMap<>();
        SourcePositions positions = POSITIONS.get(source.tree());
        new TreeScanner<Void, Void>() {
            @Override
            public Void visitMethod(MethodTree method, Void unused) {
                long start = positions.getStartPosition(source.tree(), method);
                long end = positions.getEndPosition(source.tree(), method);
                if (start >= 0 && end >= 0) {
                    var map = source.tree().getLineMap();
                    int count = (int) (map.getLineNumber(end) - map.getLineNumber(start) + 1);
                    lines.merge(
                            method.getName() + "@" + map.getLineNumber(start), count, Math::max);
                }
                return super.visitMethod(method, unused);
            }
        }.scan(source.tree(), null);
        return lines;
    }

    @Test
    void everyTypeOfTheProductSaysItsJob() {
        List<String> wrong = new ArrayList<>();
        for (Source source : SOURCES) {
            if (!source.main()) {
                continue;
            }
            SourcePositions positions = POSITIONS.get(source.tree());
            for (var type : source.tree().getTypeDecls()) {
                if (type instanceof ClassTree named) {
                    long start = positions.getStartPosition(source.tree(), named);
                    int line = (int) source.tree().getLineMap().getLineNumber(start);
                    String before = String.join("\n", source.lines().subList(0, line - 1));
                    if (!before.stripTrailing().endsWith("*/")) {
                        wrong.add(source.file() + ": " + named.getSimpleName() + " has no comment");
                    }
                }
            }
        }
        assertEquals(List.of(), wrong);
    }

    @Test
    void nothingIsLeftOpenInTheText() {
        List<String> wrong = new ArrayList<>();
        Pattern open = Pattern.compile("\\b(TO" + "DO|FIX" + "ME|XX" + "X)\\b");
        for (Source source : SOURCES) {
            for (int i = 0; i < source.lines().size(); i++) {
                if (open.matcher(source.lines().get(i)).find()) {
                    wrong.add(source.file() + ":" + (i + 1));
                }
            }
        }
        assertEquals(List.of(), wrong);
    }
}
