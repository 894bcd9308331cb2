package heartbeat4j.tools.migrate.syntax;

import heartbeat4j.config.diagnostics.SourcePosition;
import heartbeat4j.config.syntax.PlainText;
import java.util.ArrayList;
import java.util.List;

/**
 * Normalises text saved on Windows or pasted from a web page into plain lines. As in all
 * configuration files, characters stand for single bytes.
 */
public final class TextNormalizer {
  static final String NO_BREAK_SPACE = "\u00c2\u00a0";

  private TextNormalizer() {}

  public static List<SourceLine> lines(String file, String bytes) {
    return split(file, PlainText.normalize(bytes).replace(NO_BREAK_SPACE, "  "), "\r\n|\n|\r");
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
    if (!plain.equals(bytes)) {
      remarks.reportDifferent(
          new SourcePosition(file, 1, 1),
          "the file was converted to plain text; keepalived ignores a line that begins"
              + " with a byte order mark or a no-break space, so compare the file"
              + " with the one in use");
    }
    return split(file, plain, "\r?\n");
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
