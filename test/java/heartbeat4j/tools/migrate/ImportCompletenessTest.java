package heartbeat4j.tools.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import heartbeat4j.ProductText;
import heartbeat4j.balancer.config.DirectorDirective;
import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.diagnostics.Severity;
import heartbeat4j.tools.migrate.SourceFiles.Word;
import heartbeat4j.tools.migrate.syntax.ImportCoverage;
import heartbeat4j.tools.migrate.syntax.KnownKeywords;
import heartbeat4j.tools.migrate.syntax.Remark;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Imports the configurations under test/config/sources, which use many different styles, and checks
 * that every token is either used or reported.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class ImportCompletenessTest {
  /**
   * Matches lines that only link blocks, select a version or rank the hosts. They shape the
   * generated files, but their values do not appear there.
   */
  private static final String STRUCTURAL_LINE =
      "(?:@\\S+ )?(state|priority|version|vrrp_version|virtual_router_id"
          + "|vrrp_instance|vrrp_sync_group|vrrp_script|vrrp_track_process|track_process"
          + "|vrrp_track_file|track_file|virtual_server_group) \\S+.*";

  static List<SourceFiles> sources() {
    return SourceFiles.all();
  }

  static Stream<SourceFiles> ofKeepalived() {
    return sources().stream().filter(source -> !source.isLdirectord());
  }

  @ParameterizedTest
  @MethodSource("ofKeepalived")
  void eachTokenIsUsedOrReportedWithItsLine(SourceFiles source) {
    ImportCoverage coverage = new ImportCoverage();

    ImportResult.Ready ready =
        assertInstanceOf(ImportResult.Ready.class, source.runImport(coverage));

    List<String> lost = new ArrayList<>();
    for (Word word : source.words()) {
      if (coverage.outcome(word.place()) == ImportCoverage.Outcome.OVERLOOKED) {
        lost.add(word.place() + " " + word.text());
      }
    }
    ready.remarks().stream()
        .map(Remark::toString)
        .filter(remark -> remark.endsWith(ProductText.STATEMENT_OVERLOOKED.text()))
        .forEach(lost::add);
    assertEquals(List.of(), lost);
  }

  /**
   * The coverage record could be wrong, so this changes each value and expects a different result.
   */
  @ParameterizedTest
  @MethodSource("sources")
  void eachValueAffectsTheResultOrIsReported(SourceFiles source) {
    ImportCoverage coverage = new ImportCoverage();
    ImportResult.Ready ready =
        assertInstanceOf(ImportResult.Ready.class, source.runImport(coverage));
    String before = format(ready);
    List<String> named =
        ready.remarks().stream()
            .map(remark -> remark.place().file() + ":" + remark.place().line())
            .toList();

    List<String> lost = new ArrayList<>();
    for (Word word : source.words()) {
      String line = word.place().file() + ":" + word.place().line();
      if (!named.contains(line)
          && coverage.outcome(word.place()) != ImportCoverage.Outcome.NAMED
          && !word.line().matches(STRUCTURAL_LINE)
          && word.replacements().stream()
              .allMatch(o -> resultAfterReplacing(source, word, o, before).equals(before))) {
        lost.add(word.place() + " " + word.text() + " in: " + word.line());
      }
    }
    assertEquals(List.of(), lost);
  }

  private static String resultAfterReplacing(
      SourceFiles source, Word word, String other, String before) {
    boolean number = word.text().matches("-?[\\d.]+");
    return switch (source.with(word, other).runImport(new ImportCoverage())) {
      case ImportResult.Ready ready -> format(ready);
      // A number may be rejected as out of range although it is unused, so that does not
      // count.
      case ImportResult.Refused(var errors) -> number ? before : errors.toString();
      case ImportResult.Unusable(var problems) -> problems.toString();
    };
  }

  private static String format(ImportResult.Ready ready) {
    return ready.remarks().stream().map(Remark::toString).collect(Collectors.joining("\n"))
        + ready.files();
  }

  @ParameterizedTest
  @MethodSource("sources")
  void generatedFilesPassValidation(SourceFiles source) {
    ImportResult.Ready ready =
        assertInstanceOf(ImportResult.Ready.class, source.runImport(new ImportCoverage()));

    if (ready.files().containsKey(ConfigFiles.HA_CF)) {
      ConfigFiles files =
          new ConfigFiles(
              Optional.of(ready.files().get(ConfigFiles.HA_CF)),
              Optional.of(ready.files().get(ConfigFiles.AUTHKEYS)),
              Optional.of(ready.files().get(ConfigFiles.HARESOURCES)));
      List<String> errors =
          files.check(new AssumedHostFacts("alice")).problems().stream()
              .filter(problem -> problem.severity() == Severity.ERROR)
              .map(Object::toString)
              .toList();
      assertEquals(List.of(), errors);
    }
    String balancer = ready.files().get(LdirectordImport.LDIRECTORD_CF);
    if (balancer == null) {
      return;
    }
    ImportResult.Ready again =
        assertInstanceOf(ImportResult.Ready.class, LdirectordImport.run("ldirectord.cf", balancer));
    assertEquals(balancer, again.files().get(LdirectordImport.LDIRECTORD_CF));
  }

  @Test
  void sourcesContainEveryKnownKeyword() {
    List<String> written =
        sources().stream()
            .flatMap(s -> s.words().stream())
            .map(word -> word.text().replaceFirst("=.*", ""))
            .toList();

    List<String> missing =
        Stream.concat(KnownKeywords.all().stream(), DirectorDirective.ALL.keySet().stream())
            .filter(word -> !written.contains(word))
            .distinct()
            .toList();

    assertEquals(List.of(), missing);
  }
}
