package heartbeat4j.live.bench;

import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import java.util.Set;

/** Runs a {@link WebGroup} with heartbeat4j, configured to match {@link PacemakerManager}. */
final class Heartbeat4jManager implements ClusterManager {
  /** The deadtime is the sum of Corosync's default token and consensus timeouts. */
  private static final String HA_CF =
      """
      logfile /var/log/ha-log
      node alice bob
      bcast eth1
      keepalive 500ms
      deadtime 6600ms
      auto_failback off
      flap_damping off
      monitor %s interval=10s
      """;

  private static final Set<String> STABLE = Set.of("none", "local", "foreign", "all");

  @Override
  public LabHost startCluster(WebGroup group) {
    String address = WebGroup.ADDRESS + "/24/eth0";
    String resources =
        "alice %s Filesystem::%s::%s::ext4 %s\n"
            .formatted(address, group.device(), WebGroup.MOUNT, WebGroup.SERVICE);
    for (LabHost host : group.lab().hosts()) {
      host.write("ha.d/ha.cf", "rw-r--r--", HA_CF.formatted(address));
      host.write("ha.d/haresources", "rw-r--r--", resources);
      host.write("ha.d/authkeys", "rw-------", "auth 1\n1 sha1 only-a-benchmark\n");
      startNode(host);
    }
    return group.lab().host("alice");
  }

  @Override
  public void startNode(LabHost host) {
    host.startDaemon();
  }

  @Override
  public boolean isIdle(Lab lab) {
    LabHost alice = lab.host("alice");
    LabHost bob = lab.host("bob");
    return isStable(alice, bob) && isStable(bob, alice);
  }

  private static boolean isStable(LabHost host, LabHost peer) {
    return host.statusOf(peer).equals("active") && STABLE.contains(host.rscStatus());
  }

  @Override
  public void move(LabHost from, LabHost to) {
    from.command("hb_standby").mustSucceed();
  }

  @Override
  public void finishMove(LabHost owner) {
    // hb_standby leaves no constraint.
  }

  @Override
  public String logFile() {
    return "ha-log";
  }

  @Override
  public String peerLostMessage(LabHost peer) {
    return "node " + peer.name() + ": is dead";
  }

  @Override
  public String processPattern() {
    return ".*/java";
  }

  @Override
  public String toString() {
    return "heartbeat4j";
  }
}
