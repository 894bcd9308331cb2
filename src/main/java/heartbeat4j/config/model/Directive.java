package heartbeat4j.config.model;

import static heartbeat4j.config.model.Directive.Activation.GENERATION;
import static heartbeat4j.config.model.Directive.Activation.RELOAD;
import static heartbeat4j.config.model.Directive.Activation.START;
import static heartbeat4j.config.model.Directive.Agreement.FAILBACK;
import static heartbeat4j.config.model.Directive.Agreement.FENCING;
import static heartbeat4j.config.model.Directive.Agreement.LINKS;
import static heartbeat4j.config.model.Directive.Agreement.LOCAL;
import static heartbeat4j.config.model.Directive.Agreement.MEMBERS;
import static heartbeat4j.config.model.Directive.Agreement.PLACEMENT;
import static heartbeat4j.config.model.Directive.Agreement.TIMING;
import static heartbeat4j.config.model.Directive.Effect.NONE;
import static heartbeat4j.config.model.Directive.Effect.OWN;
import static heartbeat4j.config.model.Directive.Effect.WORKS;
import static heartbeat4j.config.model.Directive.Secrets.AGENT_OPTIONS;
import static heartbeat4j.config.model.Directive.Secrets.ARGUMENTS;
import static heartbeat4j.config.model.Directive.Secrets.COMMAND;
import static heartbeat4j.config.model.Directive.Secrets.DEVICE_FILE;
import static heartbeat4j.config.model.Directive.Secrets.DEVICE_PARAMETERS;
import static heartbeat4j.config.model.Directive.Secrets.MONITOR_OPTIONS;
import static heartbeat4j.config.model.Directive.Secrets.NAME_AND_COMMAND;
import static heartbeat4j.config.model.Directive.Secrets.PUBLIC;
import static heartbeat4j.config.model.Directive.Secrets.RESOURCE;
import static heartbeat4j.config.model.Directive.Syntax.BOOLEAN;
import static heartbeat4j.config.model.Directive.Syntax.LINE;
import static heartbeat4j.config.model.Directive.Syntax.LIST;
import static heartbeat4j.config.model.Directive.Syntax.NUMBER;
import static heartbeat4j.config.model.Directive.Syntax.TEXT;
import static heartbeat4j.config.model.Directive.Syntax.TIME;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * A directive of ha.cf: its syntax, whether the nodes must agree on it, where it can hold a secret,
 * when a change takes effect, and its default.
 *
 * <p>A constant's name in lower case is its keyword in the file. The constants are in the order in
 * which Heartbeat prints them; extensions precede the media.
 */
