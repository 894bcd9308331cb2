package heartbeat4j.tools.migrate;

import heartbeat4j.config.model.HostFacts;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Models a host that has everything the configuration names, so that an import gives the same
 * result on any machine.
 */
record AssumedHostFacts(String nodeName) implements HostFacts {
  private static final int PORT = 694;

  @Override
  public Optional<NetworkInterface> networkInterface(String name) {
    Inet4Address address = (Inet4Address) InetAddress.ofLiteral("192.0.2.254");
    Inet4Address broadcast = (Inet4Address) InetAddress.ofLiteral("192.0.2.255");
    NetworkInterface.V4 v4 = new NetworkInterface.V4(address, Optional.of(broadcast));
    return Optional.of(new NetworkInterface(name, false, List.of(v4), List.of()));
  }

  @Override
  public Optional<Inet4Address> resolveHostName(String host) {
    return Optional.empty();
  }

  @Override
  public boolean userExists(String name) {
    return true;
  }

  @Override
  public boolean groupExists(String name) {
    return true;
  }

  @Override
  public FileKind fileKind(String path) {
    return FileKind.EXECUTABLE;
  }

  @Override
  public boolean areFilesKnown() {
    return false;
  }

  @Override
  public Optional<Entry> directoryEntry(String path) {
    return Optional.empty();
  }

  @Override
  public Optional<User> user(String name) {
    return Optional.of(new User(0, Set.of(0)));
  }

  @Override
  public Optional<String> resourceScriptPath(String name) {
    return Optional.of(configDirectory() + "/resource.d/" + name);
  }

  @Override
  public Optional<String> readResourceScript(String name) {
    return Optional.empty();
  }

  @Override
  public OptionalInt servicePort(String service) {
    return service.equals("ha-cluster") ? OptionalInt.of(PORT) : OptionalInt.empty();
  }

  @Override
  public Optional<String> serviceOnPort(int port) {
    return port == PORT ? Optional.of("ha-cluster") : Optional.empty();
  }

  @Override
  public Optional<Entry> authkeysEntry() {
    return Optional.empty();
  }
}
