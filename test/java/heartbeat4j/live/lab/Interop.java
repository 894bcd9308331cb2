package heartbeat4j.live.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The interoperability table: a line for each {@link AcceptanceRow}, a column for each {@link
 * Pair}. A live test fills a cell when it has verified the row. InteropIT runs last, writes the
 * table, and fails if a cell is empty.
 */
public final class Interop {
  static final Path FILE = Path.of("target/interop.txt");

  /** Carries the cells from the smoke tests to the remaining tests, which run in another JVM. */
  private static final Path CELLS = Path.of("target/interop-cells.txt");

  private static final Interop OF_THIS_RUN =
      restore(Boolean.getBoolean("interop.resume") ? readCells() : "");

  /** The remarks by row and pair; several tests may contribute to one cell. */
  private final Map<AcceptanceRow, Map<Pair, List<String>>> cells = new TreeMap<>();

  /**
   * Fills a cell, after the test has verified its row.
   *
   * @param remark "ok", "ok 2.9 s", "ok, better: what heartbeat4j does better" or "n/a: reason"
   */
  public static synchronized void record(AcceptanceRow row, Pair pair, String remark) {
    OF_THIS_RUN.fill(row, pair, remark);
    writeFile(CELLS, OF_THIS_RUN.save());
  }

  public static void recordPass(AcceptanceRow row, Pair pair) {
    record(row, pair, "ok");
  }

  /** Writes and prints the table; returns the empty cells, such as "FENCING BOTH_HEARTBEAT4J". */
  public static List<String> write() {
    OF_THIS_RUN.fillMixed();
    String text = OF_THIS_RUN.text();
    System.out.println("Interoperability of Heartbeat 3.0.6 and heartbeat4j:\n" + text);
    writeFile(FILE, text);
    return OF_THIS_RUN.emptyCells();
  }

  private static String readCells() {
    try {
      return Files.exists(CELLS) ? Files.readString(CELLS) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void writeFile(Path file, String text) {
    try {
      Files.createDirectories(file.getParent());
      Files.writeString(file, text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Reads the text of {@link #save}. */
  static Interop restore(String saved) {
    Interop table = new Interop();
    for (String line : saved.lines().toList()) {
      String[] fields = line.split(" ", 3);
      table.fill(AcceptanceRow.valueOf(fields[0]), Pair.valueOf(fields[1]), fields[2]);
    }
    return table;
  }

  /** Returns a line with the row, the pair and the text of each remark. */
  synchronized String save() {
    StringBuilder saved = new StringBuilder();
    for (AcceptanceRow row : cells.keySet()) {
      for (Pair pair : Pair.values()) {
        for (String remark : remarks(row, pair)) {
          saved.append("%s %s %s\n".formatted(row, pair, remark));
        }
      }
    }
    return saved.toString();
  }

  synchronized void fill(AcceptanceRow row, Pair pair, String remark) {
    if (!remark.matches("ok( \\d.*)?|(ok, better|n/a): .+")) {
      throw new IllegalArgumentException("not a remark for the table: " + remark);
    }
    List<String> remarks =
        cells
            .computeIfAbsent(row, _ -> new TreeMap<>())
            .computeIfAbsent(pair, _ -> new ArrayList<>());
    if (!remarks.contains(remark)) {
      remarks.add(remark);
    }
  }

  /**
   * Fills the summary row: a mixed pair passes if the first twenty rows, whose tests also check
   * Heartbeat 3's log, are filled.
   */
  synchronized void fillMixed() {
    Set<AcceptanceRow> required =
        EnumSet.range(AcceptanceRow.COLD_START_OF_BOTH, AcceptanceRow.SHUTDOWN_OF_BOTH);
    for (Pair pair : Pair.values()) {
      if (!pair.isMixed()) {
        fill(AcceptanceRow.MIXED_PAIR, pair, "n/a: both run the same program");
      } else if (required.stream().noneMatch(r -> remarks(r, pair).isEmpty())) {
        fill(AcceptanceRow.MIXED_PAIR, pair, "ok");
      }
    }
  }

  synchronized List<String> emptyCells() {
    List<String> empty = new ArrayList<>();
    for (AcceptanceRow row : AcceptanceRow.values()) {
      for (Pair pair : Pair.values()) {
        if (remarks(row, pair).isEmpty()) {
          empty.add(row + " " + pair);
        }
      }
    }
    return empty;
  }

  /** A line for each row, and below it the remarks that do not fit into a cell. */
  synchronized String text() {
    List<String> headings = Stream.of(Pair.values()).map(Pair::name).toList();
    StringBuilder text = new StringBuilder(line("", headings, ""));
    for (AcceptanceRow row : AcceptanceRow.values()) {
      List<String> verdicts = new ArrayList<>();
      Map<String, List<Pair>> reasons = new LinkedHashMap<>();
      for (Pair pair : Pair.values()) {
        List<String> remarks = remarks(row, pair);
        verdicts.add(verdict(remarks));
        remarks.stream()
            .filter(r -> r.contains(": "))
            .map(r -> r.substring(r.indexOf(": ") + 2))
            .forEach(r -> reasons.computeIfAbsent(r, _ -> new ArrayList<>()).add(pair));
      }
      text.append(line(Integer.toString(row.number()), verdicts, row.description()));
      reasons.forEach((reason, pairs) -> text.append(footnote(pairs, reason)));
    }
    return text.toString();
  }

  private List<String> remarks(AcceptanceRow row, Pair pair) {
    return cells.getOrDefault(row, Map.of()).getOrDefault(pair, List.of());
  }

  private static String verdict(List<String> remarks) {
    return remarks.isEmpty()
        ? "-"
        : remarks.stream()
            .map(r -> r.replaceFirst(": .*", ""))
            .distinct()
            .collect(Collectors.joining("; "));
  }

  private static String line(String row, List<String> cells, String what) {
    String columns = cells.stream().map("%-19s"::formatted).collect(Collectors.joining(" | "));
    return "%2s | %s | %s\n".formatted(row, columns, what);
  }

  private static String footnote(Collection<Pair> pairs, String reason) {
    String names = pairs.stream().map(Pair::name).collect(Collectors.joining(", "));
    return "   |     %s: %s\n".formatted(names, reason);
  }
}