public enum Directive {
  CLUSTER(TEXT, WORKS, LOCAL, PUBLIC, RELOAD, "NAME", "descriptive cluster name", "linux-ha"),
  HOPFUDGE(NUMBER, WORKS, LOCAL, PUBLIC, RELOAD, "0..255", "hop limit minus the node count", "1"),
  KEEPALIVE(TIME, WORKS, TIMING, PUBLIC, RELOAD, "TIME", "heartbeat interval", "1000ms"),
  DEADTIME(
      TIME, WORKS, TIMING, PUBLIC, RELOAD, "TIME", "silence after which a node is dead", "30000ms"),
  DEADPING(TIME, WORKS, LOCAL, PUBLIC, RELOAD, "TIME", "deadtime for ping nodes"),
  INITDEAD(TIME, WORKS, TIMING, PUBLIC, RELOAD, "TIME", "deadtime during startup"),
  WARNTIME(TIME, WORKS, LOCAL, PUBLIC, RELOAD, "TIME", "silence after which a warning is logged"),
  WATCHDOG(TEXT, WORKS, FENCING, PUBLIC, START, "DEVICE", "resets the host if the daemon hangs"),
  BAUD(NUMBER, WORKS, LINKS, PUBLIC, RELOAD, "SPEED", "speed of serial links", "19200"),
  UDPPORT(NUMBER, WORKS, LINKS, PUBLIC, RELOAD, "PORT", "port of later bcast, ucast, ucast6"),
  LOGFACILITY(TEXT, WORKS, LOCAL, PUBLIC, START, "FACILITY", "syslog facility, or none"),
  LOGFILE(TEXT, WORKS, LOCAL, PUBLIC, START, "FILE", "log without debug messages"),
  DEBUGFILE(TEXT, WORKS, LOCAL, PUBLIC, START, "FILE", "log with debug messages"),
  NICE_FAILBACK(LIST, WORKS, FAILBACK, PUBLIC, RELOAD, "on, off", "obsolete: use auto_failback"),
  AUTO_FAILBACK(
      TEXT, WORKS, FAILBACK, PUBLIC, RELOAD, "on, off, legacy, after 60s", "failback", "legacy"),
  RTPRIO(NUMBER, WORKS, LOCAL, PUBLIC, START, "1..99", "realtime priority"),
  HBGENMETHOD(
      TEXT,
      WORKS,
      LINKS,
      PUBLIC,
      GENERATION,
      "file, time",
      "source of the generation number",
      "file"),
  REALTIME(BOOLEAN, WORKS, LOCAL, PUBLIC, START, "BOOLEAN", "run with realtime priority", "true"),
  DEBUG(NUMBER, WORKS, LOCAL, PUBLIC, START, "0..255", "debug level", "0"),
  MSGFMT(TEXT, WORKS, LOCAL, PUBLIC, RELOAD, "classic, netstring", "packet format", "classic"),
  USE_LOGD(BOOLEAN, NONE, LOCAL, PUBLIC, START, "BOOLEAN", "log through a logging daemon"),
  CONN_LOGD_TIME(TIME, NONE, LOCAL, PUBLIC, RELOAD, "TIME", "logd reconnection interval", "60"),
  LOG_BADPACK(BOOLEAN, WORKS, LOCAL, PUBLIC, START, "BOOLEAN", "log invalid packets", "true"),
  SYSLOGMSGFMT(
      BOOLEAN, NONE, LOCAL, PUBLIC, RELOAD, "BOOLEAN", "syslog format in log files", "true"),
  COREDUMPS(
      BOOLEAN, NONE, LOCAL, PUBLIC, RELOAD, "BOOLEAN", "write a core dump on a crash", "true"),
  COREROOT(TEXT, NONE, LOCAL, PUBLIC, RELOAD, "DIRECTORY", "directory for core dumps"),
  USE_APPHBD(BOOLEAN, NONE, LOCAL, PUBLIC, RELOAD, "BOOLEAN", "report to the application watchdog"),
  CRM(TEXT, NONE, LOCAL, PUBLIC, RELOAD, "off", "Pacemaker mode; must be off"),
  PACEMAKER(TEXT, NONE, LOCAL, PUBLIC, RELOAD, "off", "Pacemaker mode; must be off", "false"),
  CRM_DAEMON_DIR(TEXT, NONE, LOCAL, PUBLIC, RELOAD, "DIRECTORY", "Pacemaker's program directory"),
  CRMD_SPAWNS_PENGINE(BOOLEAN, NONE, LOCAL, PUBLIC, RELOAD, "BOOLEAN", "Pacemaker setting"),
  AUTOJOIN(
      TEXT, WORKS, LOCAL, PUBLIC, RELOAD, "none", "automatic joining is not supported", "none"),
  UUIDFROM(
      TEXT, WORKS, LINKS, PUBLIC, START, "file, nodename", "source of the node's UUID", "file"),
  COMPRESSION(
      TEXT, WORKS, LOCAL, PUBLIC, RELOAD, "zlib, bz2", "compression of large messages", "zlib"),
  COMPRESSION_THRESHOLD(
      NUMBER, WORKS, LOCAL, PUBLIC, RELOAD, "KILOBYTES", "smallest message to compress", "2"),
  TRADITIONAL_COMPRESSION(
      BOOLEAN, NONE, LOCAL, PUBLIC, RELOAD, "BOOLEAN", "compress whole messages", "no"),
  MAX_REXMIT_DELAY(
      NUMBER, WORKS, LOCAL, PUBLIC, RELOAD, "MILLISECONDS", "retransmit request delay", "250"),
  RECORD_CONFIG_CHANGES(BOOLEAN, NONE, LOCAL, PUBLIC, RELOAD, "BOOLEAN", "Pacemaker setting", "on"),
  RECORD_PENGINE_INPUTS(BOOLEAN, NONE, LOCAL, PUBLIC, RELOAD, "BOOLEAN", "Pacemaker setting", "on"),
  ENABLE_CONFIG_WRITES(BOOLEAN, NONE, LOCAL, PUBLIC, RELOAD, "BOOLEAN", "Pacemaker setting", "on"),
  MEMRESERVE(NUMBER, NONE, LOCAL, PUBLIC, RELOAD, "KILOBYTES", "memory to reserve", "6500"),
  QUORUM_SERVER(TEXT, NONE, LOCAL, PUBLIC, RELOAD, "HOST", "quorum server for CCM"),
  SCRIPT_TIMEOUT(TIME, OWN, LOCAL, PUBLIC, RELOAD, "TIME", "timeout of resource start and stop"),
  RESOURCE_TIMEOUT(
      LINE, OWN, LOCAL, RESOURCE, RELOAD, "NAME [start=TIME] [stop=TIME]", "timeout override"),
  EXCLUSIVE(LINE, OWN, LOCAL, RESOURCE, RELOAD, "NAME yes|no", "whether a resource needs fencing"),
  REPLICATION(
      LINE,
      OWN,
      LOCAL,
      RESOURCE,
      RELOAD,
      "NAME [alone=yes] ...",
      "options of a replicated database"),
  ADDRESS_LEASE(TEXT, OWN, TIMING, PUBLIC, RELOAD, "auto, off, SECONDS", "virtual IP lifetime"),
  ADDRESS_PROBE(TIME, OWN, LOCAL, PUBLIC, RELOAD, "TIME, off", "duration of the conflict probe"),
  ADDRESS_CONFLICT(TEXT, OWN, LOCAL, PUBLIC, RELOAD, "refuse, take", "response to an IP conflict"),
  ANNOUNCE_REFRESH(TIME, OWN, LOCAL, PUBLIC, RELOAD, "TIME, off", "gratuitous ARP interval"),
  DUAL_STACK(TEXT, OWN, LOCAL, PUBLIC, RELOAD, "all, any", "IP families that a group requires"),
  GROUP_NAME(LINE, OWN, LOCAL, RESOURCE, RELOAD, "LABEL RESOURCE", "label of a resource group"),
  GROUPS_MOVE(
      TEXT, OWN, PLACEMENT, PUBLIC, RELOAD, "together, alone", "failover per node or group"),
  FLAP_DAMPING(
      LINE, OWN, LOCAL, PUBLIC, RELOAD, "off, MOVES TIME", "defers moves of flapping groups"),
  TIEBREAKER(
      LINE, OWN, MEMBERS, PUBLIC, RELOAD, "ping ADDRESS ...", "arbitrates between two nodes"),
  MONITOR(
      LINE,
      OWN,
      LOCAL,
      MONITOR_OPTIONS,
      RELOAD,
      "GROUP [interval=5s] ...",
      "resource health check"),
  TRACK_SCRIPT(
      LINE, OWN, LOCAL, NAME_AND_COMMAND, RELOAD, "NAME [interval=2s] ... COMMAND", "script check"),
  TRACK_INTERFACE(LINE, OWN, LOCAL, PUBLIC, RELOAD, "INTERFACE ..., off", "interface health check"),
  TRACK_PROCESS(LINE, OWN, LOCAL, PUBLIC, RELOAD, "PROGRAM [quorum=1] ...", "process health check"),
  TRACK_FILE(LINE, OWN, LOCAL, PUBLIC, RELOAD, "FILE ...", "file health check"),
  NOTIFY(LINE, OWN, LOCAL, COMMAND, RELOAD, "[group=NAME] ... COMMAND", "runs on role changes"),
  NOTIFY_MASTER(LINE, OWN, LOCAL, COMMAND, RELOAD, "same as notify", "runs on entering MASTER"),
  NOTIFY_BACKUP(LINE, OWN, LOCAL, COMMAND, RELOAD, "same as notify", "runs on entering BACKUP"),
  NOTIFY_FAULT(LINE, OWN, LOCAL, COMMAND, RELOAD, "same as notify", "runs on entering FAULT"),
  NOTIFY_STOP(LINE, OWN, LOCAL, COMMAND, RELOAD, "same as notify", "runs on entering STOP"),
  PREEMPT_DELAY(LINE, OWN, LOCAL, PUBLIC, RELOAD, "TIME", "delay before failback"),
  METRICS(TEXT, OWN, LOCAL, ARGUMENTS, RELOAD, "ADDRESS:PORT, off", "HTTP listener for monitoring"),
  QUORUM(TEXT, OWN, MEMBERS, PUBLIC, RELOAD, "on, off", "require a majority of 3 or more nodes"),
  WITNESS(LIST, OWN, MEMBERS, PUBLIC, RELOAD, "NAME ...", "members that only vote"),
  NODE(LIST, WORKS, MEMBERS, PUBLIC, RELOAD, "NAME ...", "cluster members"),
  ENV(LIST, WORKS, LOCAL, ARGUMENTS, RELOAD, "NAME=VALUE ...", "sets HA_NAME for all scripts"),
  RESPAWN(LINE, WORKS, LOCAL, NAME_AND_COMMAND, RELOAD, "USER COMMAND", "keep a program running"),
  FAILFAST(
      LINE,
      WORKS,
      LOCAL,
      NAME_AND_COMMAND,
      RELOAD,
      "USER COMMAND",
      "respawn, but reboot on failure"),
  APIAUTH(LINE, WORKS, LOCAL, PUBLIC, RELOAD, "CLIENT [uid=A,B] [gid=C,D]", "client API access"),
  FENCE_DELAY(TIME, OWN, FENCING, PUBLIC, RELOAD, "TIME", "head start in a pair's fence race"),
  WAIT_FOR_ALL(BOOLEAN, OWN, FENCING, PUBLIC, RELOAD, "BOOLEAN", "start only with all members"),
  SELF_FENCE(TEXT, OWN, FENCING, PUBLIC, RELOAD, "watchdog, off", "watchdog reset on quorum loss"),
  ON_STOP_FAILURE(
      TEXT, OWN, FENCING, PUBLIC, RELOAD, "reboot, fence-me, block", "stop failure policy"),
  STONITH(LINE, WORKS, FENCING, DEVICE_FILE, RELOAD, "TYPE FILE", "cluster-glue fencing device"),
  STONITH_HOST(
      LINE,
      WORKS,
      FENCING,
      DEVICE_PARAMETERS,
      RELOAD,
      "HOST TYPE PARAMETERS",
      "inline stonith device"),
  FENCE_COMMAND(LINE, OWN, FENCING, COMMAND, RELOAD, "[timeout=60s] PATH", "custom fencing script"),
  FENCE_AGENT(
      LINE,
      OWN,
      FENCING,
      AGENT_OPTIONS,
      RELOAD,
      "[timeout=60s] NODE AGENT OPTION ...",
      "fence agent"),
  BCAST(LIST, WORKS, LINKS, PUBLIC, RELOAD, "INTERFACE ...", "UDP broadcast link"),
  UDP(LIST, WORKS, LINKS, PUBLIC, RELOAD, "INTERFACE ...", "obsolete alias of bcast"),
  UCAST(LINE, WORKS, LINKS, PUBLIC, RELOAD, "INTERFACE PEER", "UDP unicast link"),
  MCAST(LINE, WORKS, LINKS, PUBLIC, RELOAD, "INTERFACE GROUP PORT TTL LOOP", "multicast link"),
  UCAST6(LINE, WORKS, LINKS, PUBLIC, RELOAD, "INTERFACE ADDRESS", "IPv6 unicast link"),
  MCAST6(LINE, WORKS, LINKS, PUBLIC, RELOAD, "INTERFACE GROUP PORT HOPS LOOP", "IPv6 multicast"),
  SERIAL(LIST, WORKS, LINKS, PUBLIC, RELOAD, "DEVICE ...", "heartbeats over a serial cable"),
  PING(LIST, WORKS, LOCAL, PUBLIC, RELOAD, "HOST ...", "ping nodes that test connectivity"),
  PING_GROUP(LINE, WORKS, LOCAL, PUBLIC, RELOAD, "NAME HOST ...", "ping node of several hosts"),
  PING6(LIST, WORKS, LOCAL, PUBLIC, RELOAD, "ADDRESS ...", "IPv6 ping nodes");

