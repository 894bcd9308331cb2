package heartbeat4j.migrate.syntax;

import heartbeat4j.config.model.ConfigText;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The keywords that keepalived accepts in each block, and why some are not imported. The one place
 * that says it; the page about the way from keepalived shows the same reasons.
 */
public final class KnownKeywords {
    /** Outside of all blocks. */
    public static final String TOP = "file";

    /**
     * {@code BLOCK: WORD ... | REASON}; without a reason the word is taken over. A block that has
     * the words of another one, too, names it behind a plus sign.
     */
    private static final String TABLE =
            """
            file: global_defs vrrp_script vrrp_instance vrrp_sync_group vrrp_track_process
            file: track_process track_file vrrp_track_file virtual_server virtual_server_group
            file: static_ipaddress static_routes static_rules track_group | stays on its machine, \
            so it belongs into the machine's own network settings
            file: garp_group | heartbeat announces an address 7 times in 8 seconds, which no \
            switch minds
            file: bfd_instance | there is no BFD here; a shorter keepalive and deadtime find a \
            dead node as fast
            file: linkbeat_interfaces linkbeat_use_polling | the kernel tells when a carrier is lost
            file: interface_up_down_delays | an interface counts as it is; fall= and rise= of a \
            track_script can wait
            file: net_namespace net_namespace_ipvs namespace_with_ipsets | start heartbeat in that \
            namespace with "ip netns exec"
            file: instance use_pid_dir child_wait_time | about keepalived's own processes
            file: SSL | certificates are not checked by the load balancer's checks

            global_defs: notification_email notification_email_from script_user smtp_alert
            global_defs: smtp_alert_vrrp smtp_alert_checker vrrp_version default_interface
            global_defs: vrrp_down_timer_adverts
            global_defs: vrrp_mcast_group4 vrrp_mcast_group6 | heartbeats go to a group of their own
            global_defs: router_id | nodes go by their host names
            global_defs: smtp_server smtp_helo_name smtp_connect_timeout | mail goes out by this \
            host's sendmail or mail command, which has to know the mail server
            global_defs: no_email_faults no_checker_emails | mail tells when a \
            group comes and goes
            global_defs: vrrp_garp_master_delay vrrp_garp_master_repeat vrrp_garp_master_refresh \
            vrrp_garp_master_refresh_repeat vrrp_garp_lower_prio_delay vrrp_garp_lower_prio_repeat \
            vrrp_garp_interval vrrp_gna_interval vrrp_min_garp vrrp_garp_extra_if | heartbeat \
            announces an address 7 times in 8 seconds, and then every announce_refresh
            global_defs: startup_script shutdown_script startup_script_timeout \
            shutdown_script_timeout | let the service manager start it before heartbeat
            global_defs: notify_fifo notify_fifo_script vrrp_notify_fifo vrrp_notify_fifo_script \
            lvs_notify_fifo lvs_notify_fifo_script fifo_write_vrrp_states_on_reload \
            vrrp_notify_priority_changes | there is no such pipe; a notify line runs a command
            global_defs: enable_script_security script_security | commands that others may change \
            are refused in any case
            global_defs: vrrp_strict vrrp_check_unicast_src vrrp_skip_check_adv_addr \
            vrrp_lower_prio_no_advert vrrp_higher_prio_send_advert log_unknown_vrids | about the \
            VRRP protocol, which is not spoken here; every packet is signed
            global_defs: vrrp_iptables vrrp_ipsets nftables nftables_priority nftables_counters \
            nftables_ifindex nftables_ipvs nftables_ipvs_priority nftables_ipvs_start_fwmark \
            disable_local_igmp vmac_prefix vmac_addr_prefix | about virtual MAC addresses, which \
            are not used here
            global_defs: lvs_sync_daemon lvs_sync_daemon_interface lvs_timeouts lvs_flush \
            lvs_flush_on_stop rs_init_notifies checker_log_all_failures | set it with ipvsadm
            global_defs: enable_snmp_vrrp enable_snmp_keepalived enable_snmp_checker \
            enable_snmp_rfc enable_snmp_rfcv2 enable_snmp_rfcv3 enable_traps snmp_socket \
            enable_dbus dbus_service_name | ask "ha status --json"
            global_defs: max_auto_priority min_auto_priority_delay vrrp_priority checker_priority \
            bfd_priority vrrp_no_swap checker_no_swap bfd_no_swap vrrp_rt_priority \
            checker_rt_priority bfd_rt_priority vrrp_rlimit_rttime checker_rlimit_rttime \
            bfd_rlimit_rttime vrrp_rlimit_rtime checker_rlimit_rtime bfd_rlimit_rtime \
            vrrp_cpu_affinity checker_cpu_affinity bfd_cpu_affinity | heartbeat runs with realtime \
            priority by itself, see realtime and rtprio
            global_defs: vrrp_startup_delay | write a longer initdead
            global_defs: tmp_config_directory config_save_dir process_names process_name \
            vrrp_process_name checker_process_name bfd_process_name vrrp_netlink_cmd_rcv_bufs \
            vrrp_netlink_cmd_rcv_bufs_force vrrp_netlink_monitor_rcv_bufs \
            vrrp_netlink_monitor_rcv_bufs_force lvs_netlink_cmd_rcv_bufs \
            lvs_netlink_cmd_rcv_bufs_force lvs_netlink_monitor_rcv_bufs \
            lvs_netlink_monitor_rcv_bufs_force process_monitor_rcv_bufs \
            process_monitor_rcv_bufs_force vrrp_rx_bufs_policy vrrp_rx_bufs_multiplier umask \
            random_seed reload_check_config include_check reload_time_file reload_repeat \
            reload_file data_use_instance dynamic_interfaces linkbeat_use_polling net_namespace \
            net_namespace_ipvs namespace_with_ipsets instance use_pid_dir \
            child_wait_time | about keepalived's own processes

            vrrp_script: script interval timeout weight rise fall user
            vrrp_script: init_fail | a node takes nothing before each check has answered

            vrrp_track_process: process weight quorum
            vrrp_track_process: param_match full_command | a program is found by its name alone
            vrrp_track_process: quorum_max | too many processes are no fault here
            vrrp_track_process: fork_delay terminate_delay delay | fall= and rise= say how often

            track_file: file weight
            track_file: init_file | write "0" into it when the machine starts

            vrrp_sync_group: group track_interface track_script track_process track_file notify
            vrrp_sync_group: notify_master notify_backup notify_fault notify_stop smtp_alert
            vrrp_sync_group: global_tracking | what one address needs the whole group needs
            vrrp_sync_group: sync_group_tracking_weight
            vrrp_sync_group: track_bfd | there is no BFD here
            vrrp_sync_group: notify_deleted notify_priority_changes | nothing is told about that

            vrrp_instance + vrrp_sync_group: state interface priority advert_int version
            vrrp_instance: mcast_src_ip unicast_src_ip unicast_peer mcast_dst_ip virtual_router_id
            vrrp_instance: virtual_ipaddress virtual_ipaddress_excluded nopreempt preempt
            vrrp_instance: preempt_delay dont_track_primary dont_track_interface down_timer_adverts
            vrrp_instance: authentication | replaced by the fresh key in authkeys: its 8 \
            characters went over the network in plain text
            vrrp_instance: virtual_routes virtual_rules
            vrrp_instance: use_vmac use_vmac_addr vmac_xmit_base use_ipvlan | the address uses the \
            interface's own MAC address, and neighbours are told at once
            vrrp_instance: garp_master_delay garp_master_repeat garp_master_refresh \
            garp_master_refresh_repeat garp_lower_prio_delay garp_lower_prio_repeat \
            garp_extra_if garp_extra_if_vmac | heartbeat announces an address 7 times in 8 \
            seconds, and then every announce_refresh
            vrrp_instance: native_ipv6 accept no_accept strict_mode skip_check_adv_addr \
            check_unicast_src unicast_ttl unicast_fault_no_peer old_unicast_checksum \
            lower_prio_no_advert higher_prio_send_advert vrf track_src_ip | about the VRRP \
            protocol, which is not spoken here
            vrrp_instance: notify_master_rx_lower_pri | two owners are found by ARP, see "ha status"
            vrrp_instance: promote_secondaries | set the sysctl of that name, if addresses share a \
            network
            vrrp_instance: lvs_sync_daemon_interface | set it with ipvsadm
            vrrp_instance: debug kernel_rx_buf_size linkbeat_use_polling | about keepalived's own \
            processes

            virtual_server: lvs_sched lb_algo lvs_method lb_kind persistence_timeout protocol
            virtual_server: persistence_granularity virtualhost sorry_server delay_loop
            virtual_server: connect_timeout retry inhibit_on_failure real_server ops
            virtual_server: sorry_server_lvs_method weight
            virtual_server: ip_family nat_mask | it follows from the addresses
            virtual_server: hashed | keepalived ignores it too
            virtual_server: sh-port sh-fallback mh-port mh-fallback flag-1 flag-2 flag-3
            virtual_server: quorum hysteresis quorum_up quorum_down alpha omega
            virtual_server: smtp_alert | write emailalert= in ldirectord.cf
            virtual_server: ha_suspend | start the load balancer as a resource behind its address
            virtual_server: delay_before_retry warmup sorry_server_inhibit snmp_name \
            persistence_engine | the load balancer has no such setting

            real_server: weight lvs_method lb_kind uthreshold lthreshold inhibit_on_failure
            real_server: virtualhost connect_timeout delay_loop retry HTTP_GET SSL_GET TCP_CHECK
            real_server: SMTP_CHECK DNS_CHECK MISC_CHECK PING_CHECK UDP_CHECK
            real_server: BFD_CHECK FILE_CHECK | the load balancer has no such check
            real_server: notify_up notify_down | no command is run for a single server
            real_server: smtp_alert | write emailalert= in ldirectord.cf
            real_server: alpha
            real_server: delay_before_retry warmup snmp_name | the load balancer has no such setting

            checker: connect_port connect_timeout retry nb_get_retry delay_loop url host type
            checker: name misc_path misc_timeout misc_dynamic virtualhost
            checker: connect_ip | the server's own address is looked at
            checker: user | the command runs as root
            checker: payload require_reply min_reply_length max_reply_length | a server counts as \
            good when it answers a ping
            checker: alpha
            checker: bindto bind_if bind_port fwmark delay_before_retry warmup helo_name \
            log_all_failures http_protocol fast_recovery enable_sni | the load balancer has no \
            such setting

            url: path status_code virtualhost
            url: digest | write receive= with a text of the page instead
            url: regex regex_no_match regex_options regex_stack regex_min_offset \
            regex_max_offset | write receive= with the expression
            """;

