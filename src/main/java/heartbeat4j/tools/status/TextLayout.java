package heartbeat4j.tools.status;

import heartbeat4j.protocol.model.ControlCharacters;
import heartbeat4j.protocol.model.resource.Resource;
import java.util.ArrayList;
import java.util.List;
import java.util.StringTokenizer;
import java.util.regex.Pattern;

/** Fits sentences and tables into a terminal of 80 columns. */
final class TextLayout {
  static final int WIDTH = 80;

  private static final int GAP = 2;
  private static final String ELLIPSIS = "...";

  /** The space that the other columns leave to a table's last one. */
  private static final int LAST_COLUMN_MIN = 14;

  /** Finds IPv4 and IPv6 addresses, but not the "::" between a script and its argument. */
  private static final Pattern ADDRESS =
      Pattern.compile("\\d\\.\\d+\\.\\d+\\.\\d|\\b\\p{XDigit}{4}:\\p{XDigit}{0,4}:\\p{XDigit}");

  private TextLayout() {}

  /** Breaks a text between words, so that names and commands stay intact even if too long. */
  static List<String> wrap(String firstIndent, String indent, String text) {
    List<String> lines = new ArrayList<>();
    StringBuilder line = new StringBuilder(firstIndent);
    boolean empty = true;
    String plain = Resource.shortenDatabases(ControlCharacters.toSpaces(text));
    for (StringTokenizer words = new StringTokenizer(plain); words.hasMoreTokens(); ) {
      String word = words.nextToken();
      if (!empty && line.length() + 1 + word.length() > WIDTH) {
        lines.add(line.toString());
        line = new StringBuilder(indent);
        empty = true;
      }
      line.append(empty ? "" : " ").append(word);
      empty = false;
    }
    lines.add(line.toString());
    return lines;
  }

  /**
   * Omits the middle, because similar names usually differ at one of their ends. A cell with an
   * address stays whole, because a part of it would read like another address.
   */
  private static String shortenCell(String text, int width) {
    if (text.length() <= width || ADDRESS.matcher(text).find()) {
      return text;
    }
    int head = (width - ELLIPSIS.length()) / 2;
    int tail = width - ELLIPSIS.length() - head;
    return text.substring(0, head) + ELLIPSIS + text.substring(text.length() - tail);
  }

  /** The column widths of a table: the widest columns shrink, and the last gets the rest. */
  static int[] columnWidths(List<List<Cell>> rows) {
    int last = rows.getFirst().size() - 1;
    int[] widths = new int[last + 1];
    int free = WIDTH - GAP * last;
    for (int i = 0; i < last; i++) {
      for (List<Cell> row : rows) {
        widths[i] = Math.max(widths[i], row.get(i).text().length());
      }
      free -= widths[i];
    }
    for (; free < LAST_COLUMN_MIN; free++) {
      int widest = 0;
      for (int i = 1; i < last; i++) {
        widest = widths[i] > widths[widest] ? i : widest;
      }
      widths[widest]--;
    }
    widths[last] = free;
    return widths;
  }

  /** Shortens the cells to the {@link #columnWidths} of their columns. */
  static List<List<Cell>> fitTableToWidth(List<List<Cell>> rows) {
    int[] widths = columnWidths(rows);
    List<List<Cell>> fitted = new ArrayList<>();
    for (List<Cell> row : rows) {
      List<Cell> cells = new ArrayList<>();
      for (int i = 0; i < widths.length; i++) {
        Cell cell = row.get(i);
        cells.add(new Cell(shortenCell(cell.text(), widths[i]), cell.colour()));
      }
      fitted.add(cells);
    }
    return fitted;
  }
}
