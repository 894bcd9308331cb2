package heartbeat4j.tools.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.model.AuthKeys;
import heartbeat4j.config.model.LabelRules;
import heartbeat4j.config.syntax.IpParser;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import heartbeat4j.tools.agent.NodeFile;
import heartbeat4j.tools.agent.NodeNetwork;
import heartbeat4j.tools.agent.NodeNetwork.Address;
import heartbeat4j.tools.remote.NodeException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the three files of a new cluster from the networks of its nodes.
 *
 * @param unmonitorable for each resource that a node cannot monitor, the reason
 */
record InitialFiles(
    List<String> nodes,
    List<String> witnesses,
    Vip vip,
    List<String> resources,
    Map<String, String> unmonitorable) {
  static final String KEY_HEADER =
      "# Written by ha init. Keep this file secret; ha key rotate replaces the key.\n";

  private static final String HA_CF =
      """
      # After a change, run ha apply. See man ha.cf.
      %s

      # The title of the status page.
      cluster %s

      # Heartbeats go to these addresses; each node skips its own.
      %s

      # A node is dead after deadtime seconds of silence; at startup, after initdead.
      %s

      # A group stays where it is when its preferred node returns.
      auto_failback off

      # Each line of haresources fails over by itself.
      groups_move alone
      %s
      logfacility local0
      logfile /var/log/ha-log
      """;

  private static final String LABEL =
      """

      # The name of the group in commands and in the status, then one of its resources.
      group_name %s %s
      """;

  private static final String MONITORS =
      """

      # A service that fails is restarted, and moves if that does not help. To test the
      # application itself, add url=http://localhost/ or command="..." to its line.
      """;

  private static final String EXCLUSIVE =
      """

      # This storage must never be active twice. Unless you add fencing, it fails over from a
      # silent node only after ha fence-confirm.
      """;

  /** A virtual IP as the operator gave it: ADDRESS[/PREFIX[/INTERFACE]]. */
  record Vip(InetAddress address, Optional<Integer> prefix, Optional<String> device) {
    private static final Pattern FORM = Pattern.compile("([^/]+)(?:/(\\d{1,3})(?:/([\\w.-]+))?)?");

    static Optional<Vip> parse(String text) {
      Matcher parts = FORM.matcher(text);
      if (!parts.matches()) {
        return Optional.empty();
      }
      Optional<Integer> prefix = Optional.ofNullable(parts.group(2)).map(Integer::valueOf);
      return IpParser.parseDottedQuad(parts.group(1))
          .map(InetAddress.class::cast)
          .or(() -> IpParser.parseV6(parts.group(1)))
          .filter(it -> prefix.orElse(0) <= it.getAddress().length * Byte.SIZE)
          .map(it -> new Vip(it, prefix, Optional.ofNullable(parts.group(3))));
    }
  }

  InitialFiles(List<String> nodes, List<String> witnesses, Vip vip, List<String> resources) {
    this(nodes, witnesses, vip, resources, Map.of());
  }

  InitialFiles adaptedTo(StartCheck hosts) {
    return new InitialFiles(nodes, witnesses, vip, resources, Map.copyOf(hosts.unmonitorable));
  }

  List<String> members() {
    return Stream.concat(nodes.stream(), witnesses.stream()).toList();
  }

  boolean hasStorage() {
    return resources.stream()
        .anyMatch(
            it -> ResourceIdentity.of(Resource.parse(it)).kind() == ResourceIdentity.Kind.STORAGE);
  }

  static String newKeys() {
    return KEY_HEADER
        + KeyFile.format(new AuthKeys(1, List.of(KeyFile.randomKey(1, AuthKeys.Method.SHA256))));
  }

  /** The files of one node; {@code all} has the networks of the members, in their order. */
  Map<String, NodeFile> of(NodeNetwork node, List<NodeNetwork> all, String keys) {
    return Map.of(
        ConfigFiles.HA_CF,
        NodeFile.of(haCf(node, all), "rw-r--r--"),
        ConfigFiles.HARESOURCES,
        NodeFile.of(haresources(all), "rw-r--r--"),
        ConfigFiles.AUTHKEYS,
        NodeFile.of(keys, "rw-------"));
  }

  private String haCf(NodeNetwork node, List<NodeNetwork> all) {
    boolean ipv6 = serviceAddress(all.getFirst()).isIpv6();
    String link = (ipv6 ? "ucast6 " : "ucast ") + heartbeatAddress(node, ipv6).device() + " ";
    // A status call waits while the disk stalls, which DRBD does until it gives up on its peer.
    String options = hasStorage() ? " timeout=40s" : "";
    String monitors =
        services().stream()
            .filter(it -> whyUnmonitored(it).isEmpty())
            .map(it -> "monitor " + monitorName(it) + options + "\n")
            .collect(Collectors.joining());
    return HA_CF.formatted(
        "node "
            + String.join(" ", nodes)
            + (witnesses.isEmpty() ? "" : "\nwitness " + String.join(" ", witnesses)),
        String.join("-", nodes),
        all.stream()
            .map(it -> link + heartbeatAddress(it, ipv6).ip())
            .collect(Collectors.joining("\n")),
        // DRBD needs 15 s to notice a failure, and must do so before a takeover.
        // With eight keepalives in deadtime, a witness does not delay the takeover.
        hasStorage()
            ? "keepalive 1\ndeadtime 30\ninitdead 120"
            : "keepalive 375ms\ndeadtime 3\ninitdead 30",
        labelSection(all) + (monitors.isEmpty() ? "" : MONITORS + monitors) + exclusiveSection());
  }

  /** Leaves out a mount whose type is in another file, because that can be a network mount. */
  private String exclusiveSection() {
    String lines =
        services().stream()
            .filter(it -> it.matches("[!-~]+") && ResourceIdentity.needsFencing(Resource.parse(it)))
            .filter(it -> !it.matches(".*\\.mount|OCF::(.*::)?Filesystem::.*"))
            .map(it -> "exclusive " + monitorName(it) + " yes\n")
            .collect(Collectors.joining());
    return lines.isEmpty() || nodes.size() < 2 ? "" : EXCLUSIVE + lines;
  }

  /** Names the group after its last service, which the resources to its left support. */
  private String labelSection(List<NodeNetwork> all) {
    GroupName name = new GroupName(inStartOrder(all).getFirst());
    LabelRules rules = new LabelRules(members().stream().map(NodeName::of).toList(), List.of());
    return resources.reversed().stream()
        .filter(it -> it.matches("[!-~]+") && ResourceIdentity.isService(Resource.parse(it)))
        .filter(it -> rules.findObjection(labelOf(it), name).isEmpty())
        .findFirst()
        .map(it -> LABEL.formatted(labelOf(it), monitorName(it)))
        .orElse("");
  }

  /** For example, postgresql for postgresql@15-main.service. */
  private static String labelOf(String service) {
    return ResourceIdentity.agentOf(Resource.parse(service))
        .replaceFirst("@.*|\\.(service|socket|target)$", "");
  }

  /** The resources that are neither addresses nor stateless. */
  List<String> services() {
    return resources.stream().filter(StartCheck::isServiceOrStorage).distinct().toList();
  }

  Optional<String> whyUnmonitored(String service) {
    if (!service.matches("[!-~]+")) {
      return Optional.of("it contains non-ASCII characters");
    }
    return Collections.frequency(resources, service) > 1
        ? Optional.of("it is named twice")
        : Optional.ofNullable(unmonitorable.get(service));
  }

  /** The name of the script, unless that is ambiguous or says nothing. */
  String monitorName(String service) {
    String script = Resource.parse(service).script();
    long uses = resources.stream().filter(it -> Resource.parse(it).script().equals(script)).count();
    return uses == 1 && !script.equals("OCF") ? script : service;
  }

  private String haresources(List<NodeNetwork> all) {
    return "# The preferred node, then the resources in start order. See man haresources.\n"
        + ConfigFiles.decode(group(all).getBytes(UTF_8))
        + "\n";
  }

  /** The line of haresources. */
  String group(List<NodeNetwork> all) {
    return nodes.getFirst() + " " + String.join(" ", inStartOrder(all));
  }

  /** The address comes first, unless NFS clients could then reach a server without its export. */
  private List<String> inStartOrder(List<NodeNetwork> all) {
    List<String> ordered = new ArrayList<>(resources);
    int position = resources.size();
    while (position > 0
        && !ResourceIdentity.isNfsExport(Resource.parse(resources.get(position - 1)))) {
      position--;
    }
    ordered.add(position, addressResource(all));
    return ordered;
  }

  /** The virtual IP as haresources has it. */
  String addressResource(List<NodeNetwork> all) {
    List<Address> addresses = all.stream().limit(nodes.size()).map(this::serviceAddress).toList();
    Address first = addresses.getFirst();
    int prefix = vip.prefix().orElse(first.prefix());
    // Without an interface, each node uses the one in the subnet.
    String device =
        addresses.stream().allMatch(it -> it.device().equals(first.device()))
            ? "/" + first.device()
            : "";
    return (vip.address() instanceof Inet6Address ? "IPaddr2::" : "")
        + vip.address().getHostAddress()
        + "/"
        + prefix
        + device;
  }

  /** The address at which a member receives heartbeats. */
  Address heartbeatAddress(NodeNetwork node, List<NodeNetwork> all) {
    return heartbeatAddress(node, serviceAddress(all.getFirst()).isIpv6());
  }

  private Address heartbeatAddress(NodeNetwork node, boolean ipv6) {
    return nodes.contains(node.name())
        ? serviceAddress(node)
        : node.inSubnetOf(vip.address())
            .or(() -> node.routedAddress(ipv6))
            .orElseThrow(() ->
                new NodeException(
                    node.name()
                        + ": it has no address of the same IP"
                        + " version as the other"
                        + " nodes"));
  }

  /** The node's own address on the interface that will carry the virtual IP. */
  Address serviceAddress(NodeNetwork node) {
    Predicate<Address> usable =
        it ->
            !it.parsed().equals(vip.address())
                && vip.device().map(it.device()::equals).orElse(true);
    return node.find(usable.and(it -> it.isInSubnetWith(vip.address())))
        .or(() -> vip.device().flatMap(_ -> node.find(usable)))
        .orElseThrow(() -> noInterface(node));
  }

  private NodeException noInterface(NodeNetwork node) {
    String subnets =
        node.addresses().stream()
            .map(it -> it.ip() + "/" + it.prefix() + " on " + it.device())
            .collect(Collectors.joining(", "));
    return new NodeException(
        ("%s: no interface fits the virtual IP %s; choose an unused address in one of"
                + " its subnets (%s), or give --vip ADDRESS/PREFIX/INTERFACE")
            .formatted(node.name(), vip.address().getHostAddress(), subnets));
  }
}
