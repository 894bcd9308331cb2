package heartbeat4j.tools.migrate.syntax;

import heartbeat4j.config.model.ConfigText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The keywords that keepalived accepts in each block, and the reasons why some are not imported.
 */
public final class KnownKeywords {
  /** The pseudo-block for top-level statements. */
  public static final String TOP = "file";

  /** Begins the reason of a keyword whose omission changes no behaviour. */
  static final String HARMLESS = "=";

  /** What follows a keyword. */
  enum Shape {
    /** Values on the same line. */
    SETTING,
    /** A block with keywords of its own. */
    BLOCK,
    /** A block with one entry on each line. */
    LIST
  }

  private record Keyword(Shape shape, String reason) {}

  /**
   * Rows of {@code BLOCK ...: KEYWORD ... | REASON}; a keyword without a reason is imported. {@code
   * {}} marks a keyword that has a block, and {@code []} one that has a list. The keywords are
   * those of keepalived 2.2.7.
   */
  private static final String TABLE =
      """
      file: global_defs{} vrrp_script{} vrrp_instance{} vrrp_sync_group{} track_file{}
      file: vrrp_track_process{} vrrp_track_file{} virtual_server{} virtual_server_group[]
      file: static_ipaddress[] static_routes[] static_rules[] track_group{} | does not fail \
      over; move it to the host's network configuration
      file: garp_group{} | heartbeat sends only 7 gratuitous ARP announcements in 8 \
      seconds, which needs no rate limit
      file: bfd_instance{} | BFD is not supported; use a shorter keepalive and deadtime for \
      fast failure detection
      file: linkbeat_interfaces[] linkbeat_use_polling |= not needed; the kernel reports \
      carrier loss
      file: interface_up_down_delays[] | not supported; use a track_script with fall= and \
      rise=
      file: net_namespace net_namespace_ipvs namespace_with_ipsets | start heartbeat in that \
      namespace with "ip netns exec"
      file: instance use_pid_dir child_wait_time |= applies only to keepalived's processes
      file: SSL{} | the imported health checks do not verify certificates

      track_group: group[]
      garp_group: garp_interval gna_interval interface interfaces[]
      bfd_instance: source_ip neighbor_ip neighbour_ip min_rx min_tx idle_tx multiplier
      bfd_instance: passive ttl hoplimit max_hops weight vrrp checker
      SSL: password ca certificate key
      authentication: auth_type auth_pass

      global_defs: notification_email[] notification_email_from script_user smtp_alert
      global_defs: smtp_alert_vrrp smtp_alert_checker vrrp_version default_interface
      global_defs: vrrp_down_timer_adverts
      global_defs: vrrp_mcast_group4 vrrp_mcast_group6 |= heartbeats use a different \
      multicast group
      global_defs: router_id |= nodes are identified by their host names
      global_defs: smtp_server smtp_helo_name smtp_connect_timeout | mail is sent with the \
      local sendmail or mail command; configure the mail server there
      global_defs: no_email_faults no_checker_emails | not supported; mail is sent when a \
      group is acquired or released
      global_defs: vrrp_garp_master_delay vrrp_garp_master_repeat vrrp_garp_master_refresh \
      vrrp_garp_master_refresh_repeat vrrp_garp_lower_prio_delay vrrp_garp_lower_prio_repeat \
      vrrp_garp_interval vrrp_gna_interval vrrp_min_garp vrrp_garp_extra_if \
      vrrp_vmac_garp_intvl | heartbeat \
      announces a virtual IP 7 times in 8 seconds, and then every announce_refresh
      global_defs: startup_script shutdown_script startup_script_timeout \
      shutdown_script_timeout | run the script from the service manager instead
      global_defs: notify_fifo notify_fifo_script vrrp_notify_fifo vrrp_notify_fifo_script \
      lvs_notify_fifo lvs_notify_fifo_script fifo_write_vrrp_states_on_reload \
      vrrp_notify_priority_changes | notify FIFOs are not supported; use notify commands
      global_defs: enable_script_security |= commands that other users can \
      modify are always refused
      global_defs: vrrp_check_unicast_src vrrp_skip_check_adv_addr \
      vrrp_lower_prio_no_advert vrrp_higher_prio_send_advert log_unknown_vrids |= applies \
      only to VRRP, which heartbeat does not use; every packet is authenticated
      global_defs: vrrp_strict | the owner accepts packets for its virtual IPs; use a \
      firewall rule if it must drop them
      global_defs: vrrp_iptables vrrp_ipsets nftables nftables_priority nftables_counters \
      nftables_ifindex nftables_ipvs nftables_ipvs_priority nftables_ipvs_start_fwmark \
      disable_local_igmp vmac_prefix vmac_addr_prefix | applies to virtual MAC addresses, \
      which heartbeat does not use
      global_defs: lvs_sync_daemon lvs_flush_onstop lvs_timeouts lvs_flush \
      lvs_flush_on_stop checker_log_all_failures | set it with ipvsadm
      global_defs: rs_init_notifies | see alpha in ldirectord.cf
      global_defs: enable_snmp_vrrp enable_snmp_keepalived enable_snmp_checker \
      enable_snmp_rfc enable_snmp_rfcv2 enable_snmp_rfcv3 enable_traps snmp_socket \
      enable_dbus dbus_service_name | use "ha status --json"
      global_defs: max_auto_priority min_auto_priority_delay vrrp_priority checker_priority \
      bfd_priority vrrp_no_swap checker_no_swap bfd_no_swap vrrp_rt_priority \
      checker_rt_priority bfd_rt_priority vrrp_rlimit_rttime checker_rlimit_rttime \
      bfd_rlimit_rttime vrrp_rlimit_rtime checker_rlimit_rtime bfd_rlimit_rtime \
      vrrp_cpu_affinity checker_cpu_affinity bfd_cpu_affinity |= heartbeat runs with \
      realtime priority by default; see realtime and rtprio
      global_defs: vrrp_startup_delay | use a longer initdead
      global_defs: tmp_config_directory config_save_dir process_names process_name \
      vrrp_process_name checker_process_name bfd_process_name vrrp_netlink_cmd_rcv_bufs \
      vrrp_netlink_cmd_rcv_bufs_force vrrp_netlink_monitor_rcv_bufs \
      vrrp_netlink_monitor_rcv_bufs_force lvs_netlink_cmd_rcv_bufs \
      lvs_netlink_cmd_rcv_bufs_force lvs_netlink_monitor_rcv_bufs \
      lvs_netlink_monitor_rcv_bufs_force process_monitor_rcv_bufs \
      process_monitor_rcv_bufs_force vrrp_rx_bufs_policy vrrp_rx_bufs_multiplier umask \
      random_seed reload_check_config include_check reload_time_file reload_repeat \
      reload_file data_use_instance dynamic_interfaces lvs_process_name |= applies only to \
      keepalived's processes

      vrrp_script: script interval timeout weight rise fall user
      vrrp_script: init_fail |= a node acquires no group until every check has a result

      vrrp_track_process: process weight quorum
      vrrp_track_process: param_match full_command | processes are matched by name only
      vrrp_track_process: quorum_max | a maximum process count is not supported
      vrrp_track_process: fork_delay terminate_delay delay | use fall= and rise= instead

      track_file vrrp_track_file: file weight
      track_file vrrp_track_file: init_file | write that value to the file at boot

      vrrp_sync_group vrrp_instance: track_interface[] track_script[] track_process[]
      vrrp_sync_group vrrp_instance: track_file[] notify notify_master notify_backup
      vrrp_sync_group vrrp_instance: notify_fault notify_stop smtp_alert
      vrrp_sync_group vrrp_instance: track_bfd[] | BFD is not supported
      vrrp_sync_group vrrp_instance: notify_priority_changes | this event is not supported
      vrrp_sync_group: group[] global_tracking sync_group_tracking_weight

      vrrp_instance: state interface priority advert_int version virtual_router_id
      vrrp_instance: mcast_src_ip unicast_src_ip unicast_peer[] mcast_dst_ip
      vrrp_instance: virtual_ipaddress[] virtual_ipaddress_excluded[] nopreempt preempt
      vrrp_instance: preempt_delay dont_track_primary down_timer_adverts
      vrrp_instance: virtual_routes[] virtual_rules[]
      vrrp_instance: authentication{} |= replaced by a new key in authkeys; VRRP sent its \
      8-character password in plain text
      vrrp_instance: notify_deleted | this event is not supported
      vrrp_instance: use_vmac use_vmac_addr vmac_xmit_base use_ipvlan | the virtual IP uses \
      the interface's own MAC address and is announced by gratuitous ARP
      vrrp_instance: garp_master_delay garp_master_repeat garp_master_refresh \
      garp_master_refresh_repeat garp_lower_prio_delay garp_lower_prio_repeat garp_extra_if \
      vmac_garp_intvl | heartbeat announces a virtual IP 7 times in 8 seconds, and then \
      every announce_refresh
      vrrp_instance: native_ipv6 accept skip_check_adv_addr check_unicast_src unicast_ttl \
      unicast_fault_no_peer old_unicast_checksum lower_prio_no_advert \
      higher_prio_send_advert |= applies only to VRRP, which heartbeat does not use
      vrrp_instance: no_accept strict_mode | the owner accepts packets for its virtual IPs; \
      use a firewall rule if it must drop them
      vrrp_instance: vrf | not supported; verify the heartbeat links with "ha status"
      vrrp_instance: track_src_ip | not supported; use a track_script that tests the address
      vrrp_instance: notify_master_rx_lower_pri | notify_master runs again after a split \
      brain; call this command from it when HA_OLD_ROLE is MASTER
      vrrp_instance: promote_secondaries | set the sysctl of that name if addresses share a \
      subnet
      vrrp_instance: lvs_sync_daemon_interface | set it with ipvsadm
      vrrp_instance: debug kernel_rx_buf_size linkbeat_use_polling |= applies only to \
      keepalived's processes

      virtual_server: lvs_sched lb_algo lvs_method lb_kind persistence_timeout protocol
      virtual_server: persistence_granularity virtualhost sorry_server delay_loop
      virtual_server: connect_timeout retry inhibit_on_failure real_server{} ops
      virtual_server: sorry_server_lvs_method weight
      virtual_server: ip_family | =derived from the addresses
      virtual_server: hashed | =keepalived ignores it too
      virtual_server: sh-port sh-fallback mh-port mh-fallback flag-1 flag-2 flag-3
      virtual_server: quorum hysteresis quorum_up quorum_down alpha omega
      virtual_server: smtp_alert | set emailalert= in ldirectord.cf
      virtual_server: ha_suspend | every node checks the real servers and runs the notify \
      and quorum commands, also without the virtual IP
      virtual_server: warmup | =all real servers are checked at the start
      virtual_server: delay_before_retry sorry_server_inhibit snmp_name \
      persistence_engine | the load balancer has no such setting

      real_server: weight lvs_method uthreshold lthreshold inhibit_on_failure virtualhost
      real_server: connect_timeout delay_loop retry HTTP_GET{} SSL_GET{} TCP_CHECK{}
      real_server: SMTP_CHECK{} DNS_CHECK{} MISC_CHECK{} PING_CHECK{} UDP_CHECK{}
      real_server: BFD_CHECK{} FILE_CHECK{} | the load balancer has no such check
      real_server: notify_up notify_down
      real_server: smtp_alert | set emailalert= in ldirectord.cf
      real_server: alpha
      real_server: warmup | =all real servers are checked at the start
      real_server: delay_before_retry snmp_name | the load balancer has no such setting

      CONNECTING: connect_port connect_timeout
      CONNECTING: connect_ip | health checks use the real server's own address
      CONNECTING: bindto bind_if bind_port fwmark | the load balancer has no such setting
      CONNECTING MISC_CHECK: retry delay_loop alpha
      CONNECTING MISC_CHECK: delay_before_retry | the load balancer has no such setting
      CONNECTING MISC_CHECK: warmup log_all_failures | =the load balancer has no such setting
      HTTP_GET SSL_GET: nb_get_retry url{} virtualhost enable_sni
      HTTP_GET SSL_GET: http_protocol | health checks always use HTTP/1.1
      HTTP_GET SSL_GET: fast_recovery | =the load balancer has no such setting
      SMTP_CHECK: host{}
      SMTP_CHECK: helo_name | the load balancer has no such setting
      DNS_CHECK: type name
      MISC_CHECK: misc_path misc_timeout misc_dynamic user
      UDP_CHECK: payload require_reply min_reply_length max_reply_length | a real server is \
      healthy if it answers a ping
      BFD_CHECK: name alpha
      FILE_CHECK: track_file weight
      url: path status_code virtualhost
      url: digest
      url: regex regex_no_match regex_options regex_stack regex_min_offset regex_max_offset \
      | set receive= to the regular expression
      """;

