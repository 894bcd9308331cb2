package heartbeat4j.config.model;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.AddressLease;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.FlapLimit;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.policy.PingNodes;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.policy.Quorum;
import heartbeat4j.protocol.model.policy.ScriptLimits;
import heartbeat4j.protocol.model.policy.Tiebreaker;
import heartbeat4j.protocol.model.policy.Timing;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupLabels;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;

/**
 * The validated content of ha.cf, authkeys and haresources.
 *
 * @param policy the part that the protocol core needs
 * @param media in ha.cf order, without repetitions
 * @param udpport the recorded value; each medium has its own port
 * @param clients respawn and failfast lines in their order
 * @param apiauth by client, Heartbeat's built-in permissions included
 * @param env what env lines set, without the prefix {@code HA_}; values may be secret
 * @param labels not part of the {@link #policy}, so that a changed label changes nothing else
 * @param guarantee when a resource may be active on two nodes
 * @param health this node's health checks and notify commands
 * @param databases the replicated databases, in the order of haresources
 * @param parameters the value of every scalar directive as written, defaults included; by keyword,
 *     as scripts and API clients receive them
 * @param explicitDirectives the directives that are set in ha.cf
 */
public record Configuration(
    Policy policy,
    List<MediumConfig> media,
    int udpport,
    Logging logging,
    Wire wire,
    Daemon daemon,
    List<Client> clients,
    Map<String, ApiPermission> apiauth,
    FenceConfig fencing,
    Map<String, String> env,
    AuthKeys keys,
    GroupLabels labels,
    Guarantee guarantee,
    AddressRules addressRules,
    HealthConfig health,
    List<ReplicatedDatabase> databases,
    Map<String, String> parameters,
    Set<Directive> explicitDirectives) {
  public Configuration {
    media = List.copyOf(media);
    clients = List.copyOf(clients);
    databases = List.copyOf(databases);
    apiauth = Collections.unmodifiableMap(new LinkedHashMap<>(apiauth));
    env = Collections.unmodifiableMap(new LinkedHashMap<>(env));
    parameters = Collections.unmodifiableMap(new LinkedHashMap<>(parameters));
    explicitDirectives = Collections.unmodifiableSet(new TreeSet<>(explicitDirectives));
    check(!media.isEmpty(), "no medium");
  }

  /**
   * The log destinations.
   *
   * @param facility the syslog facility; empty for none
   * @param useLogd as written; heartbeat4j has no logging daemon
   */
  public record Logging(
      Optional<String> facility,
      Optional<String> logfile,
      Optional<String> debugfile,
      Optional<Boolean> useLogd,
      int debug,
      boolean badPackets) {}

  /** The encoding of outgoing messages. */
  public record Wire(
      MessageFormat format, Compression compression, int thresholdKilobytes, boolean traditional) {}

  /** The two encodings; receivers understand both. */
  public enum MessageFormat {
    CLASSIC,
    NETSTRING
  }

  /** The compression algorithm for large messages. */
  public enum Compression {
    ZLIB,
    BZ2
  }

  /** The daemon's identity sources, scheduling priority, watchdog and HTTP listener. */
  public record Daemon(
      Source uuidFrom,
      Source generationFrom,
      boolean realtime,
      OptionalInt realtimePriority,
      Optional<String> watchdog,
      Optional<ListenAddress> metrics) {}

  /** Where the node's UUID or its generation number comes from. */
  public enum Source {
    FILE,
    NODENAME,
    TIME
  }

  /**
   * A program that the daemon starts and keeps running.
   *
   * @param command path and arguments, for {@code sh -c "exec ..."}
   * @param failfast whether its failure reboots the host
   */
  public record Client(String user, String command, boolean failfast) {
    public String path() {
      return ConfigText.firstWord(command);
    }

    /** Whether this is ipfail, which moves groups to the node that reaches more ping nodes. */
    public boolean isIpfail() {
      return path().endsWith("/ipfail");
    }
  }

  /** How a respawn line for ipfail is handled. */
  public enum Ipfail {
    NOT_ASKED_FOR,
    /** The daemon implements ipfail itself. */
    BUILT_IN,
    /** Disabled, because Heartbeat's ipfail exits with auto_failback legacy. */
    OFF_IN_LEGACY
  }

  /** The users and groups, by name or ID, that may use the API under a client name. */
  public record ApiPermission(List<String> users, List<String> groups) {
    public ApiPermission {
      users = List.copyOf(users);
      groups = List.copyOf(groups);
    }
  }

  public NodeName self() {
    return policy.self();
  }

  public List<NodeName> nodes() {
    return policy.nodes();
  }

  public Timing timing() {
    return policy.timing();
  }

  public PingNodes pings() {
    return policy.pings();
  }

  public Failback failback() {
    return policy.failback();
  }

  public List<Group> groups() {
    return policy.groups();
  }

  public GroupMoves groupMoves() {
    return policy.moves();
  }

  public ScriptLimits limits() {
    return policy.limits();
  }

  public Quorum quorum() {
    return policy.quorum();
  }

  public AddressLease lease() {
    return policy.lease();
  }

  public FlapLimit flaps() {
    return policy.flaps();
  }

  public Tiebreaker tiebreaker() {
    return policy.tiebreaker();
  }

  /** All members but this one. */
  public List<NodeName> peers() {
    return policy.peers();
  }

  /** The value of a scalar directive, or of its alias, as written. */
  public Optional<String> parameter(Directive directive) {
    return Optional.ofNullable(parameters.get(directive.canonical().keyword()));
  }

  public Ipfail ipfailMode() {
    if (pings().ipfail()) {
      return Ipfail.BUILT_IN;
    }
    return clients.stream().anyMatch(Client::isIpfail)
        ? Ipfail.OFF_IN_LEGACY
        : Ipfail.NOT_ASKED_FOR;
  }

  /** The clients that run as processes; ipfail is built in. */
  public List<Client> respawnedPrograms() {
    return clients.stream().filter(client -> !client.isIpfail()).toList();
  }

  /** Omits the environment and the keys, which may be secret. */
  @Override
  public String toString() {
    return "Configuration[" + self() + " of " + nodes() + ", " + groups().size() + " groups]";
  }
}
