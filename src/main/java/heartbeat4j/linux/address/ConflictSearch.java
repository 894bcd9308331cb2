package heartbeat4j.linux.address;

import static java.util.stream.Collectors.toMap;

import heartbeat4j.linux.netlink.InterfaceAddress;
import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.linux.netlink.MacAddress;
import heartbeat4j.linux.netlink.Netlink;
import heartbeat4j.linux.netlink.Route;
import heartbeat4j.linux.threads.Threads;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Probes for other hosts that have a virtual IP, on the interface to which it will be added. */
public final class ConflictSearch {
  private final NetworkSnapshot network;
  private final Duration time;
  private final Collection<InetAddress> hosts;

  private ConflictSearch(NetworkSnapshot network, Duration time, Collection<InetAddress> hosts) {
    this.network = network;
    this.time = time;
    this.hosts = hosts;
  }

  /**
   * The result for one virtual IP.
   *
   * @param iface the name of the probed interface; empty if there is none
   * @param host the candidate host that has the replying MAC address
   * @param hasInterface false while this host has no interface for the address, so no script can
   *     add it
   */
  public record Finding(
      AddressProbe.Answer answer,
      String iface,
      Optional<InetAddress> host,
      boolean hasInterface,
      Origin origin) {
    public static Finding failed(String reason) {
      return new Finding(
          new AddressProbe.Answer.Failed(reason), "", Optional.empty(), true, Origin.HOST);
    }
  }

  /** The kind of device that sent a reply. */
  public enum Origin {
    HOST,
    /** A switch or router, and no host was found behind it. */
    PROXY,
    /** A switch or router, but the address also answers ping. */
    PROXY_FOR_LIVE_HOST
  }

  /**
   * Probes for the addresses, blocking a platform thread until hosts reply or the time is up.
   *
   * @param time the total for the probes of an address, and again for those of each host; zero to
   *     send nothing and only check that there is an interface
   * @param hosts the permanent addresses of hosts that may be the owner
   */
  public static Map<AddressResource, Finding> find(
      Collection<AddressResource> resources, Duration time, Collection<InetAddress> hosts) {
    try (Netlink netlink = Netlink.open()) {
      return new ConflictSearch(readNetwork(netlink, resources), time, hosts).probeAll(resources);
    } catch (IOException e) {
      return resources.stream()
          .collect(toMap(it -> it, _ -> Finding.failed(e.getMessage()), (one, _) -> one));
    }
  }

  private static Finding noInterfaceFinding(AddressResource resource) {
    return new Finding(
        new AddressProbe.Answer.Failed(resource.noInterfaceReason()),
        "",
        Optional.empty(),
        false,
        Origin.HOST);
  }

  /** Reads routes only for a missing prefix or interface, because the table may be huge. */
  private static NetworkSnapshot readNetwork(Netlink netlink, Collection<AddressResource> resources)
      throws IOException {
    NetworkSnapshot network = NetworkSnapshot.read(netlink);
    List<AddressResource> needingRoutes =
        resources.stream()
            .filter(it -> it.prefix().isEmpty() || it.interfaceName().isEmpty())
            .toList();
    return network.withRoutes(netlink, needingRoutes);
  }

  /** Probes whether another host also uses an address that this host holds. */
  public static AddressProbe.Answer probeHeldAddress(
      NetworkSnapshot network, InterfaceState iface, InetAddress address, Duration time) {
    Finding finding =
        new ConflictSearch(network, time, List.of())
            .probeWithProxyDetection(iface, List.of(address))
            .get(address);
    return finding.origin() == Origin.PROXY ? new AddressProbe.Answer.Free() : finding.answer();
  }

  /** Groups the addresses that are probed through one socket. */
  private record ProbeGroup(InterfaceState iface, boolean v4) {}

  private Map<AddressResource, Finding> probeAll(Collection<AddressResource> resources) {
    Map<AddressResource, Finding> findings = new ConcurrentHashMap<>();
    Map<ProbeGroup, List<AddressResource>> groups = new LinkedHashMap<>();
    for (AddressResource resource : resources) {
      probeGroupOf(resource)
          .ifPresentOrElse(
              w -> groups.computeIfAbsent(w, _ -> new ArrayList<>()).add(resource),
              () -> findings.put(resource, noInterfaceFinding(resource)));
    }
    List<Runnable> probes = new ArrayList<>();
    groups.forEach(
        (group, members) -> probes.add(() -> findings.putAll(probeGroup(group, members))));
    Threads.runAll("address probe", probes.size(), probes);
    resources.forEach(it -> findings.putIfAbsent(it, Finding.failed("the probe did not finish")));
    return findings;
  }

  private Optional<ProbeGroup> probeGroupOf(AddressResource resource) {
    return resource.selectInterface(network.interfaces(), network.routes())
            instanceof InterfaceSelector.Found(int index, int _)
        ? network.interfaces().stream()
            .filter(iface -> iface.index() == index)
            .map(iface -> new ProbeGroup(iface, resource.address() instanceof Inet4Address))
            .findFirst()
        : Optional.empty();
  }

