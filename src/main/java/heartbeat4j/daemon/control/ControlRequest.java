package heartbeat4j.daemon.control;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.AddressLease;
import heartbeat4j.protocol.model.step.Event;
import java.time.Duration;
import java.util.List;

/** A request from a command to the daemon, sent as one line on the control socket. */
public sealed interface ControlRequest {
  /** How long a command waits for the answer. The daemon derives its own limits from this. */
  default Duration timeout() {
    return ControlClient.TIMEOUT;
  }

  /** The end of the timeout that is reserved for carrying out the request and answering it. */
  default Duration completionTime() {
    return Durations.divide(timeout(), 5);
  }

  /** A request that may move a database, and then waits for new checks of its replica. */
  sealed interface MayMove extends ControlRequest {
    /** Whether the operator accepts that a database loses replication slots. */
    default boolean forced() {
      return false;
    }

    Duration CHECK_TIME = Duration.ofSeconds(25);

    @Override
    default Duration timeout() {
      return ControlClient.TIMEOUT.plus(CHECK_TIME);
    }

    @Override
    default Duration completionTime() {
      return CHECK_TIME.plusSeconds(1);
    }
  }

  /** Everything that {@code ha status} shows, as one line of JSON. */
  record Status() implements ControlRequest {}

  /** The state that {@code ha plan} starts from, as one line of JSON. */
  record Snapshot() implements ControlRequest {}

  /** The output of failed resource scripts; each line has a group, a tab and a text. */
  record ScriptErrors() implements ControlRequest {}

  /** Hand over these groups to the peer. */
  record Standby(ResourceScope scope) implements MayMove {}

  /** Take these groups from the peer. */
  record Takeover(ResourceScope scope) implements MayMove {}

  /** Read the configuration again. */
  record Reload() implements ControlRequest {
    /** Reading the files may wait for a name server. */
    @Override
    public Duration timeout() {
      return Duration.ofSeconds(30);
    }
  }

  /** Put the member list in ha.cf into force without the agreement of the other nodes. */
  record AcceptMembers() implements ControlRequest {}

  /** The operator confirms that the node is off, although fencing has not succeeded. */
  record ConfirmFence(String node) implements ControlRequest {
    public ConfirmFence {
      check(NodeName.isValid(node), "node name \"%s\"", node);
    }
  }

  /**
   * Fence that node.
   *
   * @param dryRun only report what would be done
   */
  record Fence(String node, boolean dryRun) implements ControlRequest {
    public static final Duration DRY_RUN_TIMEOUT = Duration.ofSeconds(40);

    public Fence {
      check(NodeName.isValid(node) && isSingleArgument(node), "node name \"%s\"", node);
    }

    @Override
    public Duration timeout() {
      return ControlClient.TIMEOUT.plus(dryRun ? DRY_RUN_TIMEOUT : Duration.ZERO);
    }
  }

  /**
   * Move one group to one node; requires a cluster in which groups move independently.
   *
   * @param seconds how long the group stays there; 0 means indefinitely
   * @param reason shown with the decision; may be empty
   * @param forced it may cost a database its replication slots
   */
  record Move(String group, String node, long seconds, String reason, boolean forced)
      implements MayMove {
    /** Ten years. */
    public static final long SECONDS_MAX = 10L * 365 * 86_400;

    public Move {
      check(isSingleArgument(group), "group \"%s\"", group);
      check(NodeName.isValid(node) && isSingleArgument(node), "node name \"%s\"", node);
      check(0 <= seconds && seconds <= SECONDS_MAX, "%d seconds", seconds);
      check(reason.chars().noneMatch(c -> c < ' '), "reason \"%s\"", reason);
    }

    public Move(String group, String node, long seconds, String reason) {
      this(group, node, seconds, reason, /* forced= */ false);
    }
  }

  /** Clear the group's recorded failures on all nodes. */
  record Clear(String group) implements ControlRequest {
    public Clear {
      check(isSingleArgument(group), "group \"%s\"", group);
    }

    @Override
    public Duration completionTime() {
      return ControlRequest.super.completionTime().plus(Event.OperatorCommand.Clear.ANSWER_TIMEOUT);
    }
  }