  /** The blocks that CONNECTING stands for in the table. */
  private static final String CONNECTING =
      "HTTP_GET SSL_GET TCP_CHECK SMTP_CHECK DNS_CHECK PING_CHECK UDP_CHECK host";

  private static final Map<String, Map<String, Keyword>> BLOCKS = parseTable();

  private KnownKeywords() {}

  private static Map<String, Map<String, Keyword>> parseTable() {
    Map<String, Map<String, Keyword>> blocks = new LinkedHashMap<>();
    for (String row : TABLE.lines().filter(line -> !line.isBlank()).toList()) {
      String[] parts = row.split("[:|]", 3);
      String reason = parts.length > 2 ? parts[2].strip() : "";
      for (String name : parts[0].replace("CONNECTING", CONNECTING).split(" ")) {
        for (String word : parts[1].strip().split("\\s+")) {
          Shape shape =
              word.endsWith("{}") ? Shape.BLOCK : word.endsWith("[]") ? Shape.LIST : Shape.SETTING;
          blocks
              .computeIfAbsent(name, _ -> new LinkedHashMap<>())
              .put(ConfigText.beforeAnyOf("{[", word), new Keyword(shape, reason));
        }
      }
    }
    return blocks;
  }

  /** Empty if keepalived does not accept the keyword in this block. */
  static Optional<Shape> shapeOf(String block, String keyword) {
    return Optional.ofNullable(BLOCKS.get(block).get(keyword)).map(Keyword::shape);
  }

