package heartbeat4j.tools.status;

import heartbeat4j.protocol.model.ControlCharacters;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.status.LinkStatus;
import heartbeat4j.protocol.model.status.OpenEnum;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusDocument.GroupView;
import heartbeat4j.protocol.model.status.StatusDocument.Node;
import heartbeat4j.protocol.model.status.StatusProblem;
import heartbeat4j.protocol.model.status.StatusProblems;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.StringJoiner;

/** Formats the full detail of a status, for {@code ha status --verbose}. */
public record StatusView(StatusDocument document, boolean coloured) {
  private static final int DECISIONS_MAX = 5;
  static final String GREEN = "32";
  static final String YELLOW = "33";
  static final String RED = "31";
  static final String BOLD = "1";

  /** Takes the place of the groups that a node runs. */
  static final String WITNESS = "witness";

  /** Renders the status, without a trailing newline. */
  public String render() {
    StringJoiner lines = new StringJoiner("\n");
    lines.add(headline());
    lines.add("");
    List<String> notes = new ArrayList<>(SettingsView.lines(document));
    notes.addAll(document.transitionAndRestartNotes());
    notes.forEach(line -> lines.add(colourize(YELLOW, document.labels().applyTo(line))));
    if (!notes.isEmpty()) {
      lines.add("");
    }
    addNodes(lines);
    lines.add("");
    if (!document.pings().isEmpty()) {
      lines.add(document.pings());
      lines.add("");
    }
    addLocalHealthAndWaits(lines);
    document
        .quorum()
        .ifPresent(quorum -> {
          String prefix = quorum.present() ? "quorum: " : "no quorum: ";
          lines.add(prefix + quorum.detail());
          lines.add("");
        });
    addGroups(lines);
    new DatabaseView(document, coloured).addTables(lines);
    addTableIfNotEmpty(AddressTable.addressRows(document.addresses(), document.labels()), lines);
    addTableIfNotEmpty(AddressTable.duplicateAddressRiskRows(document), lines);
    addHelpers(lines);
    addBalancer(lines);
    addTableIfNotEmpty(HealthView.monitorRows(document), lines);
    addTableIfNotEmpty(HealthView.healthCheckRows(document), lines);
    addTableIfNotEmpty(HealthView.notifyCommandRows(document), lines);
    addDecisions(lines);
    addDroppedPackets(lines);
    addProblems(lines);
    return Resource.shortenDatabases(lines.toString());
  }

  /** Adds the tie-breaker state, this node's health and what it is waiting for. */
  private void addLocalHealthAndWaits(StringJoiner lines) {
    var condition = document.condition();
    if (!condition.tiebreaker().isEmpty()) {
      lines.add(condition.tiebreaker());
      lines.add("");
    }
    if (condition.health() > 0) {
      lines.add(colourize(YELLOW, condition.detail()));
      lines.add("");
    }
    condition
        .waits()
        .forEach(wait -> lines.add(colourize(YELLOW, document.labels().applyTo(wait))));
    if (!condition.waits().isEmpty()) {
      lines.add("");
    }
  }

  private String headline() {
    return colourize(BOLD, document.self())
        + " is "
        + document.state()
        + ", holds "
        + document.describeHoldings()
        + ", "
        + (document.settled()
            ? colourize(GREEN, "settled")
            : colourize(YELLOW, "in transition (" + document.phase() + ")"))
        + "\nheartbeat "
        + document.version()
        + ", pid "
        + document.pid()
        + ", auto_failback "
        + document.failback()
        + document.keys().map(StatusView::formatKeys).orElse("");
  }

  private static String formatKeys(StatusDocument.Keys keys) {
    List<String> numbers = keys.accepted().stream().map(String::valueOf).toList();
    return "\nloaded keys: " + String.join(", ", numbers) + "; signing with key " + keys.signing();
  }

  void addNodes(StringJoiner lines) {
    List<List<Cell>> rows = new ArrayList<>();
    boolean hasVersions = document.nodes().stream().anyMatch(it -> it.version().isPresent());
    int columns = hasVersions ? 6 : 5;
    rows.add(
        Cell.row("NODE", "STATE", "HOLDS", "LAST SEEN", "LINKS", "VERSION").subList(0, columns));
    for (Node node : document.nodes()) {
      String version = node.self() ? document.version() : node.version().orElse("-");
      rows.add(
          Cell.row(
                  node.name(),
                  node.effectiveState(),
                  node.witness() ? WITNESS : formatHoldings(node),
                  formatLastSeen(node),
                  formatLinks(node),
                  version)
              .subList(0, columns));
    }
    addTable(rows, lines);
  }

  private String formatHoldings(Node node) {
    return node.self()
        ? document.holdings().text()
        : node.holdings().map(OpenEnum::text).orElse("-");
  }

  static Cell formatLastSeen(Node node) {
    if (node.self()) {
      return Cell.of("this node");
    }
    return node.silentMillis().isPresent()
        ? Cell.of(formatAgo(node.silentMillis().getAsLong()))
        : Cell.NEVER;
  }