  /**
   * Switch a cluster-wide setting on or off.
   *
   * @param kind maintenance, standby or disabled
   * @param seconds after which the setting expires; 0 means never
   * @param user shown in the status; trusted, because only root may send this request
   * @param target a group or node; empty for the cluster, or for this node
   * @param forced a standby may cost a database its replication slots
   */
  record Administer(
      String kind, boolean on, long seconds, String user, String target, boolean forced)
      implements MayMove {
    public static final int USER_MAX = 32;

    public Administer {
      check(AdminSetting.Kind.parse(kind).isPresent(), "kind \"%s\"", kind);
      check(0 <= seconds && seconds <= Move.SECONDS_MAX, "%d seconds", seconds);
      check(isSingleArgument(user) && user.length() <= USER_MAX, "user \"%s\"", user);
      check(target.isEmpty() || isSingleArgument(target), "target \"%s\"", target);
    }

    public Administer(String kind, boolean on, long seconds, String user, String target) {
      this(kind, on, seconds, user, target, /* forced= */ false);
    }
  }

  /** What {@code ha director} shows, as one line of JSON. */
  record Balancer() implements ControlRequest {}

  /**
   * Override the weight of a real server.
   *
   * @param weight replaces the configured weight; {@link #CONFIGURED} restores it
   * @param seconds after which the override expires; 0 means never
   */
  record Weigh(String server, int weight, long seconds) implements ControlRequest {
    public static final int CONFIGURED = -1;
    public static final int WEIGHT_MAX = 65_535;

    public Weigh {
      check(isSingleArgument(server), "server \"%s\"", server);
      check(CONFIGURED <= weight && weight <= WEIGHT_MAX, "weight %d", weight);
      check(0 <= seconds && seconds <= Move.SECONDS_MAX, "%d seconds", seconds);
    }
  }

  /** Begin to replace this node's data by a copy; {@link CopyResult} reports how that ends. */
  record CopyDatabase(String database) implements ControlRequest {
    public CopyDatabase {
      check(isSingleArgument(database), "database \"%s\"", database);
    }
  }

  /** The state of the last copy. Its failure is the failure of this request. */
  record CopyResult(String database) implements ControlRequest {
    /** The answer while the copy runs. */
    public static final String RUNNING = "running";

    /** The first line of the answer after a successful copy; a remark may follow. */
    public static final String DONE = "done";

    public CopyResult {
      check(isSingleArgument(database), "database \"%s\"", database);
    }
  }

  /**
   * Make this node's data the database, and give up the commits that it lacks.
   *
   * @param version of the record that the operator has been shown; 0 if there was none
   */
  record AcceptLoss(String database, long version) implements ControlRequest {
    /** How long the daemon waits for the other members before it gives up. */
    public static final Duration WAIT_MAX = Duration.ofSeconds(30);

    public AcceptLoss {
      check(isSingleArgument(database), "database \"%s\"", database);
      check(version >= 0, "version %d", version);
    }

    @Override
    public Duration timeout() {
      return ControlClient.TIMEOUT.plus(WAIT_MAX);
    }

    @Override
    public Duration completionTime() {
      return WAIT_MAX.plusSeconds(1);
    }
  }

  /** Exit without stopping resources, and make the peers wait for the next daemon. */
  record Restart(int seconds) implements ControlRequest {
    /** The default: the time that a daemon needs to exit and start, with a wide margin. */
    public static final int SECONDS_DEFAULT = AddressLease.RESTART_SECONDS;

    public static final int SECONDS_MAX = AddressLease.SECONDS_MAX;

    /** A restart cannot be expected to complete in less. */
    public static final int SECONDS_MIN = 5;

    public Restart {
      check(SECONDS_MIN <= seconds && seconds <= SECONDS_MAX, "%d seconds", seconds);
    }

    @Override
    public Duration timeout() {
      return Durations.multiply(Event.RestartRequested.TIMEOUT, 2);
    }

    @Override
    public Duration completionTime() {
      return Event.RestartRequested.TIMEOUT.plus(ControlClient.TIMEOUT);
    }
  }

