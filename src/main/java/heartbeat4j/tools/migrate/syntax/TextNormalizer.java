package heartbeat4j.tools.migrate.syntax;

import heartbeat4j.config.diagnostics.SourcePosition;
import heartbeat4j.config.secrets.ConfigFormat;
import heartbeat4j.config.syntax.PlainText;
import heartbeat4j.config.syntax.Typography;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Normalises text saved on Windows or pasted from a web page into plain lines. As in all
 * configuration files, characters stand for single bytes.
 */
public final class TextNormalizer {
  private static final String NO_BREAK_SPACE = "\u00c2\u00a0";
  private static final Pattern QUOTED_OR_NO_BREAK_SPACE =
      Pattern.compile("(\"[^\"\\n]*+\")|" + NO_BREAK_SPACE);

  private TextNormalizer() {}

  /** A no-break space in a quoted text may be intended, so it stays for the parser to report. */
  public static List<SourceLine> lines(String file, String bytes) {
    String plain =
        QUOTED_OR_NO_BREAK_SPACE
            .matcher(PlainText.normalize(bytes))
            .replaceAll(it -> it.group(1) == null ? "  " : "$1");
    return split(file, plain, "\r\n|\n|\r");
  }

  /**
   * Returns the lines of a keepalived.conf. keepalived takes a no-break space for a letter, so
   * those stay, unless the file has so many that it must be a damaged copy of the one in use.
   */
  static List<SourceLine> keepalivedLines(String file, String bytes, Remarks remarks) {
    String text = PlainText.normalize(bytes);
    long damaged = text.lines().filter(line -> line.contains(NO_BREAK_SPACE)).count();
    long intact = text.lines().filter(TextNormalizer::hasOnlyPlainSpaces).count();
    String plain = damaged > intact ? text.replace(NO_BREAK_SPACE, "  ") : text;
    remarks.masker().addFile(file, ConfigFormat.KEEPALIVED, plain);
    if (!plain.equals(bytes)) {
      remarks.reportDifferent(
          new SourcePosition(file, 1, 1),
          "the file was converted to plain text; keepalived ignores a line that begins"
              + " with a byte order mark or a no-break space, so compare the file"
              + " with the one in use");
    }
    List<SourceLine> lines = split(file, plain, "\r?\n");
    for (SourceLine line : lines) {
      Typography.describeOddCharacter(Lexer.withoutComment(line).text())
          .ifPresent(it -> remarks.reportTolerated(line.place(), "%s", it));
    }
    return lines;
  }

  private static boolean hasOnlyPlainSpaces(String line) {
    return !line.contains(NO_BREAK_SPACE) && (line.contains(" ") || line.contains("\t"));
  }

  private static List<SourceLine> split(String file, String text, String lineEnd) {
    List<SourceLine> lines = new ArrayList<>();
    String[] all = text.split(lineEnd, -1);
    int count = all[all.length - 1].isEmpty() ? all.length - 1 : all.length;
    for (int i = 0; i < count; i++) {
      lines.add(new SourceLine(file, i + 1, 1, all[i], false));
    }
    return lines;
  }
}