  private Map<AddressResource, Finding> probeGroup(
      ProbeGroup group, List<AddressResource> resources) {
    List<InetAddress> addresses =
        resources.stream().map(AddressResource::address).distinct().toList();
    Map<InetAddress, Finding> probed =
        time.isZero() ? Map.of() : probeWithProxyDetection(group.iface(), addresses);
    Finding notProbed =
        new Finding(
            new AddressProbe.Answer.Free(),
            group.iface().name(),
            Optional.empty(),
            true,
            Origin.HOST);
    Map<AddressResource, Finding> findings = new LinkedHashMap<>();
    resources.forEach(it -> findings.put(it, probed.getOrDefault(it.address(), notProbed)));
    return findings;
  }

  private Map<InetAddress, Finding> probeWithProxyDetection(
      InterfaceState iface, List<InetAddress> addresses) {
    Duration wait = AddressProbe.waitPerProbe(time);
    Set<MacAddress> ignored = new HashSet<>(localMacs(network.interfaces()));
    Map<InetAddress, AddressProbe.Answer> answers =
        AddressProbe.probe(iface, addresses, ignored, wait);
    ProxyDetection detection = new ProxyDetection(network, iface, wait);
    Set<InetAddress> proxied = new HashSet<>(detection.findProxied(answers));
    if (!proxied.isEmpty()) {
      // The proxy may only have been faster than an owner.
      proxied.forEach(it -> replyingMac(answers.get(it)).ifPresent(ignored::add));
      Map<InetAddress, AddressProbe.Answer> others =
          AddressProbe.probe(iface, List.copyOf(proxied), ignored, wait);
      others.values().removeIf(it -> replyingMac(it).filter(by -> !ignored.contains(by)).isEmpty());
      others.keySet().removeAll(detection.findProxied(others));
      answers.putAll(others);
      proxied.removeAll(others.keySet());
    }
    Set<InetAddress> live = proxied.isEmpty() ? Set.of() : detection.findReachable(proxied);
    Map<MacAddress, Optional<InetAddress>> hostsByMac = new LinkedHashMap<>();
    Map<InetAddress, Finding> findings = new LinkedHashMap<>();
    for (InetAddress address : addresses) {
      AddressProbe.Answer answer = answers.get(address);
      Origin proxy = live.contains(address) ? Origin.PROXY_FOR_LIVE_HOST : Origin.PROXY;
      Origin origin = proxied.contains(address) ? proxy : Origin.HOST;
      Optional<InetAddress> host =
          replyingMac(answer)
              .filter(_ -> origin == Origin.HOST)
              .flatMap(mac -> hostsByMac.computeIfAbsent(mac, m -> probeForHostWithMac(m, iface)));
      findings.put(address, new Finding(answer, iface.name(), host, true, origin));
    }
    return findings;
  }

  private static Optional<MacAddress> replyingMac(AddressProbe.Answer answer) {
    return switch (answer) {
      case AddressProbe.Answer.Taken(var mac) -> Optional.of(mac);
      case AddressProbe.Answer.Contested(var mac) -> Optional.of(mac);
      case AddressProbe.Answer.Free _, AddressProbe.Answer.Failed _ -> Optional.empty();
    };
  }

  /** Finds the candidate host whose permanent address resolves to this MAC address. */
  private Optional<InetAddress> probeForHostWithMac(MacAddress mac, InterfaceState iface) {
    Optional<InetAddress> from =
        network.addresses().stream()
            .filter(local -> local.index() == iface.index() && local.isIpv4())
            .map(InterfaceAddress::address)
            .findFirst();
    Set<MacAddress> own = localMacs(network.interfaces());
    Duration wait = AddressProbe.waitPerProbe(time);
    return hosts.stream()
        .filter(h ->
            replyingMac(AddressProbe.probe(iface, from, h, own, wait)).equals(Optional.of(mac)))
        .findFirst();
  }

  private static Set<MacAddress> localMacs(List<InterfaceState> interfaces) {
    return interfaces.stream().flatMap(i -> i.mac().stream()).collect(Collectors.toSet());
  }

  /**
   * Returns the MAC addresses of the interfaces for these virtual IPs. Peers use them to recognise
   * this host in an address conflict.
   */
  public static Set<String> readInterfaceMacs(List<AddressResource> resources) throws IOException {
    Set<String> macs = new TreeSet<>();
    try (Netlink netlink = Netlink.open()) {
      List<InterfaceState> interfaces = netlink.listInterfaces().orThrow();
      List<Route> routes = RouteLookup.find(netlink, interfaces, resources);
      for (AddressResource resource : resources) {
        if (resource.selectInterface(interfaces, routes) instanceof InterfaceSelector.Found found) {
          interfaces.stream()
              .filter(i -> i.index() == found.index() && !i.loopback())
              .flatMap(i -> i.mac().stream())
              .forEach(mac -> macs.add(mac.toString()));
        }
      }
    }
    return macs;
  }
}