  static Cell formatLinks(Node node) {
    StringJoiner links = new StringJoiner(", ");
    links.setEmptyValue("-");
    node.links().forEach(link -> links.add(link.name() + " " + link.state()));
    boolean anyDead = node.links().stream().anyMatch(it -> it.state().is(LinkStatus.DEAD));
    return anyDead && !node.shutDown() ? Cell.coloured(links.toString(), RED) : Cell.of(links);
  }

  private void addGroups(StringJoiner lines) {
    if (document.groups().isEmpty()) {
      lines.add("No resource groups are configured in haresources.");
      return;
    }
    List<List<Cell>> rows = new ArrayList<>();
    rows.add(Cell.row("GROUP", "HERE", "RUNS ON", "PREFERS", "WANTED HERE", "REASON"));
    for (GroupView group : document.groups()) {
      List<String> owners = group.cluster().owners();
      rows.add(
          Cell.row(
              group.displayName(),
              group.state(),
              owners.isEmpty() ? Cell.NOBODY : String.join(", ", owners),
              group.preferred(),
              group.claimed() ? "yes" : "no",
              group.reason()));
    }
    addTable(rows, lines);
  }

  /** Adds a table unless it has only its heading. */
  void addTableIfNotEmpty(List<List<Cell>> rows, StringJoiner lines) {
    if (rows.size() > 1) {
      lines.add("");
      addTable(rows, lines);
    }
  }

  private void addHelpers(StringJoiner lines) {
    if (document.helpers().isEmpty()) {
      return;
    }
    List<List<Cell>> rows = new ArrayList<>();
    rows.add(Cell.row("HELPER", "STATE", "REASON"));
    document.helpers().forEach(h -> rows.add(Cell.row(h.name(), h.state(), h.reason())));
    lines.add("");
    addTable(rows, lines);
  }

  private void addBalancer(StringJoiner lines) {
    document
        .balancer()
        .ifPresent(it -> {
          String idle =
              it.withoutServer().isEmpty()
                  ? "all have servers"
                  : it.withoutServer().size() + " without a server";
          lines.add("");
          lines.add(
              colourize(BOLD, "LOAD BALANCER")
                  + "  %d services, %s".formatted(it.services(), idle));
          it.notes().forEach(note -> lines.add("  note: " + note));
        });
  }

  @SuppressWarnings("ReferenceEquality") // The same object is meant.
  void addTable(List<List<Cell>> rows, StringJoiner lines) {
    int columns = rows.getFirst().size();
    int[] widths = new int[columns];
    for (List<Cell> row : rows) {
      for (int i = 0; i < columns; i++) {
        widths[i] = Math.max(widths[i], row.get(i).text().length());
      }
    }
    for (List<Cell> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < columns; i++) {
        String cell = row.get(i).text();
        Optional<String> colour = row == rows.getFirst() ? Optional.of(BOLD) : row.get(i).colour();
        line.append(colour.map(it -> colourize(it, cell)).orElse(cell));
        line.append(" ".repeat(i == columns - 1 ? 0 : widths[i] - cell.length() + 2));
      }
      lines.add(line.toString().stripTrailing());
    }
  }

  void addDecisions(StringJoiner lines) {
    List<StatusDocument.Decision> newest = document.newestDecisions(DECISIONS_MAX);
    if (newest.isEmpty()) {
      return;
    }
    lines.add("");
    lines.add(colourize(BOLD, "LAST DECISIONS"));
    for (StatusDocument.Decision decision : newest) {
      addDecision("  ", decision, lines);
    }
  }

  /** Adds a decision. Its text is a complete log message, so the reason gets a line of its own. */
  static void addDecision(String indent, StatusDocument.Decision decision, StringJoiner lines) {
    lines.add(
        indent
            + formatAgo(decision.agoMillis())
            + ": "
            + ControlCharacters.toSpaces(decision.text()));
    if (!decision.reason().isEmpty()) {
      lines.add(indent + "  why: " + ControlCharacters.toSpaces(decision.reason()));
    }
  }

  private void addDroppedPackets(StringJoiner lines) {
    StringJoiner counts = new StringJoiner(", ");
    document.dropped().forEach((reason, count) -> counts.add(count + " " + reason));
    if (counts.length() > 0) {
      lines.add("");
      lines.add(colourize(BOLD, "DROPPED PACKETS") + "  " + counts);
    }
  }

  private void addProblems(StringJoiner lines) {
    List<StatusProblem> problems = StatusProblems.of(document).withoutRepetitions();
    if (!problems.isEmpty()) {
      lines.add("");
      lines.add(colourize(RED, "Needs attention"));
    }
    for (StatusProblem problem : problems) {
      lines.add("  " + problem.text());
      lines.add("    next: " + problem.nextStep());
    }
  }

  static String formatAgo(long millis) {
    if (millis < 10_000) {
      return String.format(Locale.ROOT, "%.1f s ago", millis / 1000.0);
    }
    long seconds = millis / 1000;
    if (seconds < 120) {
      return seconds + " s ago";
    }
    return seconds < 7200 ? seconds / 60 + " min ago" : seconds / 3600 + " h ago";
  }

  String colourize(String colour, String text) {
    return coloured ? "\033[" + colour + "m" + text + "\033[0m" : text;
  }
}
