import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.commonmark.ext.gfm.tables.TableBlock;
import org.commonmark.ext.gfm.tables.TableCell;
import org.commonmark.ext.gfm.tables.TableRow;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.node.AbstractVisitor;
import org.commonmark.node.BulletList;
import org.commonmark.node.Code;
import org.commonmark.node.CustomBlock;
import org.commonmark.node.Emphasis;
import org.commonmark.node.FencedCodeBlock;
import org.commonmark.node.HardLineBreak;
import org.commonmark.node.Heading;
import org.commonmark.node.IndentedCodeBlock;
import org.commonmark.node.Link;
import org.commonmark.node.ListItem;
import org.commonmark.node.Node;
import org.commonmark.node.OrderedList;
import org.commonmark.node.Paragraph;
import org.commonmark.node.SoftLineBreak;
import org.commonmark.node.StrongEmphasis;
import org.commonmark.node.Text;
import org.commonmark.parser.Parser;

/** Converts a Markdown page of the manual to man(7) format. A link becomes a numbered note. */
final class MarkdownPage extends AbstractVisitor {
  private static final Parser PARSER =
      Parser.builder().extensions(List.of(TablesExtension.create())).build();

  private final Path source;
  private final ManPage page;

  private MarkdownPage(Path source, ManPage page) {
    this.source = source;
    this.page = page;
  }

  /** Converts text of the source file, whose path is relative to the manual's directory. */
  static void write(Path source, String markdown, ManPage page) {
    PARSER.parse(markdown).accept(new MarkdownPage(source, page));
  }

  @Override
  public void visit(Heading heading) {
    switch (heading.getLevel()) {
      case 1 -> {} // The man page has its own title.
      case 2 -> page.section(plain(heading));
      default -> page.subsection(plain(heading));
    }
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // The same object is meant.
  public void visit(Paragraph paragraph) {
    if (paragraph.getParent() instanceof ListItem item && item.getFirstChild() == paragraph) {
      page.line(inline(paragraph));
    } else {
      page.paragraph(inline(paragraph));
    }
  }

  @Override
  public void visit(BulletList list) {
    for (Node item = list.getFirstChild(); item != null; item = item.getNext()) {
      page.item("\\(bu");
      visitChildren(item);
    }
  }

  @Override
  public void visit(OrderedList list) {
    int number = list.getMarkerStartNumber();
    for (Node item = list.getFirstChild(); item != null; item = item.getNext()) {
      page.item(number++ + ".");
      visitChildren(item);
    }
  }

  @Override
  public void visit(IndentedCodeBlock block) {
    page.literal(block.getLiteral());
  }

  @Override
  public void visit(FencedCodeBlock block) {
    page.literal(block.getLiteral());
  }

  /** Renders a table; one with two columns becomes a list of terms and descriptions. */
  @Override
  public void visit(CustomBlock block) {
    if (!(block instanceof TableBlock)) {
      throw new IllegalArgumentException("unsupported Markdown block: " + block);
    }
    List<List<String>> rows = new ArrayList<>();
    rowsOf(block, rows);
    // A heading can be the question that its column answers, so a list begins with it too.
    rows.set(0, rows.getFirst().stream().map(cell -> "\\fI" + cell + "\\fR").toList());
    if (rows.getFirst().size() == 2) {
      page.paragraph(String.join(": ", rows.getFirst()));
      rows.stream().skip(1).forEach(row -> page.tagged(row.get(0), List.of(row.get(1))));
    } else {
      page.table(rows);
    }
    page.paragraph("");
  }

  private void rowsOf(Node parent, List<List<String>> rows) {
    for (Node node = parent.getFirstChild(); node != null; node = node.getNext()) {
      if (node instanceof TableRow) {
        List<String> cells = new ArrayList<>();
        for (Node cell = node.getFirstChild(); cell instanceof TableCell; cell = cell.getNext()) {
          cells.add(inline(cell));
        }
        rows.add(cells);
      } else {
        rowsOf(node, rows);
      }
    }
  }

  private String plain(Node parent) {
    return inline(parent).replaceAll("\\\\f[BIR]", "").replace("\\-", "-").replace("\\(aq", "'");
  }

  private String inline(Node parent) {
    StringBuilder text = new StringBuilder();
    for (Node node = parent.getFirstChild(); node != null; node = node.getNext()) {
      text.append(
          switch (node) {
            case Text words -> ManPage.escape(words.getLiteral());
            case Code code -> ManPage.bold(code.getLiteral());
            case Emphasis _ -> "\\fI" + inline(node) + "\\fR";
            case StrongEmphasis _ -> "\\fB" + inline(node) + "\\fR";
            case Link link -> inline(link) + page.note(targetOf(link));
            case SoftLineBreak _ -> " ";
            case HardLineBreak _ -> " ";
            default -> inline(node);
          });
    }
    return text.toString();
  }

  /** Returns a URL, or a path relative to the manual's directory. */
  private String targetOf(Link link) {
    String destination = link.getDestination();
    if (destination.contains(":")) {
      return destination;
    }
    if (destination.startsWith("#")) {
      return source + destination;
    }
    Path target = source.resolveSibling(destination).normalize();
    return target + (target.startsWith("developers") ? " (only in the source tree)" : "");
  }
}
