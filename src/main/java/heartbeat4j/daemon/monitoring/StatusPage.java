package heartbeat4j.daemon.monitoring;

import heartbeat4j.daemon.control.Version;
import heartbeat4j.daemon.control.status.AgeFormat;
import heartbeat4j.daemon.monitoring.PublicStatus.Node;
import heartbeat4j.daemon.monitoring.PublicStatus.RealServer;
import heartbeat4j.daemon.monitoring.PublicStatus.ResourceGroup;
import heartbeat4j.daemon.monitoring.PublicStatus.VirtualService;
import heartbeat4j.protocol.model.NextStep;
import heartbeat4j.protocol.model.status.DatabaseStatus;
import heartbeat4j.protocol.model.status.GroupSummary;
import heartbeat4j.protocol.model.status.LinkStatus;
import heartbeat4j.protocol.model.status.NodeStatus;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusProblem;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Renders the status page. Every list begins with the items that need attention. */
final class StatusPage {
  static final String CONTENT_TYPE = "text/html; charset=utf-8";

  static final int PROBLEMS_MAX = 20;
  static final int GROUPS_MAX = 100;
  static final int SERVICES_MAX = 25;

  /** More groups are split into two tables, side by side. */
  private static final int ONE_TABLE_GROUPS_MAX = 12;

  /**
   * The number of real servers that are shown for each virtual service; further ones are only
   * counted.
   */
  static final int SERVERS_MAX = 20;

  private static final String UNKNOWN =
      """
      <section id={} class='verdict unknown' role=alert><p class=state>UNKNOWN</p>
      <p>{} Run <code>ha status</code> on this node and on its peers.</p>
      """;

  private final Html html = new Html();

  private StatusPage() {}

  /** The page while the event loop does not answer. */
  static String renderUnknown() {
    StatusPage page = new StatusPage();
    page.beginDocument("UNKNOWN", "heartbeat4j", "");
    page.html.add(UNKNOWN, "verdict", "The daemon's event loop does not answer.");
    page.html.add("</section>");
    return page.endDocument();
  }

  /** The services are absent while the load balancer's thread is stalled. */
  static String render(
      PublicStatus status,
      Optional<List<VirtualService>> services,
      Optional<StatusSource.Moves> moves) {
    StatusPage page = new StatusPage();
    page.beginDocument(
        status.problems().verdict().name(),
        status.clusterName(),
        "as seen by " + status.self() + " at " + PageTimes.formatDate(status.unixMillis()));
    page.addVerdict(status);
    page.addProblems(status.problems().withoutRepetitions());
    page.addNodes(status);
    page.addGroups(status);
    page.addDatabases(status.databases());
    page.addBalancer(services);
    new FailoverTimelines(page.html, status).addSection(moves);
    return page.endDocument();
  }

  private void beginDocument(String verdict, String name, String viewpoint) {
    html.add(
        """
        <!doctype html><html lang=en><head><meta charset=utf-8>
        <meta name=viewport content='width=device-width, initial-scale=1'>
        <noscript><meta http-equiv=refresh content=3></noscript>
        <title>{} - {}</title>
        """,
        verdict,
        name);
    html.add("<style>" + PageAssets.STYLE + "</style></head><body>");
    html.add(
        "<header><h1 title='{}'>{}</h1> {}</header>", "version " + Version.text(), name, viewpoint);
    html.add(UNKNOWN, "stale", "The daemon is slow or does not answer.");
    html.add("<p id=since class=note></p></section><main>");
  }

  private String endDocument() {
    html.add("</main><script>" + PageAssets.SCRIPT + "</script></body></html>\n");
    return html.toString();
  }

  private void addVerdict(PublicStatus status) {
    html.add(
        """
        <section id=verdict class='verdict {}'><p class=state>{}</p>
        <p>{}{}{}</p></section>
        """,
        status.problems().verdict().id(),
        status.problems().verdict().name(),
        status.counts().describe(),
        status.settled() ? "" : ", in transition",
        status.operational() ? "" : "; this node is not an active member");
  }

