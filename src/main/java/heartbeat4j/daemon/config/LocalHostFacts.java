package heartbeat4j.daemon.config;

import heartbeat4j.config.model.AgentInterface;
import heartbeat4j.config.model.Capability;
import heartbeat4j.config.model.HostAddress;
import heartbeat4j.config.model.HostFacts;
import heartbeat4j.linux.ByteText;
import heartbeat4j.linux.UnixUser;
import heartbeat4j.linux.address.AddressResource;
import heartbeat4j.linux.address.AddressScripts;
import heartbeat4j.linux.address.NetworkSnapshot;
import heartbeat4j.linux.address.ReversePathFilter;
import heartbeat4j.linux.address.ScriptLocator;
import heartbeat4j.linux.netlink.InterfaceAddress;
import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.linux.netlink.Netlink;
import heartbeat4j.protocol.model.resource.Resource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Queries this host, on demand, for the facts that configuration validation needs. */
public final class LocalHostFacts implements HostFacts {
  private static final Path INIT_D = Path.of("/etc/init.d");

  private final Path directory;
  private final Optional<String> nodeName;
  private final boolean runsAgents;

  /** Maps a path to the file that is about to replace it, or to itself. */
  private final UnaryOperator<Path> staged;

  private final Set<String> hidden = new TreeSet<>();
  private final Map<String, Optional<AgentInterface>> metadata = new HashMap<>();

  /**
   * Creates the facts for a configuration directory on this host.
   *
   * @param directory the directory of ha.cf, usually /etc/ha.d
   * @param nodeName overrides this host's name
   */
  public LocalHostFacts(Path directory, Optional<String> nodeName) {
    this(directory, nodeName, false);
  }

  LocalHostFacts(Path directory, Optional<String> nodeName, boolean runsAgents) {
    this(directory, nodeName, runsAgents, UnaryOperator.identity());
  }

  LocalHostFacts(
      Path directory, Optional<String> nodeName, boolean runsAgents, UnaryOperator<Path> staged) {
    this.staged = staged;
    this.directory = directory.toAbsolutePath().normalize();
    this.nodeName = nodeName;
    this.runsAgents = runsAgents;
  }

  @Override
  public String nodeName() {
    return nodeName.orElseGet(this::localNodeName);
  }

  @Override
  public boolean isValidatingOwnNode() {
    return nodeName().equalsIgnoreCase(localNodeName());
  }

  private String localNodeName() {
    return HostFacts.nodeName(
        HostName.read(), ConfigReader.readText(directory.resolve("nodeinfo")));
  }

