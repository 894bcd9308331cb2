package heartbeat4j.tools.migrate.keepalived;

import heartbeat4j.config.diagnostics.SourcePosition;
import heartbeat4j.tools.migrate.syntax.IpAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The settings of a virtual_server, as ldirectord.cf directives; filled during parsing. */
public final class ServerPool {
  /** keepalived's default health check interval (delay_loop). */
  public static final String INTERVAL_SECONDS = "60";

  /**
   * A health check setting, as an ldirectord.cf value.
   *
   * @param original the original keepalived statement
   */
  public record Setting(String value, SourcePosition place, String original) {}

  /**
   * A MISC_CHECK command for one real server.
   *
   * @param dynamic whether misc_dynamic is set: exit codes from 2 up are weights and mean healthy
   */
  public record Check(String command, boolean dynamic) {}

  /** A real server and its health check. */
  public static final class Server {
    public final SourcePosition place;
    public final IpAddress host;
    public final Optional<String> port;

    /** By ldirectord.cf directive, in output order. */
    public final Map<String, Setting> settings;

    public String forward;
    public int weight = 1;
    public String limits = "";
    public Optional<String> request = Optional.empty();
    public Optional<Check> check = Optional.empty();

    /** The shell commands of notify_up and notify_down, by keyword. */
    public final Map<String, Setting> notifyCommands = new LinkedHashMap<>();

    /** Whether keepalived starts with this server down. */
    boolean alpha;

    /** The health check, if keepalived retries it without waiting for the next interval. */
    public Optional<SourcePosition> quickRetry = Optional.empty();

    Server(SourcePosition place, IpAddress host, Optional<String> port, ServerPool pool) {
      this.place = place;
      this.host = host;
      this.port = port;
      this.forward = pool.forward;
      this.weight = pool.weight;
      this.alpha = pool.alpha;
      this.settings = new LinkedHashMap<>(pool.settings);
    }

    /** The address in ldirectord.cf syntax. */
    public String address() {
      return formatHost(host) + port.map(number -> ":" + number).orElse("");
    }
  }

  public final SourcePosition place;
  public final List<Server> servers = new ArrayList<>();
  public final List<String> flags = new ArrayList<>();

  /** The defaults that real servers inherit. */
  final Map<String, Setting> settings = new LinkedHashMap<>();

  public String forward = "masq";
  int weight = 1;
  public String scheduler = "wlc";
  public Optional<String> protocol = Optional.of("tcp");
  public Optional<String> fallback = Optional.empty();
  public Optional<String> fallbackForward = Optional.empty();
  public Optional<Integer> persistent = Optional.empty();
  public Optional<String> netmask = Optional.empty();
  public boolean onePacket;
  boolean alpha;

  /** The quorum settings, which have the same names in ldirectord.cf. */
  public final Map<String, String> quorum = new LinkedHashMap<>();

  ServerPool(SourcePosition place) {
    this.place = place;
  }

  /** Whether a command names the keepalived service, as "systemctl stop keepalived" does. */
  public static boolean controlsKeepalived(String command) {
    return command.matches("(?s).*(\\s|init\\.d/)keepalived(\\.service)?([\\s;'\")].*)?");
  }

  static String formatHost(IpAddress address) {
    return address.v4() ? address.text() : "[" + address.text() + "]";
  }
}
