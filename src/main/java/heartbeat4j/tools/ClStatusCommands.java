package heartbeat4j.tools;

import heartbeat4j.daemon.control.clientapi.ClientConnection;
import heartbeat4j.daemon.control.clientapi.ClientMessage;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.status.LinkStatus;
import heartbeat4j.protocol.model.status.NodeStatus;
import heartbeat4j.protocol.model.status.OpenEnum;
import heartbeat4j.tools.common.ExitCode;
import heartbeat4j.tools.common.Getopt;
import heartbeat4j.tools.common.HaLog;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The subcommands of cl_status. The output matches Heartbeat's, including its typos. */
final class ClStatusCommands {
  /** The getopt option string of each subcommand. */
  private static final Map<String, String> OPTIONS =
      Map.ofEntries(
          Map.entry("clientstatus", "m"),
          Map.entry("hblinkstatus", "m"),
          Map.entry("hbparameter", "mp:"),
          Map.entry("hbstatus", "mv"),
          Map.entry("listhblinks", "mv"),
          Map.entry("listnodes", "mpnv"),
          Map.entry("nodesite", "m"),
          Map.entry("nodestatus", "m"),
          Map.entry("nodetype", "m"),
          Map.entry("nodeweight", "m"),
          Map.entry("rscstatus", "m"),
          Map.entry("test", ""));

  private static final String LINKS_FOLLOW = "\tthis node has the following heartbeat links:";
  private static final String NOT_ENOUGH = "Not enough parameters.";
  private static final String NO_ENOUGH = "No enough parameter.";
  private static final String NO_SUCH_NODE = "Error. May be due to incorrect node name";
  private static final String NORMAL = "normal";
  private static final Set<NodeStatus> ALIVE =
      Set.of(NodeStatus.ACTIVE, NodeStatus.UP, NodeStatus.PING);
  private static final List<String> FALSE = List.of("false", "off", "no", "n", "0");
  private static final int CLIENT_STATUS_MILLIS = 500;

  /**
   * Caps the timeout argument of clientstatus. A longer one would have no effect, because cl_status
   * itself times out earlier.
   */
  private static final int CLIENT_STATUS_MILLIS_MAX = 10_000;

  private final ClientConnection daemon;
  private final ClientMessage greeting;
  private final PrintStream out;
  private final HaLog log;

  ClStatusCommands(ClientConnection daemon, ClientMessage greeting, PrintStream out, HaLog log) {
    this.daemon = daemon;
    this.greeting = greeting;
    this.out = out;
    this.log = log;
  }

  static boolean isKnown(String name) {
    return OPTIONS.containsKey(name);
  }

  ExitCode run(String name, List<String> arguments) {
    if (name.equals("test")) {
      return runTestSubcommand(); // Ignores all options.
    }
    Getopt options = Getopt.parse(name, OPTIONS.get(name), arguments);
    if (name.equals("hbstatus")) {
      options.errors().forEach(log.err()::println);
      return runHbstatus(options);
    }
    if (options.firstError().isPresent()) {
      log.err().println(options.firstError().get());
      boolean code = List.of("listnodes", "listhblinks", "hbparameter").contains(name);
      log.error("Error: getopt returnedcharacter " + (code ? "code " : "") + "?.");
      return ExitCode.BAD_ARGUMENT;
    }
    return switch (name) {
      case "listnodes" -> runListnodes(options);
      case "nodestatus", "nodetype", "nodeweight", "nodesite" -> printNodeProperty(name, options);
      case "listhblinks" -> runListhblinks(options);
      case "hblinkstatus" -> runHblinkstatus(options);
      case "clientstatus" -> runClientstatus(options);
      case "rscstatus" -> runRscstatus(options);
      case "hbparameter" -> runHbparameter(options);
      default -> throw new IllegalStateException("sub-command without code: " + name);
    };
  }

  private ExitCode runHbstatus(Getopt options) {
    boolean humanReadable = options.has('m');
    if (!options.has('v')) {
      out.println("Heartbeat is running on this machine.");
      return ExitCode.OK;
    }
    String version = greetingField("hbversion");
    String manager = greetingField("pacemaker");
    if (humanReadable) {
      out.println("Heartbeat version " + version);
      out.println(
          "Resources controlled by "
              + (isPacemakerOff(manager) ? "\"haresources\"" : "Pacemaker."));
    } else {
      out.println("version:\t" + version);
      out.println(
          "managed by:\t"
              + (isPacemakerOff(manager) ? "\"haresources\"" : "pacemaker\t(" + manager + ")"));
    }
    return printNodes("", humanReadable, true);
  }

