package heartbeat4j.live.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Extracts the commands and files from a page of the manual. A block that begins with "```sh alice"
 * (or client) runs there as a whole. "both" stands for the first two hosts, and "all" includes the
 * witness. A block that begins with "```text /etc/ha.d/ha.cf" is that file on both hosts.
 */
public record ManualPage(String name, List<String> lines) {
  private static final Pattern PROMPT = Pattern.compile("([a-z]+)# (.+)");

  /** A timestamp, a duration with its unit, or the milliseconds of a failover's stage. */
  private static final Pattern TIME =
      Pattern.compile(
          "\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d(\\.\\d+)?"
              + "|\\b\\d+(\\.\\d+)? (ms|s|min)\\b( \\d+ s\\b)?"
              + "|(?<=\\b(detect|wait|start) )\\d+(?=[,)])");

  /** A state that "--wait" prints only if one of its polls happens to see it. */
  private static final Pattern PASSING_STATE =
      Pattern.compile("(?m)^ ?<time> (?!\\S+: running on [a-z]+$).*\n");

  /** One command and the output that the page shows; without output it must succeed. */
  public record Step(String machine, String command, List<String> answer) {
    /** Compares line by line, except for times and alignment; "..." matches anything. */
    public boolean matchesOutput(String output) {
      String pattern =
          comparable(String.join("\n", answer))
              .lines()
              .map(Step::linePattern)
              .collect(Collectors.joining("", "(?s)", ""));
      return comparable(output).matches(pattern);
    }

    private String comparable(String output) {
      String masked = maskTimes(output) + "\n";
      if (!command.contains("--wait")) {
        return masked;
      }
      return PASSING_STATE
          .matcher(masked)
          .replaceAll("")
          .lines()
          .map(line -> line.strip() + "\n")
          .distinct()
          .collect(Collectors.joining());
    }

    private static String linePattern(String line) {
      if (line.strip().equals("...")) {
        return "(?:[^\\n]*\\n)*";
      }
      String[] parts = line.strip().split("\\.\\.\\.", -1);
      List<String> quoted = new ArrayList<>();
      for (String part : parts) {
        quoted.add(Pattern.quote(part.strip()));
      }
      return " ?" + String.join("[^\\n]*", quoted) + "\\n";
    }
  }

  /** Replaces all times, and collapses spaces, because column widths depend on the times. */
  public static String maskTimes(String text) {
    return TIME.matcher(text.strip()).replaceAll("<time>").replaceAll("[ \\t]+", " ");
  }

  public static ManualPage read(Path page) throws IOException {
    return new ManualPage(page.toString(), Files.readAllLines(page));
  }

  /** The lines from this second-level heading to the next one. */
  public ManualPage section(String heading) {
    List<String> section =
        lines.stream()
            .dropWhile(line -> !line.equals("## " + heading))
            .skip(1)
            .takeWhile(line -> !line.startsWith("## "))
            .toList();
    return new ManualPage(name + ", section " + heading, section);
  }

  /** The lines from this third-level heading to the next heading. */
  public ManualPage subsection(String heading) {
    List<String> section =
        lines.stream()
            .dropWhile(line -> !line.equals("### " + heading))
            .skip(1)
            .takeWhile(line -> !line.startsWith("##"))
            .toList();
    return new ManualPage(name + ", section " + heading, section);
  }

  /** The lines above this second-level heading. */
  public ManualPage before(String heading) {
    return new ManualPage(
        name + ", before section " + heading,
        lines.stream().takeWhile(line -> !line.equals("## " + heading)).toList());
  }

  /** The lines that follow the section with this second-level heading. */
  public ManualPage after(String heading) {
    int read = before(heading).lines().size() + 1 + section(heading).lines().size();
    return new ManualPage(name + ", after section " + heading, lines.stream().skip(read).toList());
  }

  /** The lines of all code blocks with this info string. */
  public String blocks(String kind) {
    List<String> found = new ArrayList<>();
    boolean inside = false;
    for (String line : lines) {
      if (line.startsWith("```")) {
        inside = line.equals("```" + kind);
      } else if (inside) {
        found.add(line);
      }
    }
    if (found.isEmpty()) {
      throw new AssertionError(name + " has no block " + kind);
    }
    return String.join("\n", found);
  }

  public List<Step> steps() {
    List<Step> steps = new ArrayList<>();
    String kind = "";
    List<String> block = new ArrayList<>();
    boolean inside = false;
    for (String line : lines) {
      if (!line.startsWith("```")) {
        block.add(line);
        continue;
      }
      if (inside) {
        steps.addAll(steps(kind, block));
      }
      inside = !inside;
      kind = line.substring("```".length());
      block = new ArrayList<>();
    }
    if (steps.isEmpty()) {
      throw new AssertionError(name + " has no commands");
    }
    return steps;
  }

  private static List<Step> steps(String kind, List<String> block) {
    String text = String.join("\n", block);
    if (kind.startsWith("text /")) {
      String file = kind.substring("text ".length());
      String mode = text.startsWith("#!") ? "755" : "644";
      String write = "cat >%s <<'END'\n%s\nEND\nchmod %s %1$s";
      return List.of(new Step("both", write.formatted(file, text, mode), List.of()));
    }
    if (kind.startsWith("sh ")) {
      return List.of(new Step(kind.substring("sh ".length()), text, List.of()));
    }
    return kind.isEmpty() ? parsePrompts(block) : List.of();
  }

  /** Parses commands that follow a host's prompt, each with its expected output. */
  private static List<Step> parsePrompts(List<String> block) {
    List<Step> steps = new ArrayList<>();
    for (String line : block) {
      Matcher prompt = PROMPT.matcher(line);
      if (prompt.matches()) {
        steps.add(new Step(prompt.group(1), prompt.group(2), new ArrayList<>()));
      } else if (!steps.isEmpty()) {
        steps.getLast().answer().add(line);
      }
    }
    return steps;
  }
}
