package heartbeat4j.balancer.nft;

import heartbeat4j.balancer.nft.NftTransaction.Family;
import java.util.regex.Pattern;

/**
 * Generates the nftables rules that all services share.
 *
 * <p>Conntrack does not know connections that began on another load balancer, and classifies their
 * opening and closing packets as invalid. Such stray packets from a server get the virtual IP as
 * their source, and record which server the client's next packet belongs to. Stray packets from a
 * client must not reach this host's own ports, which would reset the connection.
 *
 * <p>A standby that is a real server sends no resets for unknown connections. During a takeover it
 * receives packets for other real servers, just before or after its rules for them exist.
 *
 * <p>Where IPVS is loaded, the forward chains run after it (priority 100): its replies from the
 * same real server would be taken for strays. Elsewhere they run before the firewall, which may
 * drop strays. The kernel cannot change the priority of a chain, so each variant has its own name.
 */
final class SharedChains {
  /** The limit on recorded strays; further connections wait for their server's next packet. */
  private static final int STRAYS_MAX = 65_536;

  /**
   * The most path MTU errors per second that are copied to the servers; further ones are not
   * copied.
   */
  private static final int PATH_MTU_ERRORS_MAX = 1000;

  /** Hashes addresses and ports: nft 1.0.6 cannot update a map keyed by them for IPv6. */
  private static final String FLOW_HASH = "mod 4294967295 seed 0x5eed";

  private static final Pattern DECLARATION = Pattern.compile("(?m)^(map|set) (\\w+) ");

