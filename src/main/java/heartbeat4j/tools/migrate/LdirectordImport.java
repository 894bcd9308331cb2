package heartbeat4j.tools.migrate;

import heartbeat4j.balancer.config.FileLayout;
import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.config.diagnostics.Problems;
import heartbeat4j.config.diagnostics.SourcePosition;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.tools.migrate.syntax.Remarks;
import heartbeat4j.tools.migrate.syntax.SourceLine;
import heartbeat4j.tools.migrate.syntax.TextNormalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Validates an ldirectord.cf and rewrites it in canonical form. */
public final class LdirectordImport {
  /** The file's usual name. */
  public static final String LDIRECTORD_CF = "ldirectord.cf";

  private static final Pattern VIRTUAL_LINE = Pattern.compile("virtual6?\\s*=");

  private LdirectordImport() {}

  /** Whether the file is an ldirectord.cf rather than a keepalived.conf. */
  public static boolean isLdirectordFile(String file, String text) {
    return file.endsWith(LDIRECTORD_CF)
        || TextNormalizer.lines(file, text).stream()
            .anyMatch(line -> VIRTUAL_LINE.matcher(line.text()).lookingAt());
  }

  /** Parses the file and returns its canonical form. */
  public static ImportResult run(String file, String text) {
    Remarks remarks = new Remarks();
    Problems problems = KeepalivedImport.newProblems(file, remarks);
    FileLayout layout = parseAndReportProblems(file, text, problems, remarks);
    if (problems.hasErrors()) {
      return new ImportResult.Refused(problems.toSortedList());
    }
    if (layout.canonicalText().isBlank()) {
      problems.at(file, 1).error("expected a virtual service, found an empty file");
      return new ImportResult.Refused(problems.toSortedList());
    }
    FileLayout extended = DataPlaneDirective.addTo(layout);
    String written = extended.canonicalText();
    List<String> toDo = new ArrayList<>(BalancerValidation.operatorTasks(written));
    if (!extended.equals(layout)) {
      toDo.add(
          "use director::ldirectord.cf in haresources: the file now has \"dataplane ="
              + " auto\", which ldirectord itself rejects");
    }
    return new ImportResult.Ready(Map.of(LDIRECTORD_CF, written), remarks.sorted(), toDo);
  }

  static FileLayout parseAndReportProblems(
      String file, String text, Problems problems, Remarks remarks) {
    List<String> lines = TextNormalizer.lines(file, text).stream().map(SourceLine::text).toList();
    FileLayout.Parsed parsed =
        FileLayout.parse(String.join("\n", lines) + "\n", new TargetHost(TargetHost.Lacks.NOTHING));
    for (Problem finding : parsed.problems()) {
      String line = lines.get(finding.line() - 1);
      int column = line.length() - line.stripLeading().length() + 1;
      SourcePosition place = new SourcePosition(file, finding.line(), column);
      String message = ConfigText.printable(finding.text());
      switch (finding.severity()) {
        case ERROR -> problems.at(place).error("%s", message);
        case WARNING -> remarks.reportOmitted(place, "%s", message);
        case NOTE -> remarks.reportDifferent(place, "%s", message);
      }
    }
    return parsed.layout();
  }
}