  /**
   * How the arguments are read. The first four are scalars: they are split like a {@link #LIST},
   * and the last value wins.
   */
  public enum Syntax {
    TEXT,
    TIME,
    NUMBER,
    BOOLEAN,
    /** Values separated by white space and commas; each is applied on its own. */
    LIST,
    /** The rest of the line, whose arguments are separated by white space alone. */
    LINE
  }

  /** What a directive does in heartbeat4j. */
  public enum Effect {
    WORKS,
    /** Read, checked and recorded, so that old files keep working. */
    NONE,
    /** A heartbeat4j extension; Heartbeat rejects a file that contains it. */
    OWN
  }

  /**
   * Whether all nodes must have the same value, and on which subject. {@code ha apply} changes such
   * a directive only if it reaches every member.
   */
  public enum Agreement {
    /** The nodes may differ. */
    LOCAL,
    MEMBERS,
    FENCING,
    LINKS,
    TIMING,
    PLACEMENT,
    FAILBACK
  }

  /** Where the arguments can hold a password, which messages, reports and diffs must mask. */
  public enum Secrets {
    /** Nowhere. */
    PUBLIC,
    /** In any argument. */
    ARGUMENTS,
    /** In the arguments of a command. */
    COMMAND,
    /** In the arguments of a command that follows one word, such as a user. */
    NAME_AND_COMMAND,
    /** In the arguments of a resource, which is written as in haresources. */
    RESOURCE,
    /** In the resource, the URL or the command of a monitor. */
    MONITOR_OPTIONS,
    /** In the options of a fence agent. */
    AGENT_OPTIONS,
    /** In whatever follows the type of a stonith device, where its file belongs. */
    DEVICE_FILE,
    /** In the parameters that follow the host and the type of a stonith device. */
    DEVICE_PARAMETERS
  }

