package heartbeat4j.live.bench;

import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;

/**
 * Runs a {@link WebGroup} with Pacemaker and Corosync at their default timeouts, or another group.
 *
 * <p>The group starts on the node that is not the designated controller (DC). This is Pacemaker's
 * best case: the loss of the owner needs no election.
 */
final class PacemakerManager implements ClusterManager {
  private static final String GROUP = "site";

  /** Unicast on eth1. The settings in "system" and "resources" protect the machine. */
  private static final String COROSYNC_CONF =
      """
      totem {
          version: 2
          cluster_name: bench
          crypto_cipher: aes256
          crypto_hash: sha256
          %s
      }
      nodelist {
          node {
              name: alice
              nodeid: 1
              ring0_addr: 192.0.2.5
          }
          node {
              name: bob
              nodeid: 2
              ring0_addr: 192.0.2.6
          }
      }
      quorum {
          provider: corosync_votequorum
          two_node: 1
      }
      logging {
          to_syslog: no
          to_logfile: yes
          logfile: /var/log/corosync.log
      }
      system {
          move_to_root_cgroup: no
      }
      resources {
          watchdog_device: off
      }
      """;

  /** Stickiness corresponds to "auto_failback off". */
  private static final String CONFIGURATION =
      """
      <configuration>
        <crm_config>
          <cluster_property_set id="options">
            <nvpair id="fencing" name="stonith-enabled" value="false"/>
          </cluster_property_set>
        </crm_config>
        <rsc_defaults>
          <meta_attributes id="defaults">
            <nvpair id="stickiness" name="resource-stickiness" value="100"/>
          </meta_attributes>
        </rsc_defaults>
        <resources>
          <group id="%s">
            %s
          </group>
        </resources>
      </configuration>
      """;

  /** The resource of a virtual IP, which is the format's argument. */
  static final String ADDRESS_RESOURCE =
      """
      <primitive id="address" class="ocf" provider="heartbeat" type="IPaddr2">
        <instance_attributes id="address-parameters">
          <nvpair id="ip" name="ip" value="%s"/>
          <nvpair id="netmask" name="cidr_netmask" value="24"/>
          <nvpair id="nic" name="nic" value="eth0"/>
        </instance_attributes>
        <operations><op id="address-op" name="monitor" interval="10s"/></operations>
      </primitive>
      """;

  private static final String WEB_RESOURCES =
      """
      <primitive id="files" class="ocf" provider="heartbeat" type="Filesystem">
        <instance_attributes id="files-parameters">
          <nvpair id="device" name="device" value="%s"/>
          <nvpair id="directory" name="directory" value="%s"/>
          <nvpair id="fstype" name="fstype" value="ext4"/>
        </instance_attributes>
        <operations><op id="files-op" name="monitor" interval="10s"/></operations>
      </primitive>
      <primitive id="service" class="lsb" type="%s">
        <operations><op id="service-op" name="monitor" interval="10s"/></operations>
      </primitive>
      """;

  /** Lab hosts share /dev/shm and most of /var/lib with the machine, so each mounts its own. */
  private static final String BOOT =
      """
      set -e
      mount -t tmpfs tmpfs /dev/shm
      for name in corosync pacemaker; do
          mkdir -p /var/lib/heartbeat/$name
          mount --bind /var/lib/heartbeat/$name /var/lib/$name
      done
      install -d -o hacluster -g haclient -m 770 /var/log/pacemaker \\
          /var/lib/pacemaker/{blackbox,cib,cores,pengine}
      corosync
      exec pacemakerd
      """;

  private static final int KEY_BYTES = 256;

  @Override
  public LabHost startCluster(WebGroup group) {
    String resources =
        ADDRESS_RESOURCE.formatted(WebGroup.ADDRESS)
            + WEB_RESOURCES.formatted(group.device(), WebGroup.MOUNT, WebGroup.SERVICE);
    return startCluster(group.lab(), "", resources, WebGroup.ADDRESS);
  }

  /** Starts alice and bob with those settings of totem, and returns the owner of the resources. */
  LabHost startCluster(Lab lab, String totem, String resources, String address) {
    for (LabHost host : lab.hosts()) {
      host.write("etc/corosync/corosync.conf", "rw-r--r--", COROSYNC_CONF.formatted(totem));
      host.write("etc/corosync/authkey", "r--------", "k".repeat(KEY_BYTES));
      startNode(host);
    }
    lab.await("Pacemaker has elected a DC", () -> isIdle(lab));
    LabHost controller = lab.host(controllerName(lab));
    LabHost owner = lab.host(controller.name().equals("alice") ? "bob" : "alice");
    String configuration = CONFIGURATION.formatted(GROUP, resources);
    controller
        .run("cibadmin", "--modify", "--scope=configuration", "--xml-text", configuration)
        .mustSucceed();
    controller.run("crm_resource", "--wait").mustSucceed();
    if (!owner.holds(address)) {
      move(controller, owner);
      finishMove(owner);
    }
    return owner;
  }

  @Override
  public void startNode(LabHost host) {
    host.runInBackground("console", "bash", "-c", BOOT);
  }

  @Override
  public boolean isIdle(Lab lab) {
    String controller = controllerName(lab);
    return lab.hosts().stream()
        .allMatch(host ->
            controllerState(host).equals(host.name().equals(controller) ? "S_IDLE" : "S_NOT_DC"));
  }

  private static String controllerName(Lab lab) {
    return query(lab.hosts().getFirst(), "--dc_lookup");
  }

  private static String controllerState(LabHost host) {
    return query(host, "--status=" + host.name());
  }

  private static String query(LabHost host, String option) {
    return host.run("crmadmin", "--quiet", "--timeout=1s", option).line();
  }

  @Override
  public void move(LabHost from, LabHost to) {
    from.run("crm_resource", "--move", "--resource", GROUP, "--node", to.name()).mustSucceed();
  }

  @Override
  public void finishMove(LabHost owner) {
    owner.run("crm_resource", "--wait").mustSucceed();
    owner.run("crm_resource", "--clear", "--resource", GROUP).mustSucceed();
  }

  @Override
  public String logFile() {
    return "corosync.log";
  }

  /** Logged when the consensus timeout has expired, after the token timeout. */
  @Override
  public String peerLostMessage(LabHost peer) {
    return "was formed. Members left: ";
  }

  @Override
  public String processPattern() {
    return ".*/(corosync|pacemakerd|pacemaker-[a-z]+)";
  }

  @Override
  public String toString() {
    return "Pacemaker and Corosync";
  }
}
