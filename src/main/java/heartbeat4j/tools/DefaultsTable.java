package heartbeat4j.tools;

/** The output of {@code heartbeat -D}: the default values of ha.cf directives. */
final class DefaultsTable {
  private DefaultsTable() {}

  static final String TEXT =
      """
      Directive                Default   Description
      --------------------------------------------------------------------------------
      cluster                  linux-ha  name of the cluster
      hopfudge                 1         hops beyond the number of nodes
      keepalive                1000ms    interval between heartbeats
      deadtime                 30000ms   silence after which a node is declared dead
      auto_failback            legacy    failback policy when a preferred node returns
      realtime                 true      run with realtime priority
      msgfmt                   classic   wire format of messages
      udpport                  694       UDP port for heartbeats
      log_badpack              true      log rejected packets
      syslogmsgfmt             true      write log files in syslog format
      coredumps                true      allow core dumps
      autojoin                 none      which unlisted nodes may join
      uuidfrom                 file      source of the node's UUID
      compression              zlib      compression algorithm for large messages
      compression_threshold    2         size in kB above which to compress
      traditional_compression  no        compress the whole message
      max_rexmit_delay         250       ms between retransmission requests
      """;
}
