package heartbeat4j;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks the source files of the product and the tests; see also {@link ArchitectureTest}. */
class TidyTest {
  private static final Path MAIN = Path.of("src/main/java");
  private static final Path TEST = Path.of("test/java");

  private static final int METHOD_LINES_MAX = 60;
  private static final int COLUMNS_MAX = 100;

  /** The test packages that, with their subpackages, mirror no package of the product. */
  private static final List<String> TEST_ONLY = List.of("", "sim", "live", "vm");

  private static final Pattern TWO_WORDS = Pattern.compile("[A-Za-z]{2}:? [A-Za-z]{2}");
  private static final Pattern SEARCH_METHOD =
      Pattern.compile(
          "compile|contains|(starts|ends)With|equals|indexOf|lastIndexOf|matches|replace.*|split");

  /** The classes that may search a text for a phrase, by the kind of text. */
  private static final String PHRASE_READERS =
      // The output of other programs, and the errors of the system and of libraries.
      "AgentChecks ControlClient DirectorPrograms FenceAgentApi Firewall FirewallRules IpvsListing"
          + " Libc LinkFailures NftProcess ProbeRunner ResourceStatus ScriptRun SqlProbe StatusText"
          + " ControlData DataRewind LoginCheck ServerControl WalDirectory"
          // The directives of configuration files.
          + " AccessRules ClusterFiles KeepalivedImport ServerPoolReader"
          // Fixed markers in a file, a stream or a field, which writer and reader share.
          + " CreationCheck Heartbeat3Notes HistoryService KeyRotation ProcessTransport ScriptText"
          + " PsqlSession ResourceAdapters SecretValues StrayChecks VersionFloor";

  private static final List<Source> SOURCES = new ArrayList<>();

  record Source(Path file, CompilationUnitTree tree, List<String> lines, boolean main) {
    /** Without the root package, such as "linux.netlink". */
    String packageName() {
      return tree.getPackageName().toString().replaceFirst("heartbeat4j\\.?", "");
    }

    String layer() {
      return packageName().replaceFirst("\\..*", "");
    }
  }

  @BeforeAll
  static void parseAllSources() throws IOException {
    for (Path root : List.of(MAIN, TEST)) {
      try (Stream<Path> walk = Files.walk(root)) {
        List<Path> files = walk.filter(f -> f.toString().endsWith(".java")).sorted().toList();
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
      Path file = Path.of("").toAbsolutePath().relativize(Path.of(tree.getSourceFile().toUri()));
      SOURCES.add(new Source(file, tree, Files.readAllLines(file), root.equals(MAIN)));
      POSITIONS.put(tree, trees.getSourcePositions());
    }
  }

  @Test
  void everyPackageOfTheProductIsDescribed() {
    Set<String> undescribed = packages(Source::main);
    undescribed.removeAll(
        packages(it ->
            it.main()
                && it.file().endsWith("package-info.java")
                && it.lines().getFirst().startsWith("/**")));

    assertEquals(Set.of(), undescribed);
  }

  @Test
  void testPackagesMirrorThoseOfTheProduct() {
    Set<String> unmatched = packages(source -> !source.main());
    unmatched.removeAll(packages(Source::main));
    unmatched.removeIf(name -> TEST_ONLY.contains(name.replaceFirst("\\..*", "")));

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
  void simulatorChecksDoNotMatchMessageText() {
    // String literals have been removed from the lines, which leaves empty parentheses.
    Pattern match =
        Pattern.compile("\\.(contains|startsWith|endsWith|matches)\\(\\)|Pattern\\.compile");
    Pattern exempt = Pattern.compile("(Test|/Scenario|/Heartbeat3Jobs)\\.java$");
    Predicate<Source> checks =
        it -> it.layer().equals("sim") && !exempt.matcher(it.file().toString()).find();
    assertEquals(List.of(), found(match, checks));
  }

  /** Such code stops working when a message is reworded; a code or a flag does not. */
  @Test
  void productDoesNotSearchItsOwnMessagesForPhrases() {
    Set<String> phraseConstants = new TreeSet<>();
    scanProduct((owner, node) -> {
      if (node instanceof VariableTree field
          && field.getModifiers().getFlags().contains(Modifier.STATIC)
          && isPhrase(field.getInitializer())) {
        phraseConstants.add(owner + "." + field.getName());
      }
    });
    Set<String> searching = new TreeSet<>();
    scanProduct((owner, node) -> {
      if (node instanceof MethodInvocationTree call
          && call.getMethodSelect() instanceof MemberSelectTree method
          && SEARCH_METHOD.matcher(method.getIdentifier()).matches()
          && !call.getArguments().isEmpty()) {
        Tree sought = call.getArguments().getFirst();
        if (isPhrase(sought)
            || phraseConstants.contains(sought.toString())
            || phraseConstants.contains(owner + "." + sought)) {
          searching.add(owner);
        }
      }
    });

    assertEquals(new TreeSet<>(List.of(PHRASE_READERS.split(" "))), searching);
  }

  /** Whether this is a string literal with two words in a row, or a concatenation with one. */
  private static boolean isPhrase(Tree expression) {
    if (expression instanceof BinaryTree sum) {
      return isPhrase(sum.getLeftOperand()) || isPhrase(sum.getRightOperand());
    }
    return expression instanceof LiteralTree literal
        && literal.getValue() instanceof String text
        && TWO_WORDS.matcher(text).find();
  }

  /** Visits each node of the product, with the name of its top-level class. */
  private static void scanProduct(BiConsumer<String, Tree> visitor) {
    for (Source source : SOURCES.stream().filter(Source::main).toList()) {
      String owner = source.file().getFileName().toString().replace(".java", "");
      new TreeScanner<Void, Void>() {
        @Override
        public Void scan(Tree node, Void unused) {
          visitor.accept(owner, node);
          return super.scan(node, null);
        }
      }.scan(source.tree(), null);
    }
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
  void methodsAndLinesStayWithinTheLengthLimits() {
    List<String> wrong = new ArrayList<>();
    for (Source source : SOURCES) {
      for (int i = 0; i < source.lines().size(); i++) {
        if (source.lines().get(i).length() > COLUMNS_MAX) {
          wrong.add(source.file() + ":" + (i + 1) + " is longer than " + COLUMNS_MAX);
        }
      }
      methodLines(source)
          .forEach((name, lines) -> {
            if (lines > METHOD_LINES_MAX) {
              wrong.add(source.file() + ": " + name + " has " + lines + " lines");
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
          lines.merge(method.getName() + "@" + map.getLineNumber(start), count, Math::max);
        }
        return super.visitMethod(method, unused);
      }
    }.scan(source.tree(), null);
    return lines;
  }
}
