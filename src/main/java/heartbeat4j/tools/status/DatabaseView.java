package heartbeat4j.tools.status;

import heartbeat4j.daemon.control.DaemonEndpoint;
import heartbeat4j.daemon.control.status.StatusJson;
import heartbeat4j.protocol.model.OutsideReader;
import heartbeat4j.protocol.model.status.DatabaseStatus;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusProblems;
import heartbeat4j.tools.common.ExitCode;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/** Formats the replicated databases of a status. */
public final class DatabaseView {
  /** What a command says in a cluster without a replicated database. */
  public static final String NO_DATABASE =
      "haresources has no replicated database; to set one up, see ha replica init --help";

  private final StatusDocument document;
  private final boolean coloured;

  DatabaseView(StatusDocument document, boolean coloured) {
    this.document = document;
    this.coloured = coloured;
  }

  /** Prints the output of {@code ha replica}, and returns its exit code. */
  public static ExitCode show(
      DaemonEndpoint daemon, PrintWriter out, PrintWriter err, boolean json, boolean coloured) {
    return StatusQuery.query(
        daemon,
        out,
        err,
        (document, _) -> {
          StatusProblems problems = StatusProblems.of(document).forDatabases(document);
          out.println(
              json
                  ? StatusJson.writeDatabases(document.databases(), problems)
                  : new DatabaseView(document, coloured).render(problems));
          return problems.list().isEmpty() ? ExitCode.OK : ExitCode.DEGRADED;
        });
  }

  private String render(StatusProblems problems) {
    if (document.databases().isEmpty()) {
      return NO_DATABASE;
    }
    StringJoiner lines = new StringJoiner("\n");
    addTables(lines);
    new ShortView(document, problems, coloured).addProblems(lines);
    return lines.toString();
  }

  /** Adds the summary and the table of each database. */
  void addTables(StringJoiner lines) {
    for (DatabaseStatus database : document.databases()) {
      if (lines.length() > 0) {
        lines.add("");
      }
      TextLayout.wrap("", "  ", database.name() + ": " + database.summary()).forEach(lines::add);
      new StatusView(document, coloured).addTableIfNotEmpty(rows(database), lines);
      new StatusView(document, coloured).addTableIfNotEmpty(readerRows(database), lines);
      database.describeKeptLog().ifPresent(it -> lines.add("").add(it));
      if (!database.notes().isEmpty()) {
        addNotes(database, lines.add(""));
      }
    }
  }

  private static void addNotes(DatabaseStatus database, StringJoiner lines) {
    for (DatabaseStatus.Note note : database.notes()) {
      TextLayout.wrap("  note: ", "    ", note.text()).forEach(lines::add);
      ShortView.addNextStep(note.remedy(), lines);
    }
  }

  private static List<List<Cell>> rows(DatabaseStatus database) {
    List<List<Cell>> rows = new ArrayList<>();
    rows.add(Cell.row("NODE", "ROLE", "STATE", "BEHIND", "CAN TAKE OVER"));
    for (DatabaseStatus.Member it : database.members()) {
      rows.add(
          Cell.row(it.node(), it.role(), it.state(), it.describeLag(), it.describeCanTakeOver()));
    }
    return rows;
  }

  private static List<List<Cell>> readerRows(DatabaseStatus database) {
    List<List<Cell>> rows = new ArrayList<>();
    rows.add(Cell.row("SLOT", "TYPE", "BEHIND", "READER"));
    for (OutsideReader it : database.readers()) {
      String client = it.client().isEmpty() ? "connected" : it.client();
      rows.add(
          Cell.row(
              it.slot().isEmpty() ? "-" : it.slot(),
              it.logical() ? "logical" : "physical",
              it.behindBytes().isPresent()
                  ? DatabaseStatus.formatBytes(it.behindBytes().getAsLong())
                  : "-",
              it.connected() ? client : "not connected"));
    }
    return rows;
  }

  /** Adds a line or two for each database, with its roles and lag. */
  void addSummaries(StringJoiner lines) {
    if (!document.databases().isEmpty()) {
      lines.add("");
    }
    for (DatabaseStatus it : document.databases()) {
      TextLayout.wrap("", "  ", "database " + it.name()).forEach(lines::add);
      TextLayout.wrap("  ", "  ", it.describeMembers()).forEach(lines::add);
      addNotes(it, lines);
    }
  }
}