  /** When a change takes effect. */
  public enum Activation {
    /** At a reload; a change of the members or of fencing may also wait for the other nodes. */
    RELOAD,
    /** When the node begins its next generation: at a start, or when it rejoins. */
    GENERATION,
    /** At the next start of the daemon; {@link StartupSettings} warns of that at a reload. */
    START
  }

  private static final Map<String, Directive> BY_KEYWORD = new LinkedHashMap<>();

  static {
    for (Directive directive : values()) {
      BY_KEYWORD.put(directive.keyword, directive);
    }
  }

  private final String keyword;
  private final Syntax syntax;
  private final Effect effect;
  private final Agreement agreement;
  private final Secrets secrets;
  private final Activation activation;
  private final String grammar;
  private final String help;
  private final String defaultValue;

  Directive(
      Syntax syntax,
      Effect effect,
      Agreement agreement,
      Secrets secrets,
      Activation activation,
      String grammar,
      String help) {
    this(syntax, effect, agreement, secrets, activation, grammar, help, "");
  }

  Directive(
      Syntax syntax,
      Effect effect,
      Agreement agreement,
      Secrets secrets,
      Activation activation,
      String grammar,
      String help,
      String defaultValue) {
    this.keyword = name().toLowerCase(Locale.ROOT);
    this.syntax = syntax;
    this.effect = effect;
    this.agreement = agreement;
    this.secrets = secrets;
    this.activation = activation;
    this.grammar = grammar;
    this.help = help;
    this.defaultValue = defaultValue;
  }

