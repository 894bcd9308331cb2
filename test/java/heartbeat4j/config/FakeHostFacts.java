package heartbeat4j.config;

import heartbeat4j.config.model.AgentInterface;
import heartbeat4j.config.model.Capability;
import heartbeat4j.config.model.HostAddress;
import heartbeat4j.config.model.HostFacts;
import heartbeat4j.config.syntax.IpParser;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;

/**
 * Models the host on which the corpus verdicts were recorded. eth0 and eth1 have addresses and eth3
 * has none; there is no DNS server and no Pacemaker.
 */
public final class FakeHostFacts implements HostFacts {
  public String uname = "primary";
  Optional<String> nodeinfo = Optional.empty();
  public Optional<Entry> authkeys = Optional.of(entry(0100600, "root", "root"));
  public final List<HostAddress> addresses = new ArrayList<>();

  /** File contents by path. Directory listings are derived from these paths. */
  public final Map<String, String> fileContents = new TreeMap<>();

  public final Map<String, NetworkInterface> interfaces = new TreeMap<>();
  final Map<String, Inet4Address> hosts = new HashMap<>();
  public final Map<String, FileKind> files = new HashMap<>();

  public final Set<Capability> missingCapabilities = EnumSet.noneOf(Capability.class);

  /** Agent metadata by the path of the agent. */
  public final Map<String, AgentInterface> metadata = new HashMap<>();

  /** Owner and mode by path, for tests of file permissions. */
  public final Map<String, Entry> entries = new HashMap<>();

  private static final String SCRIPTS = "/etc/ha.d/resource.d/";

  private static final Map<String, Integer> IDS =
      Map.of("root", 0, "staff", 50, "hacluster", 90, "joe", 1000, "nobody", 65534);

  public final Set<String> scripts = new HashSet<>(List.of("IPaddr", "IPaddr2", "httpd", "Delay"));

  public FakeHostFacts() {
    addInterface("lo", true, v4("127.0.0.1", Optional.empty()));
    addInterface("eth0", false, v4("198.51.100.5", Optional.of("198.51.100.255")));
    addInterface("eth1", false, v4("192.0.2.5", Optional.of("192.0.2.255")));
    addInterface("eth3", false);
    hosts.put("localhost", address("127.0.0.1"));
    files.put("/etc/passwd", FileKind.PLAIN);
    files.put("/etc/ha.d/ha.cf", FileKind.PLAIN);
    files.put("/etc/ha.d/haresources", FileKind.PLAIN);
    files.put("/etc/ha.d/resource.d", FileKind.DIRECTORY);
    files.put("/dev/null", FileKind.DEVICE);
    files.put("/bin/sleep", FileKind.EXECUTABLE);
    files.put("/bin/true", FileKind.EXECUTABLE);
    files.put("/usr/local/sbin/fence", FileKind.EXECUTABLE);
    files.put("/tmp/fence", FileKind.EXECUTABLE);
    entries.put("/tmp/fence", entry(0100757, "root", "root"));
    List.of("pidof", "killall", "logger", "sh", "python3", "timeout")
        .forEach(name -> files.put("/usr/bin/" + name, FileKind.EXECUTABLE));
    files.put("/usr/sbin/fence_ipmilan", FileKind.EXECUTABLE);
    files.put("/usr/sbin/stonith", FileKind.EXECUTABLE);
    files.put("/usr/lib/stonith/plugins/", FileKind.DIRECTORY);
    files.put("/usr/lib/stonith/plugins/external/ipmi", FileKind.EXECUTABLE);
    files.put("/usr/lib/stonith/plugins/external/ssh", FileKind.EXECUTABLE);
    files.put("/usr/libexec/heartbeat/ipfail", FileKind.EXECUTABLE);
    files.put("/usr/libexec/heartbeat/dopd", FileKind.EXECUTABLE);
  }

  /** Returns a host that also lists its interface addresses, in the order they were added. */
  public static FakeHostFacts withAddresses() {
    FakeHostFacts host = new FakeHostFacts();
    host.addAddress("lo", "127.0.0.1", 8);
    host.addAddress("eth0", "198.51.100.5", 24);
    host.addAddress("eth1", "192.0.2.5", 24);
    host.addAddress("eth0", "fd00:cf::5", 64);
    return host;
  }

  /** Adds an address. The first one of each family on an interface counts as the host's own. */
  public void addAddress(String name, String text, int prefix) {
    InetAddress address = InetAddress.ofLiteral(text);
    boolean first =
        addresses.stream()
            .filter(a -> a.networkInterface().equals(name))
            .noneMatch(a -> a.address().getClass() == address.getClass());
    addresses.add(new HostAddress(name, name.equals("lo"), address, prefix, first));
  }