    private static final Map<String, Map<String, String>> BLOCKS = blocks();

    private KnownKeywords() {}

    private static Map<String, Map<String, String>> blocks() {
        Map<String, Map<String, String>> blocks = new LinkedHashMap<>();
        for (String row : TABLE.lines().filter(line -> !line.isBlank()).toList()) {
            String[] sides = row.split(":", 2);
            String[] names = sides[0].split(" \\+ ");
            Map<String, String> block =
                    blocks.computeIfAbsent(names[0], _ -> new LinkedHashMap<>());
            if (names.length > 1) {
                block.putAll(blocks.get(names[1]));
            }
            String[] entry = sides[1].split("\\|", 2);
            String reason = entry.length > 1 ? entry[1].strip() : "";
            for (String word : entry[0].strip().split("\\s+")) {
                block.put(word, reason);
            }
        }
        return blocks;
    }

    /**
     * Why a word is left out; empty text when it is not; absent when keepalived does not know it.
     */
    static Optional<String> reason(String block, String word) {
        return Optional.ofNullable(BLOCKS.get(block).get(word));
    }

    /** Those of all blocks. */
    public static List<String> all() {
        return BLOCKS.values().stream()
                .flatMap(words -> words.keySet().stream())
                .distinct()
                .toList();
    }

    /** The words of a block that are not left out. */
    static List<String> takenOver(String block) {
        return BLOCKS.get(block).entrySet().stream()
                .filter(word -> word.getValue().isEmpty())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** What might have been meant, or that the word belongs elsewhere. */
    static String hint(String block, String word) {
        String meant = ConfigText.didYouMean(word, BLOCKS.get(block).keySet());
        if (!meant.isEmpty()) {
            return meant;
        }
        List<String> homes = new ArrayList<>();
        BLOCKS.forEach(
                (name, words) -> {
                    if (words.containsKey(word)) {
                        homes.add(name.equals(TOP) ? "outside of all blocks" : "in " + name);
                    }
                });
        return homes.isEmpty() ? "" : "; it belongs " + String.join(" or ", homes);
    }
}