  /** Changes nothing; refused if neither a planned restart nor a shutdown may begin now. */
  record RestartCheck() implements ControlRequest {
    /** The answer if no other node could take this node's groups after a shutdown. */
    public static final String LAST_OWNER = "last-owner";
  }

  /** Changes nothing; refused if the other nodes could not run the groups without this one. */
  record RemovalCheck() implements ControlRequest {}

  /**
   * One page of a node's history.
   *
   * @param node empty for the {@link HistoryIndex}
   * @param seconds how far back events are wanted
   * @param before the record number at which the page ends
   */
  record History(String node, long seconds, long before) implements ControlRequest {
    public static final History INDEX = new History("", 0, 0);

    public History {
      check(node.isEmpty() || isSingleArgument(node), "node name \"%s\"", node);
    }
  }

  /** The daemon's version. */
  record Version() implements ControlRequest {}

  /** The daemon's {@link BuildInfo}. */
  record Build() implements ControlRequest {}

  /** Tests that the daemon's event loop is responsive. */
  record Ping() implements ControlRequest {}

  /** A parsed request, or the reason why the line is invalid. */
  sealed interface Parsed {
    record Valid(ControlRequest request) implements Parsed {}

    record Invalid(String reason) implements Parsed {}
  }

  /** Reads a line without its newline. */
  static Parsed parse(String line) {
    List<String> tokens = List.of(line.strip().split("\\s+"));
    // Any local user gets this far, so no line may fail the checks of the records.
    if (!tokens.stream().skip(1).allMatch(ControlRequest::isSingleArgument)) {
      return new Parsed.Invalid("an argument contains a control character");
    }
    String command = tokens.getFirst();
    boolean noArguments = tokens.size() == 1;
    return switch (command) {
      case "status" -> requireNoArguments(noArguments, command, new Status());
      case "snapshot" -> requireNoArguments(noArguments, command, new Snapshot());
      case "script-errors" -> requireNoArguments(noArguments, command, new ScriptErrors());
      case "reload" -> requireNoArguments(noArguments, command, new Reload());
      case "accept-members" -> requireNoArguments(noArguments, command, new AcceptMembers());
      case "version" -> requireNoArguments(noArguments, command, new Version());
      case "build" -> requireNoArguments(noArguments, command, new Build());
      case "ping" -> requireNoArguments(noArguments, command, new Ping());
      case "standby", "takeover" -> parseStandbyOrTakeover(tokens);
      case "fence-confirm" ->
          tokens.size() == 2 && NodeName.isValid(tokens.get(1))
              ? new Parsed.Valid(new ConfirmFence(tokens.get(1)))
              : new Parsed.Invalid("usage: fence-confirm NODE");
      case "clear" ->
          tokens.size() == 2
              ? new Parsed.Valid(new Clear(tokens.get(1)))
              : new Parsed.Invalid("usage: clear GROUP");
      case "restart" -> parseRestart(tokens);
      case "restart-check" -> requireNoArguments(noArguments, command, new RestartCheck());
      case "removal-check" -> requireNoArguments(noArguments, command, new RemovalCheck());
      case "fence" -> parseFence(tokens);
      case "move", "force-move" -> parseMove(line);
      case "set", "force-set" -> parseSettingChange(tokens);
      case "balancer" -> requireNoArguments(noArguments, command, new Balancer());
      case "weigh" -> parseWeightOverride(tokens);
      case "replica" -> parseReplica(tokens);
      case "history" -> parseHistory(tokens);
      default ->
          new Parsed.Invalid(
              ReplyCode.UNKNOWN_COMMAND_MARKER
                  + " \""
                  + visibleAsciiOnly(command)
                  + "\"; known: status standby takeover restart reload fence"
                  + " fence-confirm move clear balancer weigh"
                  + " set replica history snapshot restart-check removal-check"
                  + " version ping");
    };
  }

  private static Parsed requireNoArguments(
      boolean noArguments, String command, ControlRequest request) {
    return noArguments
        ? new Parsed.Valid(request)
        : new Parsed.Invalid(command + " takes no argument");
  }

