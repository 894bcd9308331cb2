package heartbeat4j.balancer.config;

import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.config.diagnostics.Problems;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The lines of an ldirectord.cf in their order, with the comments. */
public record FileLayout(List<Entry> globals, List<Service> services) {
  public FileLayout {
    globals = List.copyOf(globals);
    services = List.copyOf(services);
  }

  /** A setting, or a comment alone. */
  public record Entry(String name, String value, Optional<String> comment) {
    public static Entry of(String name, String value) {
      return new Entry(name, value, Optional.empty());
    }

    public static Entry comment(String text) {
      return new Entry("", "", Optional.of(text));
    }

    private void appendLinesTo(List<String> lines, String indent) {
      comment.ifPresent(text -> lines.add(indent + text));
      if (!name.isEmpty()) {
        lines.add(indent + name + " = " + value);
      }
    }
  }

  /**
   * A virtual service.
   *
   * @param title the line that begins it, with the comments above
   */
  public record Service(List<Entry> title, List<Entry> entries) {
    public Service {
      title = List.copyOf(title);
      entries = List.copyOf(entries);
    }
  }

  /**
   * The result of a syntax check, without host name resolution.
   *
   * @param problems in line order
   */
  public record Parsed(FileLayout layout, boolean valid, List<Problem> problems) {
    public Parsed {
      problems = List.copyOf(problems);
    }
  }

  /** Validates each line without resolving host names. */
  public static Parsed parse(String text, HostResolver host) {
    Problems problems = DirectorFileParser.newProblems(DirectorFileParser.newMasker(text));
    FileLayout layout = SectionParser.parse(text, problems, host).layout();
    return new Parsed(layout, !problems.hasErrors(), problems.sortedWithinLimits());
  }

  /** Returns the file in canonical form. */
  public String canonicalText() {
    List<String> lines = new ArrayList<>();
    globals.forEach(entry -> entry.appendLinesTo(lines, ""));
    for (Service service : services) {
      lines.add("");
      service.title().forEach(entry -> entry.appendLinesTo(lines, ""));
      service.entries().forEach(entry -> entry.appendLinesTo(lines, "    "));
    }
    String text = String.join("\n", lines).replaceAll("\n{3,}", "\n\n").strip();
    return text.isEmpty() ? "" : text + "\n";
  }
}