  /** Returns why a known keyword is not imported; an empty string if it is imported. */
  static String reasonNotImported(String block, String keyword) {
    return BLOCKS.get(block).get(keyword).reason();
  }

  /** Returns the keywords of all blocks. */
  public static List<String> all() {
    return BLOCKS.values().stream()
        .flatMap(keywords -> keywords.keySet().stream())
        .distinct()
        .toList();
  }

  /** Returns the keywords of a block that are imported. */
  static List<String> importedKeywords(String block) {
    return BLOCKS.get(block).entrySet().stream()
        .filter(keyword -> keyword.getValue().reason().isEmpty())
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Suggests a similar keyword, or the blocks in which this one is valid. */
  static String suggestCorrection(String block, String keyword) {
    String suggestion = ConfigText.didYouMean(keyword, BLOCKS.get(block).keySet());
    if (!suggestion.isEmpty()) {
      return suggestion;
    }
    List<String> validBlocks = new ArrayList<>();
    BLOCKS.forEach((name, keywords) -> {
      if (keywords.containsKey(keyword)) {
        validBlocks.add(name.equals(TOP) ? "at the top level" : "in " + name);
      }
    });
    return validBlocks.isEmpty() || validBlocks.size() > 3
        ? ""
        : "; it belongs " + String.join(" or ", validBlocks);
  }
}