  private static final String INET_CHAINS =
      """
      map strays { typeof numgen inc mod 65536 : meta mark; flags dynamic,timeout; \
      timeout 60s; size %1$d; }
      chain prerouting {
      type nat hook prerouting priority dstnat; policy accept;
      ct mark @accepted accept
      ip daddr @away4 tcp flags & (syn | ack) == syn \
      ip daddr . meta l4proto . th dport @virtual4 drop
      ip6 daddr @away6 tcp flags & (syn | ack) == syn \
      ip6 daddr . meta l4proto . th dport @virtual6 drop
      tcp flags & syn == 0 jump begun
      ip daddr . meta l4proto . th dport vmap @services4
      ip6 daddr . meta l4proto . th dport vmap @services6
      ip daddr . meta l4proto . th dport @virtual4 goto refuse
      ip6 daddr . meta l4proto . th dport @virtual6 goto refuse
      meta nfproto ipv4 meta mark vmap @marked4
      meta nfproto ipv6 meta mark vmap @marked6
      meta nfproto ipv4 meta mark @marks4 goto refuse
      meta nfproto ipv6 meta mark @marks6 goto refuse
      }
      chain local_client {
      type nat hook output priority -100; policy accept;
      tcp flags & syn == 0 accept
      ip daddr @away4 accept
      ip6 daddr @away6 accept
      ip daddr . meta l4proto . th dport vmap @gated4
      ip6 daddr . meta l4proto . th dport vmap @gated6
      ip daddr . meta l4proto . th dport vmap @services4
      ip6 daddr . meta l4proto . th dport vmap @services6
      ip daddr . meta l4proto . th dport @virtual4 goto refuse
      ip6 daddr . meta l4proto . th dport @virtual6 goto refuse
      }
      chain begun {
      ct mark set jhash ip saddr . tcp sport . ip daddr . tcp dport %2$s map @strays \
      goto server
      ct mark set jhash ip6 saddr . tcp sport . ip6 daddr . tcp dport %2$s map @strays \
      goto server
      ip daddr . meta l4proto . th dport vmap @known4
      ip6 daddr . meta l4proto . th dport vmap @known6
      ip daddr . meta l4proto . th dport @virtual4 goto unknown
      ip6 daddr . meta l4proto . th dport @virtual6 goto unknown
      meta nfproto ipv4 meta mark vmap @known_marked4
      meta nfproto ipv6 meta mark vmap @known_marked6
      meta nfproto ipv4 meta mark @marks4 goto unknown
      meta nfproto ipv6 meta mark @marks6 goto unknown
      }
      chain server {
      meta l4proto tcp dnat ip to ct mark map @to4
      meta l4proto udp dnat ip to ct mark map @to4
      meta l4proto tcp dnat ip6 to ct mark map @to6
      meta l4proto udp dnat ip6 to ct mark map @to6
      dnat ip to ct mark map @host4
      dnat ip6 to ct mark map @host6
      ct mark @accepted accept
      meta l4proto tcp redirect to :ct mark map @here
      meta l4proto udp redirect to :ct mark map @here
      goto refuse
      }
      chain refuse {
      meta l4proto tcp reject with tcp reset
      reject with icmpx port-unreachable
      }
      chain unknown {
      ip daddr @grace4 drop
      ip6 daddr @grace6 drop
      goto refuse
      }
      chain from_server {
      ct mark set ip saddr . tcp sport map @from4
      ct mark set ip6 saddr . tcp sport map @from6
      meta l4proto tcp snat ip to ct mark & %3$s map @origin4
      meta l4proto tcp snat ip6 to ct mark & %3$s map @origin6
      }
      chain postrouting {
      type nat hook postrouting priority srcnat; policy accept;
      tcp flags & syn == 0 ct mark 0 jump from_server
      ct status dnat ct mark & %4$s == %5$s fib saddr type local oif != lo masquerade
      }
      chain stray4 {
      ip saddr set meta mark & %3$s map @address4
      tcp sport set meta mark & %3$s map @port4
      fib saddr type != local drop
      goto seen4
      }
      chain stray6 {
      ip6 saddr set meta mark & %3$s map @address6
      tcp sport set meta mark & %3$s map @port6
      fib saddr type != local drop
      goto seen6
      }
      chain seen4 {
      update @strays { jhash ip daddr . tcp dport . ip saddr . tcp sport %2$s : \
      meta mark }
      }
      chain seen6 {
      update @strays { jhash ip6 daddr . tcp dport . ip6 saddr . tcp sport %2$s : \
      meta mark }
      }
      chain output {
      type filter hook output priority filter; policy accept;
      ct state untracked meta mark & %4$s == %5$s fib saddr type local goto copied
      }
      chain copied {
      meta nfproto ipv4 goto seen4
      goto seen6
      }
      chain no_reset {
      type filter hook output priority raw; policy accept;
      tcp flags == rst ip saddr . tcp sport @bypassed4 drop
      tcp flags == rst ip6 saddr . tcp sport @bypassed6 drop
      }
      chain find_strays {
      ct state invalid meta mark set ip saddr . tcp sport map @from4 goto stray4
      ct state invalid meta mark set ip6 saddr . tcp sport map @from6 goto stray6
      }
      chain input {
      type filter hook input priority filter; policy accept;
      ct state invalid ip daddr . meta l4proto . th dport @virtual4 drop
      ct state invalid ip6 daddr . meta l4proto . th dport @virtual6 drop
      ct state invalid meta nfproto ipv4 meta mark @marks4 drop
      ct state invalid meta nfproto ipv6 meta mark @marks6 drop
      }
      """
          .formatted(
              STRAYS_MAX,
              FLOW_HASH,
              NftTable.formatMark(ServerMarks.ROW_MASK),
              NftTable.formatMark(ServerMarks.MASK),
              NftTable.formatMark(ServerMarks.FIRST));

  /** Creates the inet table, or resets it to the shared rules. */
  static String inetTableCommands(boolean afterIpvs) {
    String sets = "set accepted { type mark; }\nmap here { type mark : inet_service; }\n";
    return tableResetCommands(
        Family.INET,
        mapDeclarations("4", "ipv4_addr") + mapDeclarations("6", "ipv6_addr") + sets,
        INET_CHAINS + forwardChain(afterIpvs, 0));
  }

  private static String forwardChain(boolean afterIpvs, int priority) {
    return """
    chain %s {
    type filter hook forward priority %d; policy accept;
    ct state new,invalid goto find_strays
    }
    """
        .formatted(
            afterIpvs ? "forward_after_ipvs" : "forward", afterIpvs ? priority + 120 : priority);
  }

  /** Empties all chains and the given sets; other sets keep their elements. */
  private static String tableResetCommands(Family family, String sets, String chains) {
    String begin = "table " + family.table + " {\n";
    StringBuilder text = new StringBuilder(begin + sets + "}\n");
    text.append("flush table " + family.table + "\n");
    DECLARATION
        .matcher(sets)
        .results()
        .forEach(it ->
            text.append("flush " + it.group(1) + " " + family.table + " " + it.group(2) + "\n"));
    return text + begin + chains + "}\n";
  }