  private String greetingField(String field) {
    return greeting.text(field).orElse("");
  }

  private static boolean isPacemakerOff(String manager) {
    return FALSE.contains(manager.toLowerCase(Locale.ROOT));
  }

  private ExitCode runListnodes(Getopt options) {
    boolean all = options.has('n') == options.has('p');
    String type = options.has('n') ? NORMAL : "ping";
    return printNodes(all ? "" : type, options.has('m'), options.has('v'));
  }

  /** Heartbeat lists its nodes from the last to the first. */
  private ExitCode printNodes(String typeFilter, boolean humanReadable, boolean verbose) {
    Optional<List<ClientMessage>> nodes = daemon.queryAll("nodelist");
    if (nodes.isEmpty()) {
      return reportQueryFailure("Cannot start node walk.", daemon.lastError());
    }
    if (humanReadable) {
      out.println("The nodes are as follow:");
    }
    for (ClientMessage node : nodes.get().reversed()) {
      String name = fieldOrEmpty(node, "node");
      String type = fieldOrEmpty(node, "nodetype");
      if (!typeFilter.isEmpty() && !type.equals(typeFilter)) {
        continue;
      }
      if (verbose) {
        out.println();
        out.println(name + "\t" + fieldOrEmpty(node, "st") + "\t(nodetype: " + type + ")");
        printLinks(name, humanReadable, true);
      } else {
        out.println(name);
      }
    }
    return ExitCode.OK;
  }

  private static String fieldOrEmpty(ClientMessage message, String name) {
    return message.text(name).orElse("");
  }

  /** The reply field, output format and error texts of one of the four node queries. */
  private record NodeQuery(
      String field,
      String humanReadableFormat,
      String missingParameterError,
      String unknownNodeError) {
    static NodeQuery of(String name) {
      return switch (name) {
        case "nodestatus" ->
            new NodeQuery("st", "The cluster node %s is %s%n", NOT_ENOUGH, NO_SUCH_NODE);
        case "nodetype" ->
            new NodeQuery("nodetype", "The node %s's type: %s%n", NO_ENOUGH, NO_SUCH_NODE);
        case "nodeweight" ->
            new NodeQuery(
                "weight",
                "The weight of the cluster node %s is %s%n",
                NOT_ENOUGH,
                "Error. Maybe due to incorrect node name.");
        default ->
            new NodeQuery(
                "site", "The site of the cluster node %s is %s%n", NOT_ENOUGH, NO_SUCH_NODE);
      };
    }
  }

  private ExitCode printNodeProperty(String name, Getopt options) {
    NodeQuery query = NodeQuery.of(name);
    if (options.operands().isEmpty()) {
      return reportBadArgument(query.missingParameterError());
    }
    String node = options.operands().getFirst();
    Optional<String> value =
        daemon.query(name, "node", node).map(answer -> fieldOrEmpty(answer, query.field()));
    if (value.isEmpty()) {
      return reportBadArgument(query.unknownNodeError());
    }
    if (options.has('m')) {
      out.printf(Locale.ROOT, query.humanReadableFormat(), node, value.get());
    } else {
      out.println(value.get());
    }
    boolean successful =
        !name.equals("nodestatus")
            || OpenEnum.parse(NodeStatus.values(), value.get()).isAnyOf(ALIVE);
    return successful ? ExitCode.OK : ExitCode.FAILURE;
  }

  private ExitCode reportBadArgument(String text) {
    log.err().println(text);
    return ExitCode.BAD_ARGUMENT;
  }

  private ExitCode runListhblinks(Getopt options) {
    return options.operands().isEmpty()
        ? reportBadArgument(NO_ENOUGH)
        : printLinks(options.operands().getFirst(), options.has('m'), options.has('v'));
  }

  private ExitCode printLinks(String node, boolean humanReadable, boolean verbose) {
    Optional<List<ClientMessage>> links = daemon.queryAll("iflist", "node", node);
    if (links.isEmpty()) {
      return reportQueryFailure("Cannot start heartbeat link interface walk.", daemon.lastError());
    }
    if (humanReadable) {
      out.println(LINKS_FOLLOW);
    }
    for (ClientMessage link : links.get().reversed()) {
      out.println(
          "\t" + fieldOrEmpty(link, "ifname") + (verbose ? "\t" + fieldOrEmpty(link, "st") : ""));
    }
    return ExitCode.OK;
  }