  @Override
  public Optional<NetworkInterface> networkInterface(String name) {
    try (Netlink netlink = Netlink.open()) {
      NetworkSnapshot snapshot = NetworkSnapshot.read(netlink);
      return InterfaceState.findByName(name, snapshot.interfaces())
          .map(state -> toNetworkInterface(state, snapshot));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private static NetworkInterface toNetworkInterface(
      InterfaceState interfaceState, NetworkSnapshot network) {
    int index = interfaceState.topmostMasterOrSelf(network.interfaces()).index();
    List<NetworkInterface.V4> v4 = new ArrayList<>();
    List<Inet6Address> v6 = new ArrayList<>();
    for (InterfaceAddress own : network.addresses()) {
      if (own.index() != index) {
        continue;
      }
      switch (own.address()) {
        case Inet4Address address ->
            v4.add(new NetworkInterface.V4(address, own.broadcast().map(Inet4Address.class::cast)));
        case Inet6Address address -> v6.add(address);
        default -> {}
      }
    }
    return new NetworkInterface(interfaceState.name(), interfaceState.loopback(), v4, v6);
  }

  @Override
  public Optional<Inet4Address> resolveHostName(String host) {
    return NameResolver.resolveWithTimeout(host, Inet4Address.class::isInstance)
        .map(Inet4Address.class::cast);
  }

  @Override
  public boolean userExists(String name) {
    try {
      return principalLookupService().lookupPrincipalByName(name) != null;
    } catch (IOException _) {
      return false;
    }
  }

  @Override
  public boolean groupExists(String name) {
    try {
      return principalLookupService().lookupPrincipalByGroupName(name) != null;
    } catch (IOException _) {
      return false;
    }
  }

  private UserPrincipalLookupService principalLookupService() {
    return directory.getFileSystem().getUserPrincipalLookupService();
  }

  @Override
  public FileKind fileKind(String name) {
    Path path;
    try {
      path = staged.apply(ByteText.toPath(name));
    } catch (java.nio.file.InvalidPathException _) {
      return FileKind.MISSING;
    }
    if (!Files.exists(path)) {
      return isPathInaccessible(name) ? FileKind.EXECUTABLE : FileKind.MISSING;
    }
    if (Files.isDirectory(path)) {
      return FileKind.DIRECTORY;
    }
    if (Files.isRegularFile(path)) {
      return hasExecuteBit(path) ? FileKind.EXECUTABLE : FileKind.PLAIN;
    }
    return isTerminal(path) ? FileKind.TERMINAL : FileKind.DEVICE;
  }

  /** Never for the daemon, which must be able to read its files whichever user it runs as. */
  @Override
  public boolean isPathInaccessible(String name) {
    if (runsAgents && needsRootToRead(name)) {
      hidden.add(name);
    }
    return hidden.contains(name);
  }

  /** The paths that validation had to skip so far. */
  List<String> unreadablePaths() {
    return List.copyOf(hidden);
  }

  /** Whether this process does not run as root and has no permission to read the file. */
  static boolean needsRootToRead(String name) {
    try {
      Path path = ByteText.toPath(name);
      path.getFileSystem().provider().checkAccess(path, AccessMode.READ);
      return false;
    } catch (AccessDeniedException _) {
      return !"root".equals(System.getProperty("user.name"));
    } catch (IOException | java.nio.file.InvalidPathException _) {
      return false;
    }
  }

  @Override
  public Optional<Entry> directoryEntry(String name) {
    try {
      return entry(staged.apply(ByteText.toPath(name)), LinkOption.NOFOLLOW_LINKS);
    } catch (java.nio.file.InvalidPathException _) {
      return Optional.empty();
    }
  }

  private static Optional<Entry> entry(Path path, LinkOption... options) {
    try {
      Map<String, Object> all =
          Files.readAttributes(path, "unix:mode,uid,gid,owner,group", options);
      return Optional.of(
          new Entry(
              (int) all.get("mode"),
              (int) all.get("uid"),
              all.get("owner").toString(),
              (int) all.get("gid"),
              all.get("group").toString(),
              Files.isSymbolicLink(path) ? ByteText.of(Files.readSymbolicLink(path)) : ""));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  @Override
  public Optional<User> user(String name) {
    return UnixUser.lookUp(name).map(account -> new User(account.userId(), account.groupIds()));
  }

  /** Tests all three execute bits, because the daemon may run as a different user. */
  private static boolean hasExecuteBit(Path path) {
    return (unixAttribute(path, "unix:mode").orElse(0) & 0111) != 0;
  }

  /** Decides by the device number, because opening a serial port may block or hang it up. */
  private static boolean isTerminal(Path path) {
    int mode = unixAttribute(path, "unix:mode").orElse(0);
    if ((mode & 0170000) != 0020000) {
      return false;
    }
    try {
      long device = ((Number) Files.getAttribute(path, "unix:rdev")).longValue();
      String major = "" + (device >>> 8 & 0xfff);
      return ConfigReader.readText(Path.of("/proc/tty/drivers"))
          .orElse("")
          .lines()
          .map(line -> line.strip().split("\\s+"))
          .anyMatch(columns -> columns.length > 2 && columns[2].equals(major));
    } catch (IOException _) {
      return false;
    }
  }

  private static OptionalInt unixAttribute(Path path, String name) {
    try {
      return OptionalInt.of(((Number) Files.getAttribute(path, name)).intValue());
    } catch (IOException _) {
      return OptionalInt.empty();
    }
  }

  @Override
  public Optional<String> resourceScriptPath(String name) {
    return List.of(directory.resolve("resource.d"), INIT_D).stream()
        .map(scripts -> ByteText.of(scripts) + "/" + name)
        .filter(path -> fileKind(path) == FileKind.EXECUTABLE)
        .findFirst()
        .map(path -> AddressScripts.installed().bundledIfSuperseded(ByteText.toPath(path)))
        .or(() -> ScriptLocator.bundledFallback(name, AddressScripts.installed()))
        .map(ByteText::of);
  }

  @Override
  public Optional<String> readResourceScript(String name) {
    return resourceScriptPath(name).flatMap(this::readText);
  }

  @Override
  public Optional<AgentInterface> queryAgentMetadata(String agent, List<String> arguments) {
    return runsAgents
        ? metadata.computeIfAbsent(agent, _ -> AgentMetadata.queryAgent(agent, arguments))
        : Optional.empty();
  }

  @Override
  public Optional<String> runAgentForError(String agent, String input) {
    return runsAgents ? AgentMetadata.runForFailureOutput(agent, input) : Optional.empty();
  }

  @Override
  public OptionalInt servicePort(String service) {
    return udpServiceEntries(service)
        .filter(line -> Arrays.asList(line).indexOf(service) >= 0)
        .filter(line -> !line[1].equals(service))
        .mapToInt(LocalHostFacts::parseServicePort)
        .findFirst();
  }

  @Override
  public Optional<String> serviceOnPort(int port) {
    return udpServiceEntries(port + "/udp")
        .filter(line -> parseServicePort(line) == port)
        .map(line -> line[0])
        .findFirst();
  }

  /** The lines of /etc/services that contain the text, split into name, port/udp and aliases. */
  private static Stream<String[]> udpServiceEntries(String text) {
    return ConfigReader.readText(Path.of("/etc/services"))
        .orElse("")
        .lines()
        .filter(line -> line.contains(text))
        .map(line -> line.replaceFirst("#.*", "").strip().split("\\s+"))
        .filter(line -> line.length > 1 && line[1].matches("\\d{1,5}/udp"));
  }

  private static int parseServicePort(String[] line) {
    return Integer.parseInt(line[1].substring(0, line[1].indexOf('/')));
  }

  @Override
  public Optional<Entry> authkeysEntry() {
    return entry(staged.apply(directory.resolve("authkeys")));
  }

  @Override
  public Optional<List<String>> activatingUnits(String unit) {
    return runsAgents ? UnitStarters.query(unit) : Optional.empty();
  }

  @Override
  public String configDirectory() {
    return ByteText.of(directory.normalize());
  }

  @Override
  public String daemonUser() {
    return System.getProperty("user.name");
  }

  /** With an explicit node name, the capabilities of this process are irrelevant. */
  @Override
  public boolean lacksCapability(Capability capability) {
    return nodeName.isEmpty() && ProcessCapabilities.ofThisProcess().lacksAsRoot(capability);
  }

  @Override
  public List<HostAddress> addresses() {
    return LocalAddresses.read();
  }

  @Override
  public List<InetAddress> unroutableAddresses(List<InetAddress> addresses) {
    if (addresses.isEmpty() || !isValidatingOwnNode()) {
      return List.of();
    }
    try (Netlink netlink = Netlink.open()) {
      var routes = netlink.listRoutesTo(addresses).orThrow();
      return addresses.stream()
          .filter(address -> routes.stream().noneMatch(route -> route.covers(address)))
          .filter(address -> netlink.findRoute(address, OptionalInt.empty()).isEmpty())
          .toList();
    } catch (IOException _) {
      return List.of();
    }
  }

  @Override
  public Optional<String> findAddressFilter(Resource virtualIp) {
    Optional<AddressResource> address = AddressResource.of(virtualIp);
    try {
      return address.isPresent() && isValidatingOwnNode()
          ? ReversePathFilter.findObstacle(address.get())
          : Optional.empty();
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  @Override
  public List<String> filesIn(String name) {
    try (Stream<Path> files = Files.list(ByteText.toPath(name))) {
      return files.map(ByteText::of).sorted().toList();
    } catch (IOException | UncheckedIOException _) {
      return List.of();
    }
  }

  @Override
  public Optional<String> readText(String path) {
    return ConfigReader.readText(staged.apply(ByteText.toPath(path)));
  }
}