  private static Parsed parseStandbyOrTakeover(List<String> tokens) {
    if (tokens.size() == 2) {
      var scope = ResourceScope.parse(tokens.get(1));
      if (scope.isPresent()) {
        return new Parsed.Valid(
            tokens.getFirst().equals("standby")
                ? new Standby(scope.get())
                : new Takeover(scope.get()));
      }
    }
    return new Parsed.Invalid("usage: " + tokens.getFirst() + " all|local|foreign|failback");
  }

  private static Parsed parseRestart(List<String> tokens) {
    String seconds = tokens.size() == 2 ? tokens.get(1) : "";
    boolean inRange =
        seconds.matches("[0-9]{1,4}")
            && Restart.SECONDS_MIN <= Integer.parseInt(seconds)
            && Integer.parseInt(seconds) <= Restart.SECONDS_MAX;
    return inRange
        ? new Parsed.Valid(new Restart(Integer.parseInt(seconds)))
        : new Parsed.Invalid(
            "usage: restart SECONDS (%d to %d)"
                .formatted(Restart.SECONDS_MIN, Restart.SECONDS_MAX));
  }

  private static Parsed parseFence(List<String> tokens) {
    boolean valid =
        tokens.size() == 3
            && NodeName.isValid(tokens.get(1))
            && List.of("yes", "dry-run").contains(tokens.get(2));
    return valid
        ? new Parsed.Valid(new Fence(tokens.get(1), tokens.get(2).equals("dry-run")))
        : new Parsed.Invalid("usage: fence NODE yes|dry-run");
  }

  private static Parsed parseReplica(List<String> tokens) {
    if (tokens.size() == 3 && tokens.get(1).equals("copy")) {
      return new Parsed.Valid(new CopyDatabase(tokens.get(2)));
    }
    if (tokens.size() == 3 && tokens.get(1).equals("result")) {
      return new Parsed.Valid(new CopyResult(tokens.get(2)));
    }
    return tokens.size() == 4
            && tokens.get(1).equals("accept-loss")
            && tokens.get(3).matches("[0-9]{1,18}")
        ? new Parsed.Valid(new AcceptLoss(tokens.get(2), Long.parseLong(tokens.get(3))))
        : new Parsed.Invalid(
            "usage: replica copy|result DATABASE, or replica accept-loss DATABASE VERSION");
  }

  private static Parsed parseHistory(List<String> tokens) {
    try {
      if (tokens.size() == 4) {
        return new Parsed.Valid(
            new History(
                tokens.get(1), Long.parseLong(tokens.get(2)), Long.parseLong(tokens.get(3))));
      }
    } catch (NumberFormatException _) {
      // Reported below.
    }
    return tokens.size() == 1
        ? new Parsed.Valid(History.INDEX)
        : new Parsed.Invalid("usage: history [NODE SECONDS BEFORE]");
  }

  private static Parsed parseWeightOverride(List<String> tokens) {
    boolean valid =
        tokens.size() == 4
            && tokens.get(2).matches("-1|[0-9]{1,5}")
            && Integer.parseInt(tokens.get(2)) <= Weigh.WEIGHT_MAX
            && tokens.get(3).matches("[0-9]{1,9}")
            && Long.parseLong(tokens.get(3)) <= Move.SECONDS_MAX;
    return valid
        ? new Parsed.Valid(
            new Weigh(
                tokens.get(1), Integer.parseInt(tokens.get(2)), Long.parseLong(tokens.get(3))))
        : new Parsed.Invalid("usage: weigh SERVER WEIGHT SECONDS");
  }

  private static Parsed parseSettingChange(List<String> tokens) {
    boolean valid =
        (tokens.size() == 5 || tokens.size() == 6)
            && AdminSetting.Kind.parse(tokens.get(1)).isPresent()
            && tokens.get(2).matches("on|off")
            && tokens.get(3).matches("[0-9]{1,9}")
            && Long.parseLong(tokens.get(3)) <= Move.SECONDS_MAX
            && tokens.get(4).length() <= Administer.USER_MAX;
    return valid
        ? new Parsed.Valid(
            new Administer(
                tokens.get(1),
                tokens.get(2).equals("on"),
                Long.parseLong(tokens.get(3)),
                tokens.get(4),
                tokens.size() == 6 ? tokens.get(5) : "",
                tokens.getFirst().equals("force-set")))
        : new Parsed.Invalid(
            "usage: set maintenance|standby|disabled on|off SECONDS USER [TARGET]");
  }

