package heartbeat4j.tools.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.balancer.config.DirectorFileParser;
import heartbeat4j.balancer.config.HostResolver;
import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.config.diagnostics.Severity;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.syntax.PlainText;
import heartbeat4j.tools.migrate.KeepalivedImport.Input;
import heartbeat4j.tools.migrate.syntax.ImportCoverage;
import heartbeat4j.tools.migrate.syntax.IncludeResolver;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.statistics.Statistics;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What an import writes passes the validation of {@code ha check}, or the import says why not. */
@Tag("slow")
@net.jqwik.api.Tag("slow")
class ImportValidityTest {
  private static final List<String> SAMPLES =
      Stream.concat(
              ImportFuzzTest.SAMPLES.stream(),
              SourceFiles.all().stream().flatMap(s -> s.files().values().stream()))
          .filter(text -> text.matches("(?s).*virtual(_server|6?\\s*=).*"))
          .toList();

  @Test
  void importReportsEveryValidationErrorInItsOutput() {
    for (SourceFiles source : SourceFiles.all()) {
      var ready =
          assertInstanceOf(ImportResult.Ready.class, source.runImport(new ImportCoverage()));

      for (int features = 0; features < 4; features++) {
        assertErrorsAreAnnounced(ready, new Node(features % 2 == 1, features >= 2));
      }
    }
  }

  @Property(tries = 4000, seed = "1", shrinking = ShrinkingMode.OFF)
  void importOfAMutatedFileReportsEveryValidationErrorInItsOutput(@ForAll Random random) {
    String sample = SAMPLES.get(random.nextInt(SAMPLES.size()));
    String text = ImportFuzzTest.mutate(sample, random.nextInt(4), random);
    Node node = new Node(random.nextBoolean(), random.nextBoolean());

    String outcome = "not written";
    if (runImport(text) instanceof ImportResult.Ready ready) {
      outcome = assertErrorsAreAnnounced(ready, node) == 0 ? "valid" : "announced";
    }

    Statistics.collect(outcome);
    Statistics.coverage(coverage -> {
      coverage.check("valid").count(count -> count >= 200);
      coverage.check("announced").count(count -> count >= 100);
    });
  }

  private static ImportResult runImport(String text) {
    if (LdirectordImport.isLdirectordFile("input", text)) {
      return LdirectordImport.run("input", text);
    }
    List<Input> inputs = List.of(new Input("alice", "input", text));
    return KeepalivedImport.run(inputs, List.of("bob"), IncludeResolver.NONE, "00".repeat(32));
  }

  /** Returns the number of errors. */
  private static int assertErrorsAreAnnounced(ImportResult.Ready ready, Node node) {
    assertClusterFilesAreValid(ready);
    String text = ready.files().getOrDefault(LdirectordImport.LDIRECTORD_CF, "");
    DirectorFile.Read read = DirectorFileParser.parse(PlainText.normalize(text), node);
    List<Problem> errors = new ArrayList<>(read.problems());
    if (read instanceof DirectorFile.Read.Accepted accepted) {
      errors.addAll(accepted.file().limits());
    }
    errors.removeIf(finding -> finding.severity() != Severity.ERROR);
    String toDo = String.join("\n", ready.toDo()) + "\n";
    for (Problem error : errors) {
      boolean byLine =
          toDo.matches("(?s).*ldirectord.cf:(\\d+,)*" + error.line() + "[, ].*")
              && toDo.contains(ConfigText.printable(error.text()));
      boolean byName =
          node.unknownNames().stream()
              .filter(error.text()::contains)
              .anyMatch(
                  name -> toDo.contains(" " + name + ",") || toDo.contains(" " + name + "\n"));
      assertTrue(byLine || byName, () -> error + " is not in:\n" + toDo + "for:\n" + text);
    }
    if (toDo.contains("\"ha check\" refuses")) {
      assertTrue(!errors.isEmpty(), () -> "false alarm:\n" + toDo + "for:\n" + text);
    }
    return errors.size();
  }

  private static void assertClusterFilesAreValid(ImportResult.Ready ready) {
    String haCf = ready.files().get(ConfigFiles.HA_CF);
    if (haCf == null) {
      return;
    }
    ConfigFiles files =
        new ConfigFiles(
            Optional.of(haCf),
            Optional.of(ready.files().get(ConfigFiles.AUTHKEYS)),
            Optional.of(ready.files().get(ConfigFiles.HARESOURCES)));
    assertEquals(
        List.of(),
        files.check(new AssumedHostFacts("bob")).problems().stream()
            .filter(problem -> problem.severity() == Severity.ERROR)
            .toList());
  }

  /** A node on which no name resolves. */
  private record Node(boolean ipvs, boolean files, Set<String> unknownNames)
      implements HostResolver {
    Node(boolean ipvs, boolean files) {
      this(ipvs, files, new TreeSet<>());
    }

    @Override
    public String localHostName() {
      return "bob";
    }

    @Override
    public Optional<InetAddress> resolve(String host, boolean v6) {
      unknownNames.add(host);
      return Optional.empty();
    }

    @Override
    public OptionalInt resolveServicePort(String service, String protocol) {
      unknownNames.add(service);
      return OptionalInt.empty();
    }

    @Override
    public boolean fileExists(String file) {
      return files;
    }

    @Override
    public boolean hasIpvsModule(String module) {
      return ipvs;
    }

    @Override
    public String didYouMean(String word, Collection<String> known) {
      return "";
    }
  }
}