  private ExitCode runHblinkstatus(Getopt options) {
    if (options.operands().size() < 2) {
      return reportBadArgument(NO_ENOUGH);
    }
    String node = options.operands().getFirst();
    String link = options.operands().get(1);
    Optional<String> state =
        daemon.query("ifstatus", "node", node, "ifname", link).map(a -> fieldOrEmpty(a, "st"));
    if (state.isEmpty()) {
      return reportQueryFailure("Cannot get heartbeat link status", "");
    }
    if (options.has('m')) {
      out.println("The node " + node + "'s heartbeat link " + link + " is " + state.get());
    } else {
      out.println(state.get());
    }
    return OpenEnum.parse(LinkStatus.values(), state.get()).is(LinkStatus.UP)
        ? ExitCode.OK
        : ExitCode.FAILURE;
  }

  private ExitCode runClientstatus(Getopt options) {
    List<String> operands = options.operands();
    if (operands.size() < 2) {
      return reportBadArgument(NO_ENOUGH);
    }
    int millis = operands.size() > 2 ? parseLeadingNumber(operands.get(2)) : CLIENT_STATUS_MILLIS;
    Optional<String> state =
        CompletableFuture.supplyAsync(
                () -> daemon.queryClientStatus(operands.getFirst(), operands.get(1)),
                Threads.threadPerTask("client status"))
            .completeOnTimeout(
                Optional.empty(), Math.min(millis, CLIENT_STATUS_MILLIS_MAX), TimeUnit.MILLISECONDS)
            .join();
    if (state.isEmpty()) {
      return reportQueryFailure(
          "Cannot get heartbeat client " + operands.get(1) + "'s status", "No timely response.");
    }
    out.println(state.get());
    return state.get().equals("online") ? ExitCode.OK : ExitCode.FAILURE;
  }

  /** Like atoi(3): text that is not a number yields 0. */
  private static int parseLeadingNumber(String text) {
    String digits = text.strip().replaceAll("[^0-9].*", "");
    return digits.isEmpty() || digits.length() > 9 ? 0 : Integer.parseInt(digits);
  }

  private ExitCode runRscstatus(Getopt options) {
    if (!isPacemakerOff(greetingField("pacemaker"))) {
      log.error("Cannot get cluster resource status of a pacemaker cluster; try crm_mon");
      return ExitCode.FAILURE;
    }
    Optional<String> held = queryHeldResources();
    if (held.isEmpty()) {
      return reportQueryFailure("Cannot get cluster resource status", daemon.lastError());
    }
    out.println(
        options.has('m') ? "This node is holding " + held.get() + " resources." : held.get());
    return ExitCode.OK;
  }

  private Optional<String> queryHeldResources() {
    return daemon.query("getrsc").map(answer -> fieldOrEmpty(answer, "rsc_hold"));
  }

  private ExitCode runHbparameter(Getopt options) {
    Optional<String> name = options.argument('p');
    if (name.isEmpty()) {
      log.error("parameter name required");
      return ExitCode.BAD_ARGUMENT;
    }
    Optional<String> value =
        name.get().equals("hbversion")
            ? greeting.text("hbversion")
            : daemon.query("getparm", "pname", name.get()).flatMap(a -> a.text("pvalue"));
    if (value.isEmpty()) {
      log.error("Cannot get parameter " + name.get() + "'s value");
      log.error("REASON: ");
      return ExitCode.FAILURE;
    }
    out.println(
        options.has('m')
            ? "Heartbeat parameter " + name.get() + "'s value: " + value.get()
            : value.get());
    return ExitCode.OK;
  }

  private ExitCode runTestSubcommand() {
    out.println("Dead time: " + Long.parseLong(greetingField("deadtime"), 16));
    out.println(" keeplive time: " + Long.parseLong(greetingField("keepalive"), 16));
    out.println(" mynodeid: " + greetingField("node"));
    out.println(" rsc: " + queryHeldResources().orElse("(null)"));
    return ExitCode.OK;
  }

  private ExitCode reportQueryFailure(String text, String reason) {
    log.error(text);
    log.error("REASON: " + reason);
    return ExitCode.OTHER;
  }
}