  private static Parsed parseMove(String line) {
    List<String> tokens = List.of(line.strip().replaceAll("\\s", " ").split(" +", 5));
    boolean valid =
        tokens.size() >= 4
            && NodeName.isValid(tokens.get(2))
            && tokens.get(3).matches("[0-9]{1,9}")
            && Long.parseLong(tokens.get(3)) <= Move.SECONDS_MAX;
    return valid
        ? new Parsed.Valid(
            new Move(
                tokens.get(1),
                tokens.get(2),
                Long.parseLong(tokens.get(3)),
                tokens.size() == 5 ? tokens.get(4) : "",
                tokens.getFirst().equals("force-move")))
        : new Parsed.Invalid("usage: move GROUP NODE SECONDS [REASON]");
  }

  /** The line that {@link #parse} reads, without its newline. */
  default String toLine() {
    return switch (this) {
      case Status _ -> "status";
      case Standby(ResourceScope scope) -> "standby " + scope.keyword();
      case Takeover(ResourceScope scope) -> "takeover " + scope.keyword();
      case Snapshot _ -> "snapshot";
      case ScriptErrors _ -> "script-errors";
      case Restart(int seconds) -> "restart " + seconds;
      case RestartCheck _ -> "restart-check";
      case RemovalCheck _ -> "removal-check";
      case Reload _ -> "reload";
      case AcceptMembers _ -> "accept-members";
      case ConfirmFence(String node) -> "fence-confirm " + node;
      case Fence(String node, boolean dry) -> "fence " + node + (dry ? " dry-run" : " yes");
      case Move(String group, String node, long seconds, String reason, boolean forced) ->
          "%s %s %s %d %s"
              .formatted(forced ? "force-move" : "move", group, node, seconds, reason)
              .strip();
      case Clear(String group) -> "clear " + group;
      case Administer(
              String kind,
              boolean on,
              long seconds,
              String user,
              String target,
              boolean forced) ->
          "%s %s %s %d %s %s"
              .formatted(
                  forced ? "force-set" : "set", kind, on ? "on" : "off", seconds, user, target)
              .strip();
      case Balancer _ -> "balancer";
      case Weigh(String server, int weight, long seconds) ->
          "weigh %s %d %d".formatted(server, weight, seconds);
      case CopyDatabase(String database) -> "replica copy " + database;
      case CopyResult(String database) -> "replica result " + database;
      case AcceptLoss(String database, long version) ->
          "replica accept-loss " + database + " " + version;
      case History(String node, long seconds, long before) ->
          node.isEmpty() ? "history" : "history " + node + " " + seconds + " " + before;
      case Version _ -> "version";
      case Build _ -> "build";
      case Ping _ -> "ping";
    };
  }

  /** True for the queries that any local user may send. */
  default boolean isReadOnly() {
    return switch (this) {
      case Status _, Snapshot _, Balancer _, CopyResult _, History _, Version _, Build _, Ping _ ->
          true;
      case Standby _,
          ScriptErrors _,
          Takeover _,
          Restart _,
          RestartCheck _,
          RemovalCheck _,
          Reload _,
          ConfirmFence _,
          AcceptMembers _,
          Fence _,
          Move _,
          Clear _,
          Administer _,
          Weigh _,
          CopyDatabase _,
          AcceptLoss _ ->
          false;
    };
  }

  /** Whether the text can be sent as one argument: not empty, no spaces or control characters. */
  static boolean isSingleArgument(String text) {
    return !text.isEmpty() && text.chars().allMatch(c -> c > ' ' && c != 127);
  }

  static boolean isNodeName(String text) {
    return NodeName.isValid(text);
  }

  private static String visibleAsciiOnly(String text) {
    return text.replaceAll("[^\\x21-\\x7e]", "?");
  }
}
