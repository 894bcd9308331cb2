package heartbeat4j.config.host;

import heartbeat4j.config.diagnostics.Problems;
import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.HostFacts;
import heartbeat4j.config.model.HostFacts.FileKind;
import heartbeat4j.config.syntax.Typography;
import heartbeat4j.protocol.model.resource.Resource;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Warns about the lines in the parameter files of {@code OCF} and {@code floatip} resources that do
 * not assign what they seem to. No message quotes the file, because any word may be a password.
 */
public final class ParameterFileChecks {
  /** A line of a shell file; a quotation or a backslash continues it. */
  private static final Pattern SHELL_LINE =
      Pattern.compile(
          "(?s)\\G((?:\"(?:[^\"\\\\]|\\\\.)*+\"|'[^']*+'|\\\\.|(?<=\\S)#|[^#\\n])*+)[^\\n]*+\\n");

  private static final String QUOTED = "\"(?:[^\"\\\\]|\\\\.)*+\"|'[^']*+'|\\\\.";
  private static final Pattern ASSIGNMENT =
      Pattern.compile(
          "(?s)\\s*(?:export\\s+)?(\\w+)=((?:" + QUOTED + "|[^\\s;&|<>()\"'])*+)\\s*(.*)");

  /** What a script, rather than a value with a separator, has after an assignment. */
  private static final Pattern FURTHER_STATEMENT =
      Pattern.compile("(?s);*|(?:;|&&|\\|\\|)\\s.*|;?(?:export\\s.*|\\w+=.*)");

  private static final Pattern SPACED_ASSIGNMENT = Pattern.compile("\\s*(?:export\\s+)?\\w+\\s+=");
  private static final Pattern LITERAL = Pattern.compile("(?s)'[^']*+'|\\\\.|(\"[^\"]*+\")");
  private static final Pattern VARIABLE =
      Pattern.compile("(?<!\\\\)\\$([A-Za-z_]\\w*|[\\d$!#?*@])");

  /** The script OCF sets the first four; the environment has names in capitals. */
  private static final Pattern PREDEFINED =
      Pattern.compile("type|instance|provider|action|OCF_\\w+|[A-Z_]{2,}");

  private static final Pattern LONE_CARRIAGE_RETURN = Pattern.compile("\\r[^\\r\\n]");
  private static final Pattern FLOATIP_COMMENT = Pattern.compile("=.*\\s#");

  private final HostFacts host;
  private final Problems problems;
  private final Set<String> checkedFiles = new HashSet<>();

  public ParameterFileChecks(HostFacts host, Problems problems) {
    this.host = host;
    this.problems = problems;
  }

  /** Checks the resource's file, if it has one that this user can read. */
  public void check(Resource resource) {
    if (resource.script().equals("floatip")) {
      String file = floatipFile(host, resource);
      read(file).ifPresent(text -> checkFloatipFile(ConfigText.printable(file), text));
    } else {
      new AgentChecks(host)
          .parameterFile(resource)
          .ifPresent(
              file -> read(file).ifPresent(it -> checkShellFile(ConfigText.printable(file), it)));
    }
  }

  public static String floatipFile(HostFacts host, Resource resource) {
    return resource.arguments().isEmpty()
        ? host.configDirectory() + "/floatip.conf"
        : resource.arguments().getFirst();
  }

  private Optional<String> read(String file) {
    FileKind kind = host.fileKind(file);
    boolean regular = kind == FileKind.PLAIN || kind == FileKind.EXECUTABLE;
    Optional<String> text =
        regular && checkedFiles.add(file) ? host.readText(file) : Optional.empty();
    if (text.filter(it -> LONE_CARRIAGE_RETURN.matcher(it).find()).isPresent()) {
      problems
          .at(ConfigText.printable(file), 0)
          .warn("a carriage return does not end a line here; end all lines with a newline");
    }
    return text;
  }

  private void checkFloatipFile(String file, String text) {
    String[] lines = text.split("\n");
    for (int i = 0; i < lines.length; i++) {
      Place place = problems.at(file, i + 1);
      if (!lines[i].stripLeading().startsWith("#")) {
        Typography.describeOddCharacter(lines[i]).ifPresent(it -> place.warn("%s", it));
        if (FLOATIP_COMMENT.matcher(lines[i]).find()) {
          place.warn("a comment after a value is read as part of it; move it to a line of its own");
        }
      }
    }
  }

  private void checkShellFile(String file, String text) {
    Matcher line = SHELL_LINE.matcher(text + "\n");
    Set<String> assigned = new HashSet<>();
    int number = 1;
    while (line.find()) {
      Place place = problems.at(file, number);
      String code = line.group(1);
      Typography.describeOddCharacter(code).ifPresent(it -> place.warn("%s", it));
      Matcher assignment = ASSIGNMENT.matcher(code.stripTrailing());
      if (code.endsWith("\r")) {
        place.warn("the shell reads a DOS line end as part of the line; convert it with dos2unix");
      } else if (assignment.matches()) {
        checkValue(place, assignment.group(2), assignment.group(3), assigned);
      } else if (SPACED_ASSIGNMENT.matcher(code).lookingAt()) {
        place.warn("the shell reads this line as a command; write NAME=value without spaces");
      }
      Pattern.compile("(\\w+)=").matcher(code).results().forEach(it -> assigned.add(it.group(1)));
      number += (int) line.group().chars().filter(c -> c == '\n').count();
    }
  }

  private static void checkValue(Place place, String value, String rest, Set<String> assigned) {
    String expanded = LITERAL.matcher(value).replaceAll("$1");
    if ((expanded + rest).matches("(?s).*(\\$[({]|`).*")) {
      return; // Its author knows that the file is shell code.
    }
    if (rest.startsWith("\"") || rest.startsWith("'")) {
      place.warn("a quotation mark is not closed; close it, or put a backslash before it");
    } else if (!FURTHER_STATEMENT.matcher(rest).matches()) {
      place.warn(
          "the shell ends the value at a space or one of ; & | < > ( ), and runs the rest as a"
              + " command; put the value in single quotation marks");
    } else if (VARIABLE
        .matcher(expanded)
        .results()
        .map(it -> it.group(1))
        .anyMatch(it -> !assigned.contains(it) && !PREDEFINED.matcher(it).matches())) {
      place.warn(
          "the shell replaces $ and the name after it, which this file does not set; put the"
              + " value in single quotation marks");
    }
  }
}
