package heartbeat4j.tools.demo;

/** The timing directives of the demo's ha.cf, in ha.cf syntax. */
record DemoTiming(String keepalive, String deadtime, String initdead) {
  String renderHaCf() {
    return """
    logfile /var/log/ha-log
    debugfile /var/log/ha-debug
    keepalive %s
    deadtime %s
    initdead %s
    auto_failback on
    bcast eth0
    node alice bob
    """
        .formatted(keepalive, deadtime, initdead);
  }
}
