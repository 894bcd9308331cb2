package heartbeat4j.config.model;

import static heartbeat4j.config.model.Directive.Effect.NONE;
import static heartbeat4j.config.model.Directive.Effect.OWN;
import static heartbeat4j.config.model.Directive.Effect.WORKS;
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
 * A directive of ha.cf, with its syntax and default.
 *
 * <p>A constant's name in lower case is its keyword in the file. The constants are in the order in
 * which Heartbeat prints them; extensions precede the media.
 */
public enum Directive {
  CLUSTER(TEXT, WORKS, "NAME", "descriptive cluster name", "linux-ha"),
  HOPFUDGE(NUMBER, WORKS, "0..255", "hop limit minus the node count", "1"),
  KEEPALIVE(TIME, WORKS, "TIME", "heartbeat interval", "1000ms"),
  DEADTIME(TIME, WORKS, "TIME", "silence after which a node is dead", "30000ms"),
  DEADPING(TIME, WORKS, "TIME", "deadtime for ping nodes"),
  INITDEAD(TIME, WORKS, "TIME", "deadtime during startup"),
  WARNTIME(TIME, WORKS, "TIME", "silence after which a warning is logged"),
  WATCHDOG(TEXT, WORKS, "DEVICE", "resets the host if the daemon hangs"),
  BAUD(NUMBER, WORKS, "SPEED", "speed of serial links", "19200"),
  UDPPORT(NUMBER, WORKS, "PORT", "port of later bcast, ucast, ucast6"),
  LOGFACILITY(TEXT, WORKS, "FACILITY", "syslog facility, or none"),
  LOGFILE(TEXT, WORKS, "FILE", "log without debug messages"),
  DEBUGFILE(TEXT, WORKS, "FILE", "log with debug messages"),
  NICE_FAILBACK(LIST, WORKS, "on, off", "obsolete: use auto_failback"),
  AUTO_FAILBACK(TEXT, WORKS, "on, off, legacy, after 60s", "failback", "legacy"),
  RTPRIO(NUMBER, WORKS, "1..99", "realtime priority"),
  HBGENMETHOD(TEXT, WORKS, "file, time", "source of the generation number", "file"),
  REALTIME(BOOLEAN, WORKS, "BOOLEAN", "run with realtime priority", "true"),
  DEBUG(NUMBER, WORKS, "0..255", "debug level", "0"),
  MSGFMT(TEXT, WORKS, "classic, netstring", "packet format", "classic"),
  USE_LOGD(BOOLEAN, NONE, "BOOLEAN", "log through a logging daemon"),
  CONN_LOGD_TIME(TIME, NONE, "TIME", "logd reconnection interval", "60"),
  LOG_BADPACK(BOOLEAN, WORKS, "BOOLEAN", "log invalid packets", "true"),
  SYSLOGMSGFMT(BOOLEAN, NONE, "BOOLEAN", "syslog format in log files", "true"),
  COREDUMPS(BOOLEAN, NONE, "BOOLEAN", "write a core dump on a crash", "true"),
  COREROOT(TEXT, NONE, "DIRECTORY", "directory for core dumps"),
  USE_APPHBD(BOOLEAN, NONE, "BOOLEAN", "report to the application watchdog"),
  CRM(TEXT, NONE, "off", "Pacemaker mode; must be off"),
  PACEMAKER(TEXT, NONE, "off", "Pacemaker mode; must be off", "false"),
  CRM_DAEMON_DIR(TEXT, NONE, "DIRECTORY", "Pacemaker's program directory"),
  CRMD_SPAWNS_PENGINE(BOOLEAN, NONE, "BOOLEAN", "Pacemaker setting"),
  AUTOJOIN(TEXT, WORKS, "none", "automatic joining is not supported", "none"),
  UUIDFROM(TEXT, WORKS, "file, nodename", "source of the node's UUID", "file"),
  COMPRESSION(TEXT, WORKS, "zlib, bz2", "compression of large messages", "zlib"),
  COMPRESSION_THRESHOLD(NUMBER, WORKS, "KILOBYTES", "smallest message to compress", "2"),
  TRADITIONAL_COMPRESSION(BOOLEAN, NONE, "BOOLEAN", "compress whole messages", "no"),
  MAX_REXMIT_DELAY(NUMBER, WORKS, "MILLISECONDS", "retransmit request delay", "250"),
  RECORD_CONFIG_CHANGES(BOOLEAN, NONE, "BOOLEAN", "Pacemaker setting", "on"),
  RECORD_PENGINE_INPUTS(BOOLEAN, NONE, "BOOLEAN", "Pacemaker setting", "on"),
  ENABLE_CONFIG_WRITES(BOOLEAN, NONE, "BOOLEAN", "Pacemaker setting", "on"),
  MEMRESERVE(NUMBER, NONE, "KILOBYTES", "memory to reserve", "6500"),
  QUORUM_SERVER(TEXT, NONE, "HOST", "quorum server for CCM"),
  SCRIPT_TIMEOUT(TIME, OWN, "TIME", "timeout of resource start and stop"),
  RESOURCE_TIMEOUT(LINE, OWN, "NAME [start=TIME] [stop=TIME]", "timeout override"),
  ADDRESS_LEASE(TEXT, OWN, "auto, off, SECONDS", "virtual IP lifetime"),
  ADDRESS_PROBE(TIME, OWN, "TIME, off", "duration of the conflict probe"),
  ADDRESS_CONFLICT(TEXT, OWN, "refuse, take", "response to an IP conflict"),
  ANNOUNCE_REFRESH(TIME, OWN, "TIME, off", "gratuitous ARP interval"),
  DUAL_STACK(TEXT, OWN, "all, any", "IP families that a group requires"),
  GROUP_NAME(LINE, OWN, "LABEL RESOURCE", "label of a resource group"),
  GROUPS_MOVE(TEXT, OWN, "together, alone", "failover per node or group"),
  FLAP_DAMPING(LINE, OWN, "off, MOVES TIME", "defers moves of flapping groups"),
  TIEBREAKER(LINE, OWN, "ping ADDRESS ...", "arbitrates between two nodes"),
  MONITOR(LINE, OWN, "GROUP [interval=5s] ...", "resource health check"),
  TRACK_SCRIPT(LINE, OWN, "NAME [interval=2s] ... COMMAND", "script check"),
  TRACK_INTERFACE(LINE, OWN, "INTERFACE ..., off", "interface health check"),
  TRACK_PROCESS(LINE, OWN, "PROGRAM [quorum=1] ...", "process health check"),
  TRACK_FILE(LINE, OWN, "FILE ...", "file health check"),
  NOTIFY(LINE, OWN, "[group=NAME] ... COMMAND", "runs on role changes"),
  NOTIFY_MASTER(LINE, OWN, "same as notify", "runs on entering MASTER"),
  NOTIFY_BACKUP(LINE, OWN, "same as notify", "runs on entering BACKUP"),
  NOTIFY_FAULT(LINE, OWN, "same as notify", "runs on entering FAULT"),
  NOTIFY_STOP(LINE, OWN, "same as notify", "runs on entering STOP"),
  PREEMPT_DELAY(LINE, OWN, "TIME", "delay before failback"),
  METRICS(TEXT, OWN, "ADDRESS:PORT, off", "HTTP listener for monitoring"),
  QUORUM(TEXT, OWN, "on, off", "require a majority of 3 or more nodes"),
  WITNESS(LIST, OWN, "NAME ...", "members that only vote"),
  NODE(LIST, WORKS, "NAME ...", "cluster members"),
  ENV(LIST, WORKS, "NAME=VALUE ...", "sets HA_NAME for all scripts"),
  RESPAWN(LINE, WORKS, "USER COMMAND", "keep a program running"),
  FAILFAST(LINE, WORKS, "USER COMMAND", "respawn, but reboot on failure"),
  APIAUTH(LINE, WORKS, "CLIENT [uid=A,B] [gid=C,D]", "client API access"),
  FENCE_DELAY(TIME, OWN, "TIME", "head start in a pair's fence race"),
  WAIT_FOR_ALL(BOOLEAN, OWN, "BOOLEAN", "start only with all members"),
  SELF_FENCE(TEXT, OWN, "watchdog, off", "watchdog reset on quorum loss"),
  ON_STOP_FAILURE(TEXT, OWN, "reboot, fence-me, block", "stop failure policy"),
  STONITH(LINE, WORKS, "TYPE FILE", "cluster-glue fencing device"),
  STONITH_HOST(LINE, WORKS, "HOST TYPE PARAMETERS", "inline stonith device"),
  FENCE_COMMAND(LINE, OWN, "[timeout=60s] PATH", "custom fencing script"),
  FENCE_AGENT(LINE, OWN, "[timeout=60s] NODE AGENT OPTION ...", "fence agent"),
  BCAST(LIST, WORKS, "INTERFACE ...", "UDP broadcast link"),
  UDP(LIST, WORKS, "INTERFACE ...", "obsolete alias of bcast"),
  UCAST(LINE, WORKS, "INTERFACE PEER", "UDP unicast link"),
  MCAST(LINE, WORKS, "INTERFACE GROUP PORT TTL LOOP", "multicast link"),
  UCAST6(LINE, WORKS, "INTERFACE ADDRESS", "IPv6 unicast link"),
  MCAST6(LINE, WORKS, "INTERFACE GROUP PORT HOPS LOOP", "IPv6 multicast"),
  SERIAL(LIST, WORKS, "DEVICE ...", "heartbeats over a serial cable"),
  PING(LIST, WORKS, "HOST ...", "ping nodes that test connectivity"),
  PING_GROUP(LINE, WORKS, "NAME HOST ...", "ping node of several hosts"),
  PING6(LIST, WORKS, "ADDRESS ...", "IPv6 ping nodes");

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

  private static final Map<String, Directive> BY_KEYWORD = new LinkedHashMap<>();

  static {
    for (Directive directive : values()) {
      BY_KEYWORD.put(directive.keyword, directive);
    }
  }

  private final String keyword;
  private final Syntax syntax;
  private final Effect effect;
  private final String grammar;
  private final String help;
  private final String defaultValue;

  Directive(Syntax syntax, Effect effect, String grammar, String help) {
    this(syntax, effect, grammar, help, "");
  }

  Directive(Syntax syntax, Effect effect, String grammar, String help, String defaultValue) {
    this.keyword = name().toLowerCase(Locale.ROOT);
    this.syntax = syntax;
    this.effect = effect;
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
