package heartbeat4j.tools.migrate.syntax;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.tools.migrate.syntax.KnownKeywords.Shape;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Parses preprocessed lines into statements and blocks, and reports the lines that keepalived
 * ignores.
 *
 * <p>In keepalived, the keyword begins a block, not the brace, and the next closing brace ends it.
 * Each of its three processes reads the whole file, and skips the blocks of the other two by
 * counting braces. This class does the same, because that decides what a file with a missing or
 * misplaced brace means.
 */
public final class BlockReader {
  private enum Daemon {
    PARENT,
    VRRP,
    CHECKER;

    static Daemon ownerOf(String keyword) {
      return switch (keyword) {
        case "global_defs" -> PARENT;
        case "virtual_server", "virtual_server_group", "SSL" -> CHECKER;
        default -> VRRP;
      };
    }
  }

  /** A line with at least one word. */
  private record Line(List<Word> words, String text) {
    String keyword() {
      return words.getFirst().text();
    }

    Statement toStatement(String scope, List<Statement> children) {
      return new Statement(scope, text, words, children);
    }

    String title() {
      return ConfigText.printable(toStatement(KnownKeywords.TOP, List.of()).textWithoutBlock());
    }
  }

  private final List<Line> lines = new ArrayList<>();
  private final ImportCoverage coverage;
  private final Remarks remarks;

  /** For the index of each opening brace, the index after its closing brace. */
  private final Map<Integer, Integer> blockEnds = new HashMap<>();

  /** The lines that a process has read, or that a remark covers. */
  private final BitSet handled = new BitSet();

  /** For the index of each unknown keyword within a block, the type of that block. */
  private final Map<Integer, String> unknownKeywords = new HashMap<>();

  /** The instances and sync groups, each as its keyword and name. */
  private final Set<String> titles = new HashSet<>();

  private final Map<Integer, Statement> topLevel = new TreeMap<>();

  /** For each top-level keyword, the index of its latest statement. */
  private final Map<String, Integer> latest = new HashMap<>();

  private int next;

  private BlockReader(ImportCoverage coverage, Remarks remarks) {
    this.coverage = coverage;
    this.remarks = remarks;
  }

  public static List<Statement> read(
      List<SourceLine> lines, ImportCoverage coverage, Remarks remarks) {
    BlockReader reader = new BlockReader(coverage, remarks);
    reader.tokenize(lines);
    for (Daemon daemon : Daemon.values()) {
      reader.readTopLevel(daemon);
    }
    reader.reportIgnoredLines();
    return List.copyOf(reader.topLevel.values());
  }

  private void tokenize(List<SourceLine> sourceLines) {
    Deque<Integer> open = new ArrayDeque<>();
    for (SourceLine line : sourceLines) {
      List<Word> words = Lexer.words(line, remarks);
      if (words.isEmpty()) {
        continue;
      }
      lines.add(new Line(words, line.text()));
      if (isAt(lines.size() - 1, "{")) {
        open.push(lines.size() - 1);
      } else if (isAt(lines.size() - 1, "}") && !open.isEmpty()) {
        blockEnds.put(open.pop(), lines.size());
      }
    }
  }

  private boolean isAt(int index, String brace) {
    return index < lines.size() && lines.get(index).keyword().equals(brace);
  }

  /** The index after a line and the braces that follow it, if there are any. */
  private int endOf(int index) {
    return isAt(index + 1, "{") ? blockEnds.getOrDefault(index + 1, lines.size()) : index + 1;
  }

  private void readTopLevel(Daemon daemon) {
    next = 0;
    while (next < lines.size()) {
      int index = next;
      String keyword = lines.get(index).keyword();
      if (KnownKeywords.shapeOf(KnownKeywords.TOP, keyword).isEmpty()) {
        next++;
      } else if (Daemon.ownerOf(keyword) != daemon) {
        next = endOf(index);
      } else if (keyword.matches("vrrp_instance|vrrp_sync_group")
          && lines.get(index).words().size() != 2) {
        skipDefinition("it must have exactly one name");
      } else if (keyword.matches("vrrp_instance|vrrp_sync_group")
          && !titles.add(lines.get(index).title())) {
        skipDefinition("an earlier one has the same name");
      } else {
        topLevel.put(index, readStatement(KnownKeywords.TOP));
        latest.put(keyword, index);
      }
    }
  }

