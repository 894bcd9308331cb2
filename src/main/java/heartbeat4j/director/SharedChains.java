package heartbeat4j.director;

import heartbeat4j.director.TableChange.Family;

/**
 * The rules that all services share.
 *
 * <p>Connection tracking knows no connection that began at another director, and takes a packet of
 * it that opens or closes something for invalid. Such strays of a server get the virtual address as
 * their source, and show where the client's next packet belongs; those of a client must not reach
 * this host's own ports, which would reset the connection.
 *
 * <p>The forward chains run after IPVS (priority 100), whose replies from the same real server
 * would otherwise be taken for strays.
 */
final class SharedChains {
    /** Later ones wait for their server's next packet. */
    private static final int STRAYS_MAX = 65_536;

    /** Of addresses and ports: nft 1.0.6 has no update by those of IPv6 themselves. */
    private static final String FLOW_HASH = "mod 4294967295 seed 0x5eed";

    static final String TEXT =
            ("table "
                            + Family.INET.table
                            + " {\n"
                            + maps("4", "ipv4_addr")
                            + maps("6", "ipv6_addr")
                            + """
            set accepted { type mark; }
            map here { type mark : inet_service; }
            chain prerouting {
            type nat hook prerouting priority dstnat; policy accept;
            ip daddr @away4 tcp flags & (syn | ack) == syn drop
            ip6 daddr @away6 tcp flags & (syn | ack) == syn drop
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
            chain begun {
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
            map strays { typeof numgen inc mod 65536 : meta mark; flags dynamic,timeout; \
            timeout 60s; size %1$d; }
            chain unknown {
            ct mark set jhash ip saddr . tcp sport . ip daddr . tcp dport %2$s map @strays \
            goto server
            ct mark set jhash ip6 saddr . tcp sport . ip6 daddr . tcp dport %2$s map @strays \
            goto server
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
            ct state untracked meta mark & %4$s == %5$s goto copied
            }
            chain copied {
            meta nfproto ipv4 goto seen4
            goto seen6
            }
            chain forward {
            type filter hook forward priority 120; policy accept;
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
            }
            """)
                    .formatted(
                            STRAYS_MAX,
                            FLOW_HASH,
                            KernelTable.hex(Marks.ROW_MASK),
                            KernelTable.hex(Marks.MASK),
                            KernelTable.hex(Marks.FIRST));

    /** What has a version for each kind of address. */
    private static String maps(String v, String address) {
        return """
        map services%1$s { type %2$s . inet_proto . inet_service : verdict; }
        map known%1$s { type %2$s . inet_proto . inet_service : verdict; }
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
        set away%1$s { type %2$s; }
        """
                .formatted(v, address);
    }

    /**
     * What only the table of one family can do: send packets elsewhere as they are, and copy them.
     *
     * <p>Where several services have a server, its client gets a stray packet from each of them. He
     * resets those that he does not know, which ends here, and his answer to the other one shows
     * whose the connection is.
     */
    static String beside(boolean v6) {
        String ip = v6 ? "ip6" : "ip";
        StringBuilder text =
                new StringBuilder(
                        """
                        table %1$s {
                        map gates { type mark : %3$s; }
                        map services { type %3$s . inet_proto . inet_service : verdict; }
                        map marked { type mark : verdict; }
                        map shared { type %3$s . inet_service : mark; }
                        map next { type mark : mark; }
                        map address { type mark : %3$s; }
                        map port { type mark : inet_service; }
                        chain prerouting {
                        type filter hook prerouting priority dstnat - 10; policy accept;
                        ct state established,related accept
                        %2$s daddr . meta l4proto . th dport vmap @services
                        meta mark vmap @marked
                        }
                        """
                                .formatted(
                                        (v6 ? Family.IP6 : Family.IP).table,
                                        ip,
                                        v6 ? "ipv6_addr" : "ipv4_addr"));
        for (int turn = SharedServers.SERVICES_MAX; turn > 0; turn--) {
            text.append(ask(turn, ip));
        }
        return text.append(
                        """
                        chain forward {
                        type filter hook forward priority 110; policy accept;
                        ct state new,invalid tcp flags & (syn | ack) != syn \
                        meta mark set %s saddr . tcp sport map @shared goto ask1
                        }
                        }
                        """
                                .formatted(ip))
                .toString();
    }

    private static String ask(int turn, String ip) {
        String next = "meta mark set meta mark map @next goto ask" + (turn + 1) + "\n";
        return """
        chain ask%1$d {
        %2$s saddr set meta mark & %3$s map @address
        tcp sport set meta mark & %3$s map @port
        fib saddr type local dup to %2$s daddr
        %4$sdrop
        }
        """
                .formatted(
                        turn,
                        ip,
                        KernelTable.hex(Marks.ROW_MASK),
                        turn < SharedServers.SERVICES_MAX ? next : "");
    }

    private SharedChains() {}
}
