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
import org.commonmark.node.ListItem;
import org.commonmark.node.Node;
import org.commonmark.node.OrderedList;
import org.commonmark.node.Paragraph;
import org.commonmark.node.SoftLineBreak;
import org.commonmark.node.StrongEmphasis;
import org.commonmark.node.Text;
import org.commonmark.parser.Parser;

/** Converts a Markdown page of the manual to man(7) format. Links are reduced to their text. */
final class MarkdownPage extends AbstractVisitor {
  private static final Parser PARSER =
      Parser.builder().extensions(List.of(TablesExtension.create())).build();

  private final ManPage page;

  private MarkdownPage(ManPage page) {
    this.page = page;
  }

  static void write(String markdown, ManPage page) {
    PARSER.parse(markdown).accept(new MarkdownPage(page));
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
    List<String> head = rows.getFirst();
    if (head.size() == 2) {
      rows.stream().skip(1).forEach(row -> page.tagged(row.get(0), List.of(row.get(1))));
    } else {
      rows.set(0, head.stream().map(cell -> "\\fB" + cell + "\\fR").toList());
      page.table(rows);
    }
    page.paragraph("");
  }

  private static void rowsOf(Node parent, List<List<String>> rows) {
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

  private static String plain(Node parent) {
    return inline(parent).replaceAll("\\\\f[BIR]", "").replace("\\-", "-").replace("\\(aq", "'");
  }

  private static String inline(Node parent) {
    StringBuilder text = new StringBuilder();
    for (Node node = parent.getFirstChild(); node != null; node = node.getNext()) {
      text.append(
          switch (node) {
            case Text words -> ManPage.escape(words.getLiteral());
            case Code code -> ManPage.bold(code.getLiteral());
            case Emphasis _ -> "\\fI" + inline(node) + "\\fR";
            case StrongEmphasis _ -> "\\fB" + inline(node) + "\\fR";
            case SoftLineBreak _ -> " ";
            case HardLineBreak _ -> " ";
            default -> inline(node);
          });
    }
    return text.toString();
  }
}