  private void addProblems(List<StatusProblem> problems) {
    if (problems.isEmpty()) {
      return;
    }
    html.add("<section id=problems><h2>Needs attention</h2><ul>");
    for (StatusProblem problem : problems.stream().limit(PROBLEMS_MAX).toList()) {
      html.add("<li>");
      html.addState(Tone.ofSeverity(problem.severity()), problem.severity().id());
      NextStep step = problem.remedy();
      html.add(" {}<p class=note>Next: {}", problem.summary(), step.advice());
      if (!step.command().isEmpty()) {
        html.add(" <code>{}</code>{}", step.command(), step.rest());
      }
      html.add("</p>");
    }
    html.add("</ul>");
    html.addOmittedNote(problems.size(), PROBLEMS_MAX, "ha status --verbose");
    html.add("</section>");
  }

  private void addNodes(PublicStatus status) {
    html.add("<section id=nodes><h2>Nodes</h2>");
    addQuorum(status);
    html.beginTable("Node", "State", "Last seen", "Links");
    for (Node node : mostSevere(status.nodes(), status.nodes().size(), StatusPage::nodeTone)) {
      html.add("<tr><th scope=row class=node>{}<td>", node.name());
      html.addState(
          Tone.ofNode(node.state()), node.state().is(NodeStatus.PING) ? "up" : node.state().text());
      if (node.ping() || node.standby()) {
        html.add(" <span class=time>{}</span>", node.ping() ? "ping node" : "standby");
      }
      if (node.witness()) {
        html.add(" <span class=time>witness</span>");
      }
      String seen =
          node.silentMillis().isPresent()
              ? AgeFormat.of(node.silentMillis().getAsLong()) + " ago"
              : "-";
      boolean self = node.name().equals(status.self());
      html.add("<td class=time>{}<td>", self ? "this node" : seen);
      for (StatusDocument.Link link : node.links()) {
        html.add("<div>{} ", link.name());
        html.addState(
            node.state().is(NodeStatus.STOPPED) ? Tone.DISABLED : Tone.ofLink(link.state()),
            link.state().text());
        html.add("</div>");
      }
    }
    html.add("</table></section>");
  }

  private void addQuorum(PublicStatus status) {
    if (status.quorate().isEmpty()) {
      html.add("<p class=note>Quorum applies only to three or more nodes.</p>");
      return;
    }
    html.add("<p>Quorum ");
    boolean quorate = status.quorate().get();
    html.addState(quorate ? Tone.OK : Tone.CRITICAL, quorate ? "present" : "lost");
    html.add(" <span class=note>{}</span></p>", status.votes());
  }

  private static Tone nodeTone(Node node) {
    boolean linksUp = node.links().stream().allMatch(it -> it.state().is(LinkStatus.UP));
    return atLeastWarningIf(Tone.ofNode(node.state()), node.standby() || !linksUp);
  }

  private static Tone atLeastWarningIf(Tone ofState, boolean hasProblem) {
    return ofState == Tone.OK && hasProblem ? Tone.WARNING : ofState;
  }

  private void addGroups(PublicStatus status) {
    Set<String> withProblem =
        status.problems().list().stream()
            .filter(it -> it.code().subjectType() == StatusProblem.SubjectType.GROUP)
            .map(StatusProblem::subject)
            .collect(Collectors.toSet());
    List<ResourceGroup> groups =
        mostSevere(
            status.groups().values(),
            GROUPS_MAX,
            it ->
                atLeastWarningIf(
                    Tone.ofGroup(it.cluster().state()), withProblem.contains(it.name())));
    html.add("<section id=groups><h2>Groups</h2>");
    if (groups.size() <= ONE_TABLE_GROUPS_MAX) {
      addGroupTable(groups);
    } else {
      int half = Math.ceilDiv(groups.size(), 2);
      html.add("<div class=columns>");
      addGroupTable(groups.subList(0, half));
      addGroupTable(groups.subList(half, groups.size()));
      html.add("</div>");
    }
    html.addOmittedNote(status.groups().size(), GROUPS_MAX, "ha status --verbose");
    html.add("</section>");
  }