  /** Without a brace, keepalived skips only the title, and adds the lines to the previous one. */
  private void skipDefinition(String reason) {
    Line title = lines.get(next);
    boolean hasBrace = isAt(next + 1, "{");
    skipBlock(reason);
    Integer previous = latest.get(title.keyword());
    if (!hasBrace && previous != null) {
      Statement earlier = topLevel.get(previous);
      reportBrace(title, "\"{\" is missing; the following lines count for " + earlier.printable());
      boolean hasMembers = earlier.children().stream().anyMatch(BlockReader::listsMembers);
      List<Statement> more = readBlock(title, Shape.BLOCK, hasMembers);
      topLevel.put(previous, earlier.withMoreChildren(more));
    }
  }

  private void skipBlock(String reason) {
    remarks.reportTolerated(
        lines.get(next).words().getFirst().place(),
        "%s: ignored, as in keepalived, because %s",
        lines.get(next).title(),
        reason);
    int end = endOf(next);
    while (next < end) {
      markIgnored(next++);
    }
  }

  private Statement readStatement(String scope) {
    Line line = consume();
    Shape shape = KnownKeywords.shapeOf(scope, line.keyword()).orElseThrow();
    if (shape == Shape.SETTING) {
      return line.toStatement(scope, List.of());
    }
    if (isAt(next, "{")) {
      consume();
    } else {
      reportBrace(line, "\"{\" is missing; all lines up to the next \"}\" belong to this block");
    }
    return line.toStatement(scope, readBlock(line, shape, false));
  }

  private Line consume() {
    handled.set(next);
    return lines.get(next++);
  }

  private List<Statement> readBlock(Line title, Shape shape, boolean hadMembers) {
    String scope = title.keyword();
    List<Statement> children = new ArrayList<>();
    boolean hasMembers = hadMembers;
    while (next < lines.size()) {
      Line line = lines.get(next);
      if (isAt(next, "}")) {
        consume();
        return children;
      } else if (isAt(next, "{")) {
        remarks.reportTolerated(
            consume().words().getFirst().place(),
            "this \"{\" begins no block, so the next \"}\" ends %s, as in keepalived",
            title.title());
      } else if (shape == Shape.LIST) {
        children.add(consume().toStatement(scope, List.of()));
      } else if (KnownKeywords.shapeOf(scope, line.keyword()).isEmpty()) {
        unknownKeywords.put(next++, scope);
      } else if (line.keyword().equals("group") && hasMembers) {
        if (isAt(next + 1, "{")) {
          skipBlock("it is the second one; it also ends " + title.title());
          return children;
        }
        skipBlock("it is the second one");
      } else {
        children.add(readStatement(scope));
        hasMembers |= listsMembers(children.getLast());
      }
    }
    reportBrace(title, "\"}\" is missing; the block ends with the file");
    return children;
  }

  private static boolean listsMembers(Statement statement) {
    return statement.peekWords().getFirst().text().equals("group")
        && !statement.children().isEmpty();
  }

  private void reportBrace(Line title, String problem) {
    remarks.reportTolerated(
        title.words().getFirst().place(), "%s: %s, as in keepalived", title.title(), problem);
  }

  private void reportIgnoredLines() {
    int coveredUntil = 0;
    for (int i = handled.nextClearBit(0); i < lines.size(); i = handled.nextClearBit(i)) {
      Word first = lines.get(i).words().getFirst();
      Optional<String> scope = Optional.ofNullable(unknownKeywords.get(i));
      if (scope.isPresent()) {
        remarks.reportUnknownKeyword(scope.get(), first);
      } else if (i >= coveredUntil) {
        reportAtTopLevel(first);
        coveredUntil = isAt(i, "{") || isAt(i, "}") ? i : endOf(i);
      }
      markIgnored(i);
    }
  }

  private void reportAtTopLevel(Word first) {
    if (first.text().matches("[{}]")) {
      remarks.reportTolerated(
          first.place(),
          "this \"%s\" belongs to no block and is ignored, as in keepalived",
          first.text());
    } else if (KnownKeywords.shapeOf(KnownKeywords.TOP, first.text()).isPresent()) {
      remarks.reportTolerated(
          first.place(),
          "%s: ignored, as in keepalived, because an earlier block is not closed",
          first.text());
    } else {
      remarks.reportUnknownKeyword(KnownKeywords.TOP, first);
    }
  }

  private void markIgnored(int index) {
    handled.set(index);
    coverage.recordIgnored(lines.get(index).words());
  }
}
