package heartbeat4j.live.keepalived;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.diagnostics.Problems;
import heartbeat4j.config.diagnostics.SourcePosition;
import heartbeat4j.config.syntax.CommandText;
import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.tools.config.IncludedFiles;
import heartbeat4j.tools.config.LocalAccounts;
import heartbeat4j.tools.migrate.ImportResult;
import heartbeat4j.tools.migrate.KeepalivedImport;
import heartbeat4j.tools.migrate.keepalived.KeepalivedConfig;
import heartbeat4j.tools.migrate.keepalived.KeepalivedConfigReader;
import heartbeat4j.tools.migrate.keepalived.TrackReference;
import heartbeat4j.tools.migrate.keepalived.VrrpInstance;
import heartbeat4j.tools.migrate.syntax.BlockReader;
import heartbeat4j.tools.migrate.syntax.ImportCoverage;
import heartbeat4j.tools.migrate.syntax.Includes;
import heartbeat4j.tools.migrate.syntax.IpAddress;
import heartbeat4j.tools.migrate.syntax.Preprocessor;
import heartbeat4j.tools.migrate.syntax.Remark;
import heartbeat4j.tools.migrate.syntax.Remarks;
import heartbeat4j.tools.migrate.syntax.SourceLine;
import heartbeat4j.tools.migrate.syntax.Statement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Gives random files to Debian's keepalived and to the import. If keepalived runs, the import must
 * succeed, and must have read the VRRP settings that keepalived dumps, and must report the invalid
 * values that keepalived logs. {@code -Dparsing.first} and {@code -Dparsing.count} select the
 * seeds.
 */
@LabTest
@Tag("long")
class KeepalivedParsingIT {
  private static final AtomicInteger TRIED = new AtomicInteger();
  private static final AtomicInteger COMPARED = new AtomicInteger();

  static LongStream seeds() {
    long first = Long.getLong("parsing.first", 1);
    return LongStream.range(first, first + Long.getLong("parsing.count", 40));
  }