  public static List<Directive> all() {
    return List.of(values());
  }

  public static Optional<Directive> named(String keyword) {
    return Optional.ofNullable(BY_KEYWORD.get(keyword));
  }

  public static List<String> keywords() {
    return List.copyOf(BY_KEYWORD.keySet());
  }

  /** The name as written in ha.cf. */
  public String keyword() {
    return keyword;
  }

  public Syntax syntax() {
    return syntax;
  }

  public Effect effect() {
    return effect;
  }

  public Agreement agreement() {
    return agreement;
  }

  public Secrets secrets() {
    return secrets;
  }

  public Activation activation() {
    return activation;
  }

  /** The arguments that follow the keyword; capitals are placeholders. */
  public String grammar() {
    return grammar;
  }

  /** A one-line description. */
  public String help() {
    return help;
  }

  /** The value that is recorded when the directive does not occur. */
  public Optional<String> defaultValue() {
    return defaultValue.isEmpty() ? Optional.empty() : Optional.of(defaultValue);
  }

  /** Whether it has a single value, which {@code cl_status hbparameter} and scripts can read. */
  public boolean isScalar() {
    return syntax != LIST && syntax != LINE;
  }

  /** Whether it defines a link to the peers, as ucast does; udpport only tunes one. */
  public boolean isLink() {
    return agreement == LINKS && !isScalar();
  }

  /** Whether it defines a fence device, as fence_agent does; fence_delay only tunes one. */
  public boolean isFenceDevice() {
    return agreement == FENCING && !isScalar();
  }

  /** The directive for which this one is an alias, or else this one. */
  public Directive canonical() {
    if (this == CRM) {
      return PACEMAKER;
    }
    return this == UDP ? BCAST : this;
  }

  /** Returns the keyword, so that a directive can be formatted into a message. */
  @Override
  public String toString() {
    return keyword;
  }
}
