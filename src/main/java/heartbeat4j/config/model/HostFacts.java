package heartbeat4j.config.model;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.resource.Resource;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** The facts about this host that configuration validation depends on. */
public interface HostFacts {
  /** As {@code uname -n} prints it, unless a nodeinfo file says otherwise. */
  String nodeName();

  /** False if the files are validated for another node, whose addresses are unknown here. */
  default boolean isValidatingOwnNode() {
    return true;
  }

  /** Finds an interface by its primary or an alternative name; the result has the primary. */
  Optional<NetworkInterface> networkInterface(String name);

  /** Resolves a name through the hosts file and DNS, with a timeout; empty if unknown. */
  Optional<Inet4Address> resolveHostName(String host);

  boolean userExists(String name);

  boolean groupExists(String name);

  FileKind fileKind(String path);

  /** Whether only the caller's lack of privileges hides the path; it is then assumed valid. */
  default boolean isPathInaccessible(String path) {
    return false;
  }

  /** False for a hypothetical host, on which every named file is assumed to be valid. */
  default boolean areFilesKnown() {
    return true;
  }

  /** The directory entry at a path, without following a symbolic link. */
  Optional<Entry> directoryEntry(String path);

  Optional<User> user(String name);

  /** The path of the executable resource script of this name; empty if none is installed. */
  Optional<String> resourceScriptPath(String name);

  /** The contents of that script; empty if there is none. */
  Optional<String> readResourceScript(String name);

  /**
   * The metadata that an agent prints for these arguments; empty when it is unknown. Only {@code ha
   * check} runs agents for that.
   */
  default Optional<AgentInterface> queryAgentMetadata(String agent, List<String> arguments) {
    return Optional.empty();
  }

  /** The output of a fence agent that fails with this input. Only {@code ha check} runs it. */
  default Optional<String> runAgentForError(String agent, String input) {
    return Optional.empty();
  }

  /** The UDP port of a service by name. */
  OptionalInt servicePort(String service);

  /** The service that owns a UDP port. */
  Optional<String> serviceOnPort(int port);

  /** The file authkeys (the target, for a link); empty when there is none. */
  Optional<Entry> authkeysEntry();

  /**
   * The units that pull in or trigger a unit; empty if unknown. Only {@code ha check} queries
   * systemd for that.
   */
  default Optional<List<String>> activatingUnits(String unit) {
    return Optional.empty();
  }

  /** The configuration directory. */
  default String configDirectory() {
    return "/etc/ha.d";
  }

  /** The user that the daemon would run as if it were started like this process. */
  default String daemonUser() {
    return "root";
  }

  /** Whether the daemon would lack the capability; false if that is unknown. */
  default boolean lacksCapability(Capability capability) {
    return false;
  }

  /** All addresses of this host; those of one interface are in the order of their addition. */
  default List<HostAddress> addresses() {
    return List.of();
  }

  /** Those of the addresses to which this host has no route; empty if that is unknown. */
  default List<InetAddress> unroutableAddresses(List<InetAddress> addresses) {
    return List.of();
  }

  /** Cause and fix if this host would drop the packets that clients send to the virtual IP. */
  default Optional<String> findAddressFilter(Resource virtualIp) {
    return Optional.empty();
  }

  /** The absolute paths of a directory's entries; empty if there is no such directory. */
  default List<String> filesIn(String directory) {
    return List.of();
  }

  /** A system file, one character for each byte; empty when it cannot be read. */
  default Optional<String> readText(String path) {
    return Optional.empty();
  }

  /** The type of a file, after following symbolic links. */
  enum FileKind {
    MISSING,
    PLAIN,
    EXECUTABLE,
    DIRECTORY,
    TERMINAL,
    DEVICE
  }

  /**
   * A directory entry.
   *
   * @param mode type and permissions, as in {@code st_mode}
   * @param owner the owner's name, or the user ID if it has no name
   * @param group the group's name, or the group ID if it has no name
   * @param target the target of a symbolic link; otherwise empty
   */
  record Entry(int mode, int userId, String owner, int groupId, String group, String target) {
    public static final Entry ROOT_DIRECTORY = new Entry(040755, 0, "root", 0, "root", "");

    private static final int TYPE = 0170000;

    public boolean isDirectory() {
      return (mode & TYPE) == 0040000;
    }

    public boolean isFile() {
      return (mode & TYPE) == 0100000;
    }

    public boolean isLink() {
      return (mode & TYPE) == 0120000;
    }
  }

  /** A user ID with the IDs of all its groups. */
  record User(int id, Set<Integer> groups) {
    public User {
      groups = Set.copyOf(groups);
    }

    /** Whether the user may execute a file or search a directory. */
    public boolean mayExecute(Entry entry) {
      if (id == 0) {
        return entry.isDirectory() || (entry.mode() & 0111) != 0;
      }
      int shift = entry.userId() == id ? 6 : groups.contains(entry.groupId()) ? 3 : 0;
      return (entry.mode() >> shift & 1) != 0;
    }
  }

  /** An existing network interface with its addresses. */
  record NetworkInterface(String name, boolean loopback, List<V4> v4, List<Inet6Address> v6) {
    public NetworkInterface {
      check(!name.isEmpty(), "interface without a name");
      v4 = List.copyOf(v4);
      v6 = List.copyOf(v6);
    }

    /** An IPv4 address with the broadcast address of its network, where it has one. */
    public record V4(Inet4Address address, Optional<Inet4Address> broadcast) {}
  }

  /**
   * The node name: the first line of a nodeinfo file wins over {@code uname -n}, provided that it
   * ends in a newline.
   */
  static String nodeName(String uname, Optional<String> nodeinfo) {
    return nodeinfo
        .filter(text -> text.indexOf('\n') > 0)
        .map(text -> text.substring(0, text.indexOf('\n')))
        .orElse(uname);
  }
}