  @AfterAll
  static void keepalivedRanMostFiles() {
    System.out.printf("keepalived ran %d of %d files%n", COMPARED.get(), TRIED.get());
    assertTrue(TRIED.get() < 40 || COMPARED.get() > TRIED.get() / 2);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void importReadsWhatKeepalivedDumps(long seed, @TempDir Path directory) throws IOException {
    LabCondition.need("keepalived", "keepalived");
    Map<String, String> files = RandomKeepalivedFiles.draw(new Random(seed * 0x9E3779B97F4A7C15L));
    Path main = write(files, directory);
    String text = ConfigFiles.decode(Files.readAllBytes(main));

    KeepalivedDump dump = KeepalivedDump.of(main);
    ImportResult result =
        KeepalivedImport.run(
            List.of(new KeepalivedImport.Input("alice", main.toString(), text)),
            List.of(),
            Map.of(),
            new IncludedFiles(),
            LocalAccounts.get(),
            "only-a-test");

    TRIED.incrementAndGet();
    if (dump.runs()) {
      COMPARED.incrementAndGet();
      Supplier<String> diagnostics =
          () ->
              "replay: -Dparsing.first=%d -Dparsing.count=1%n%s%n%s%n%s"
                  .formatted(seed, files, dump.messages(), result);
      Set<String> expected = dump.facts();
      KeepalivedConfig host = read(main, text);
      assertEquals(List.of(), difference(expected, facts(host)), diagnostics);
      if (expected.stream().anyMatch(it -> it.contains(": address "))) {
        assertInstanceOf(ImportResult.Ready.class, result, diagnostics);
      }
      if (result instanceof ImportResult.Ready ready) {
        Set<String> reported = reportedLines(ready.remarks(), host);
        assertEquals(Map.of(), dump.unreportedComplaints(main, reported), diagnostics);
        for (String name : dump.discardedDefinitions()) {
          assertTrue(isReportedIgnored(ready, name), () -> name + diagnostics.get());
        }
        for (IpAddress route : dump.rejectedRoutes()) {
          assertTrue(hasOmissionStep(ready, route), () -> route + " " + diagnostics.get());
        }
      }
    }
  }

  private static boolean isReportedIgnored(ImportResult.Ready ready, String definition) {
    String step = "(vrrp_\\w+|track_file) " + definition + "\\b.*: ignored, .*";
    return ready.remarks().stream()
        .filter(it -> it.kind() == Remark.Kind.TOLERATED)
        .anyMatch(it -> it.text().matches(step));
  }

  /** A route that the kernel rejects would fail the start, so the import must omit it. */
  private static boolean hasOmissionStep(ImportResult.Ready ready, IpAddress destination) {
    return ready.remarks().stream()
        .filter(it -> it.kind() == Remark.Kind.LEFT_OUT)
        .flatMap(it -> Stream.of(it.text().split("[/ ]|: ")))
        .anyMatch(word -> IpAddress.parse(word).equals(Optional.of(destination)));
  }

  /** The lines with a remark, and those in a block that is reported as a whole. */
  private static Set<String> reportedLines(List<Remark> remarks, KeepalivedConfig host) {
    Set<String> lines = new TreeSet<>();
    remarks.forEach(it -> lines.add(lineOf(it.place())));
    host.statements.forEach(it -> addReportedLines(it, lines));
    return lines;
  }

  private static void addReportedLines(Statement statement, Set<String> lines) {
    if (statement.isReported()) {
      lines.add(lineOf(statement.place()));
    }
    statement.children().forEach(it -> addReportedLines(it, lines));
  }

  private static String lineOf(SourcePosition place) {
    return place.file() + ":" + place.line();
  }

  private static Path write(Map<String, String> files, Path directory) throws IOException {
    for (var entry : files.entrySet()) {
      Path file = directory.resolve(entry.getKey());
      Files.createDirectories(file.getParent());
      Files.writeString(file, entry.getValue());
      if (file.endsWith(RandomKeepalivedFiles.EXECUTABLE)) {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
      }
    }
    return directory.resolve(RandomKeepalivedFiles.MAIN);
  }

  private static List<String> difference(Set<String> expected, Set<String> actual) {
    return Stream.concat(
            expected.stream()
                .filter(it -> !actual.contains(it))
                .map(it -> "\nonly keepalived: " + it),
            actual.stream()
                .filter(it -> !expected.contains(it))
                .map(it -> "\nonly the import: " + it))
        .toList();
  }

  /** The first stages of the import; the generated files no longer show each setting. */
  private static KeepalivedConfig read(Path main, String text) {
    String file = main.toString();
    Problems problems = new Problems(Problems.Mask.NONE);
    Remarks remarks = new Remarks();
    ImportCoverage coverage = new ImportCoverage();
    Includes includes = new Includes(new IncludedFiles(), List.of(file), coverage, remarks);
    List<SourceLine> lines =
        new Preprocessor("alice", file, includes, coverage, problems, remarks).read(text);
    return KeepalivedConfigReader.read(
        "alice",
        file,
        BlockReader.read(lines, coverage, remarks),
        LocalAccounts.get(),
        problems,
        remarks);
  }

  /** In the form of {@link KeepalivedDump#facts}. */
  private static Set<String> facts(KeepalivedConfig host) {
    Set<String> facts = new TreeSet<>();
    for (VrrpInstance instance : host.instances) {
      instanceFacts(instance).forEach(it -> facts.add(instance.name + ": " + it));
    }
    for (VrrpInstance group : host.syncGroups) {
      notifications(group).forEach(it -> facts.add(group.name + ": " + it));
    }
    return facts;
  }

  private static List<String> instanceFacts(VrrpInstance instance) {
    List<String> facts = new ArrayList<>(notifications(instance));
    facts.add("interface " + instance.device);
    facts.add("router " + instance.virtualRouterId);
    facts.add("priority " + instance.basePriority());
    facts.add("group " + instance.syncGroup.map(it -> it.name).orElse(""));
    facts.add("preempts " + instance.preempts());
    facts.add("delay " + instance.preemptDelayMillis);
    facts.add("advert " + instance.advertMillis);
    facts.add("adverts " + instance.downAdverts);
    facts.add("routes " + instance.routes.size());
    instance.routes.forEach(it -> facts.add("route " + route(it.arguments())));
    instance.source.ifPresent(it -> facts.add("source " + it.text()));
    instance.peers.forEach(it -> facts.add("peer " + it.text()));
    instance.addresses.forEach(
        it -> facts.add("address " + it.toResourceText().replace("IPv6addr::", "")));
    for (TrackReference check : instance.checks.values()) {
      facts.add(
          "weight %d%s %s %s"
              .formatted(
                  check.weight(),
                  check.reverse() ? " reverse" : "",
                  check.kind().keyword(),
                  describe(check)));
    }
    return facts;
  }

  private static String route(List<String> arguments) {
    int device = arguments.indexOf("dev");
    return KeepalivedDump.withLength(arguments.getFirst())
        + (device < 0 ? "" : " dev " + arguments.get(device + 1));
  }

  private static List<String> notifications(VrrpInstance instance) {
    return instance.notifications.stream()
        .map(it -> it.keyword() + user(it.user()) + " " + command(it.command()))
        .toList();
  }

  private static String user(Optional<String> user) {
    return user.filter("nobody"::equals).isPresent() ? " user=nobody" : "";
  }

  /** The words that a shell makes of the command, in keepalived's notation. */
  private static String command(String text) {
    CommandText command =
        assertInstanceOf(CommandText.Reading.Good.class, CommandText.parse(text)).command();
    return Stream.concat(
            Stream.of(KeepalivedDump.resolve(command.program())), command.arguments().stream())
        .collect(Collectors.joining("' '", "'", "'"));
  }

  private static String describe(TrackReference check) {
    String target = check.item().target().orElseThrow();
    String settings = check.item().settings();
    return switch (check.kind()) {
      case SCRIPT ->
          command(target)
              + option(settings, "interval", "")
              + option(settings, "timeout", "0s")
              + option(settings, "rise", "1")
              + option(settings, "fall", "")
              + (settings.contains(" user=nobody") ? " user=nobody" : "");
      case PROCESS -> target + option(settings, "quorum", "1");
      case FILE, INTERFACE -> target;
    };
  }

  private static String option(String settings, String key, String absent) {
    Matcher option = Pattern.compile(" " + key + "=\\S+").matcher(settings);
    return option.find() ? option.group() : " " + key + "=" + absent;
  }
}
