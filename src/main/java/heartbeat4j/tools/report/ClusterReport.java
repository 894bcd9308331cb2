package heartbeat4j.tools.report;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartbeat4j.daemon.control.Version;
import heartbeat4j.protocol.model.ScriptText;
import heartbeat4j.tools.remote.Connector;
import heartbeat4j.tools.remote.NodeException;
import heartbeat4j.tools.remote.Session;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/** Fetches each node's part of a report into an archive, and records what is missing. */
final class ClusterReport {
  private final Connector connector;
  private final ReportArchive archive;
  private final PrintWriter out;
  private final List<String> nodes = new ArrayList<>();
  private final List<String> incompleteNodes = new ArrayList<>();
  private final StringBuilder summary = new StringBuilder();
  private int fileCount;

  ClusterReport(Connector connector, ReportArchive archive, PrintWriter out) {
    this.connector = connector;
    this.archive = archive;
    this.out = out;
  }

  /** Visits one node at a time, because ssh may ask for a password. */
  void collect(long seconds) throws IOException {
    Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    summary.append("Written on %s by %s.\n".formatted(connector.localNode(), Version.text()));
    summary.append("History and logs: %s to %s.\n\n".formatted(now.minusSeconds(seconds), now));
    nodes.add(connector.localNode());
    // The first visit appends the other members.
    for (int i = 0; i < nodes.size(); i++) {
      collectNode(nodes.get(i), seconds);
    }
    archive.add("summary.txt", summary.toString().getBytes(UTF_8));
  }

  private void collectNode(String node, long seconds) throws IOException {
    print(node + ": collecting");
    int before = fileCount;
    try (Session session = connector.connect(node)) {
      NodeReports reports = session.service(NodeReports.class);
      if (node.equals(connector.localNode())) {
        addMembers(node, reports.members());
      }
      fetchFiles(node, reports, seconds);
      printAndRecord(node + ": done");
    } catch (NodeException e) {
      incompleteNodes.add(node);
      printAndRecord(e.getMessage());
      printAndRecord(node + (fileCount == before ? ": MISSING" : ": INCOMPLETE"));
    }
  }

  private void addMembers(String self, List<String> members) {
    if (members.isEmpty()) {
      printAndRecord(self + ": ha.cf names no nodes; run ha report on the other nodes too");
    }
    members.stream().filter(member -> !member.equals(self)).forEach(nodes::add);
  }

  private void fetchFiles(String node, NodeReports reports, long seconds) throws IOException {
    boolean hasLog = false;
    for (String name : reports.begin(seconds)) {
      NodeReports.Part part = reports.collect(name);
      part.notes().forEach(note -> printAndRecord(node + ": " + note));
      if (part.compressed().isPresent()) {
        archive.add(node + "/" + name, part.content());
        fileCount++;
        hasLog |= name.startsWith("logs/");
      }
    }
    if (!hasLog) {
      printAndRecord(node + ": found no log lines in this period; try a longer --since");
    }
  }

  private void printAndRecord(String line) {
    summary.append(line).append('\n');
    print(line);
  }

  private void print(String line) {
    out.println(ScriptText.stripTerminalControls(line));
    out.flush();
  }

  boolean isEmpty() {
    return fileCount == 0;
  }

  /** The nodes that were not reached, or were lost before their last file. */
  List<String> incompleteNodes() {
    return List.copyOf(incompleteNodes);
  }
}