  void addInterface(String name, boolean loopback, NetworkInterface.V4... addresses) {
    interfaces.put(name, new NetworkInterface(name, loopback, List.of(addresses), v6(name)));
  }

  private static List<Inet6Address> v6(String name) {
    return name.equals("eth0") ? List.of(IpParser.parseV6("fd00:cf::5").orElseThrow()) : List.of();
  }

  static NetworkInterface.V4 v4(String address, Optional<String> broadcast) {
    return new NetworkInterface.V4(address(address), broadcast.map(FakeHostFacts::address));
  }

  static Inet4Address address(String text) {
    try {
      return (Inet4Address) InetAddress.getByName(text);
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException(text, e);
    }
  }

  @Override
  public String nodeName() {
    return HostFacts.nodeName(uname, nodeinfo);
  }

  @Override
  public Optional<NetworkInterface> networkInterface(String name) {
    return Optional.ofNullable(interfaces.get(name));
  }

  @Override
  public Optional<Inet4Address> resolveHostName(String host) {
    return Optional.ofNullable(hosts.get(host));
  }

  @Override
  public boolean userExists(String name) {
    return List.of("root", "hacluster", "joe", "nobody").contains(name);
  }

  @Override
  public boolean groupExists(String name) {
    return List.of("root", "haclient", "nogroup").contains(name);
  }

  @Override
  public FileKind fileKind(String path) {
    boolean script = path.startsWith(SCRIPTS) && scripts.contains(path.substring(SCRIPTS.length()));
    return files.getOrDefault(path, script ? FileKind.EXECUTABLE : FileKind.MISSING);
  }

  /** Returns the configured entry, or by default one owned by root with the usual mode. */
  @Override
  public Optional<Entry> directoryEntry(String path) {
    if (entries.containsKey(path)) {
      return Optional.of(entries.get(path));
    }
    boolean directory =
        path.equals("/")
            || entries.keySet().stream().anyMatch(p -> p.startsWith(path + "/"))
            || files.keySet().stream().anyMatch(p -> p.startsWith(path + "/"));
    return switch (fileKind(path)) {
      case MISSING -> directory ? Optional.of(Entry.ROOT_DIRECTORY) : Optional.empty();
      case DIRECTORY -> Optional.of(Entry.ROOT_DIRECTORY);
      case EXECUTABLE -> Optional.of(entry(0100755, "root", "root"));
      case PLAIN -> Optional.of(entry(0100644, "root", "root"));
      case TERMINAL, DEVICE -> Optional.of(entry(0020666, "root", "root"));
    };
  }

  public static Entry entry(int mode, String owner, String group) {
    return new Entry(mode, IDS.get(owner), owner, IDS.get(group), group, "");
  }

  public static Entry link(String owner, String target) {
    return new Entry(0120777, IDS.get(owner), owner, IDS.get(owner), owner, target);
  }

  @Override
  public Optional<User> user(String name) {
    return Optional.ofNullable(IDS.get(name)).map(id -> new User(id, Set.of(id)));
  }

  @Override
  public Optional<String> resourceScriptPath(String name) {
    return Optional.of(name).filter(scripts::contains).map(script -> SCRIPTS + script);
  }

  @Override
  public Optional<String> readResourceScript(String name) {
    if (fileContents.containsKey(SCRIPTS + name)) {
      return Optional.of(fileContents.get(SCRIPTS + name));
    }
    String text = "case $1 in start) run;; stop) end;; status) tell;; esac # HA_ADDRESS_LEASE";
    return scripts.contains(name)
        ? Optional.of(name.equals("Delay") ? text.replace("status) tell;; ", "") : text)
        : Optional.empty();
  }

  @Override
  public Optional<AgentInterface> queryAgentMetadata(String agent, List<String> arguments) {
    return Optional.ofNullable(metadata.get(agent));
  }

  @Override
  public OptionalInt servicePort(String service) {
    return service.equals("domain") ? OptionalInt.of(53) : OptionalInt.empty();
  }

  @Override
  public Optional<String> serviceOnPort(int port) {
    return port == 53 ? Optional.of("domain") : Optional.empty();
  }

  @Override
  public Optional<Entry> authkeysEntry() {
    return authkeys;
  }

  @Override
  public boolean lacksCapability(Capability capability) {
    return missingCapabilities.contains(capability);
  }

  @Override
  public List<HostAddress> addresses() {
    return addresses;
  }

  @Override
  public List<String> filesIn(String directory) {
    return fileContents.keySet().stream()
        .filter(path -> path.startsWith(directory + "/"))
        .map(path -> directory + "/" + path.substring(directory.length() + 1).split("/")[0])
        .distinct()
        .toList();
  }

  @Override
  public Optional<String> readText(String path) {
    return Optional.ofNullable(fileContents.get(path));
  }
}