  private void addGroupTable(List<ResourceGroup> groups) {
    html.beginTable("Group", "State", "Node", "Age", "Resources");
    for (ResourceGroup group : groups) {
      GroupSummary cluster = group.cluster();
      html.add("<tr><th scope=row>{}<td>", group.displayName());
      html.addState(Tone.ofGroup(cluster.state()), cluster.state().text());
      html.add(
          "<td class=node>{}<td class=time>{}",
          cluster.nodes().isEmpty() ? "-" : String.join(", ", cluster.nodes()),
          group.ageMillis().isPresent() ? AgeFormat.of(group.ageMillis().getAsLong()) : "-");
      html.add("<td class=note>{}", String.join(", ", group.resources()));
    }
    html.add("</table>");
  }

  private void addDatabases(List<DatabaseStatus> databases) {
    if (databases.isEmpty()) {
      return;
    }
    html.add("<section id=databases><h2>Databases</h2>");
    mostSevere(databases, databases.size(), it -> it.synchronous() ? Tone.OK : Tone.WARNING)
        .forEach(this::addDatabase);
    html.add("</section>");
  }

  private void addDatabase(DatabaseStatus database) {
    html.add("<h3>{} <span class=note>{}</span></h3>", database.name(), database.summary());
    html.beginTable("Node", "Role", "State", "Behind", "Can take over");
    for (DatabaseStatus.Member member : database.members()) {
      html.add("<tr><th scope=row class=node>{}<td>{}<td>", member.node(), member.role());
      html.addState(Tone.ofDatabaseServer(member.state()), member.state().text());
      html.add("<td>{}<td>{}", member.describeLag(), member.describeCanTakeOver());
    }
    html.add("</table>");
  }

  private void addBalancer(Optional<List<VirtualService>> answer) {
    List<VirtualService> services = answer.orElse(List.of());
    if (answer.isPresent() && services.isEmpty()) {
      return;
    }
    html.add("<section id=balancer><h2>Load balancer</h2>");
    if (answer.isEmpty()) {
      html.addState(Tone.UNKNOWN, "unknown");
      html.add(" The load balancer does not answer.");
    }
    mostSevere(services, SERVICES_MAX, StatusPage::serviceTone).forEach(this::addVirtualService);
    html.addOmittedNote(services.size(), SERVICES_MAX, "ha director");
    html.add("</section>");
  }

  private static Tone serviceTone(VirtualService service) {
    return atLeastWarningIf(
        Tone.ofService(service), !service.servers().stream().allMatch(RealServer::isUp));
  }

  private void addVirtualService(VirtualService service) {
    List<RealServer> servers = service.servers();
    html.add("<h3>{} ", service.address());
    html.addState(Tone.ofService(service), service.up() ? "up" : "down");
    html.add(
        " <span class=note>{} of {} real servers healthy</span></h3>",
        servers.stream().filter(RealServer::isUp).count(),
        servers.size());
    html.beginTable("Real server", "State", "Weight", "Reason");
    for (RealServer server : mostSevere(servers, SERVERS_MAX, it -> Tone.ofServer(it.state()))) {
      html.add("<tr><td>{}<td>", server.address());
      html.addState(Tone.ofServer(server.state()), server.state().text());
      html.add("<td>{}<td>{}", server.weight(), server.outReason());
    }
    html.add("</table>");
    html.addOmittedNote(servers.size(), SERVERS_MAX, "ha director");
  }

  private static <T> List<T> mostSevere(Collection<T> all, int max, Function<T, Tone> tone) {
    return all.stream().sorted(Comparator.comparing(tone)).limit(max).toList();
  }
}