  /** The maps and sets that exist once per address family. */
  private static String mapDeclarations(String ipVersion, String address) {
    return """
    map services%1$s { type %2$s . inet_proto . inet_service : verdict; }
    map known%1$s { type %2$s . inet_proto . inet_service : verdict; }
    map gated%1$s { type %2$s . inet_proto . inet_service : verdict; }
    set virtual%1$s { type %2$s . inet_proto . inet_service; }
    map marked%1$s { type mark : verdict; }
    map known_marked%1$s { type mark : verdict; }
    set marks%1$s { type mark; }
    map to%1$s { type mark : %2$s . inet_service; }
    map host%1$s { type mark : %2$s; }
    map from%1$s { type %2$s . inet_service : mark; }
    map origin%1$s { type mark : %2$s . inet_service; }
    map address%1$s { type mark : %2$s; }
    map port%1$s { type mark : inet_service; }
    set grace%1$s { type %2$s; flags timeout; }
    set bypassed%1$s { type %2$s . inet_service; }
    set away%1$s { type %2$s; }
    """
        .formatted(ipVersion, address);
  }

  /**
   * Creates or resets the table of one address family. Only such a table can forward packets
   * unchanged or duplicate them.
   *
   * <p>If several services share a server, the client receives a copy of a stray packet from each
   * of them. It resets the connections that it does not know, and those resets end here. Its reply
   * to the remaining copy identifies the service.
   */
  static String familyTableCommands(Family family, boolean afterIpvs) {
    boolean v6 = family == Family.IP6;
    String ip = v6 ? "ip6" : "ip";
    String sets =
        """
        map gates { type mark : %1$s; }
        set local { type mark; }
        set owned { type %1$s; }
        map services { type %1$s . inet_proto . inet_service : verdict; }
        map marked { type mark : verdict; }
        map shared { type %1$s . inet_service : mark; }
        map next { type mark : mark; }
        map address { type mark : %1$s; }
        map port { type mark : inet_service; }
        """
            .formatted(v6 ? "ipv6_addr" : "ipv4_addr");
    // "dup" lowers the TTL but does not drop a packet that has none left.
    StringBuilder text =
        new StringBuilder(
            """
            chain too_big {
            }
            chain route {
            meta mark @local ct mark set meta mark accept
            %2$s > 1 dup to meta mark map @gates
            drop
            }
            chain prerouting {
            type filter hook prerouting priority dstnat - 10; policy accept;
            ct state established,related accept
            iif lo accept
            %1$s daddr . meta l4proto . th dport vmap @services
            %3$s %1$s daddr @owned %2$s > 1 limit rate %4$d/second jump too_big
            meta mark vmap @marked
            }
            """
                .formatted(
                    ip,
                    v6 ? "ip6 hoplimit" : "ip ttl",
                    v6
                        ? "icmpv6 type packet-too-big"
                        : "icmp type destination-unreachable icmp code 4",
                    PATH_MTU_ERRORS_MAX));
    for (int position = SharedServers.SERVICES_MAX; position > 0; position--) {
      text.append(clientProbeChain(position, ip));
    }
    text.append(
        """
        chain find_strays {
        ct state new,invalid tcp flags & (syn | ack) != syn \
        meta mark set %s saddr . tcp sport map @shared goto ask1
        }
        """
            .formatted(ip));
    return tableResetCommands(family, sets, text + forwardChain(afterIpvs, -10));
  }

  private static String clientProbeChain(int position, String ip) {
    String next = "meta mark set meta mark map @next goto ask" + (position + 1) + "\n";
    return """
    chain ask%1$d {
    %2$s saddr set meta mark & %3$s map @address
    tcp sport set meta mark & %3$s map @port
    fib saddr type local dup to %2$s daddr
    %4$sdrop
    }
    """
        .formatted(
            position,
            ip,
            NftTable.formatMark(ServerMarks.ROW_MASK),
            position < SharedServers.SERVICES_MAX ? next : "");
  }

  private SharedChains() {}
}
