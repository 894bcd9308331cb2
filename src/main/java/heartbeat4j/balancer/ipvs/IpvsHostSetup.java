package heartbeat4j.balancer.ipvs;

import heartbeat4j.balancer.dataplane.ForwardingSysctls;
import heartbeat4j.balancer.model.ForwardingMethod;
import heartbeat4j.balancer.model.ServiceAddress;
import heartbeat4j.balancer.model.ServiceKind;
import heartbeat4j.balancer.model.VirtualService;
import heartbeat4j.protocol.model.BalancerFinding;
import heartbeat4j.protocol.model.BalancerFinding.Note;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Maintains what IPVS services need besides themselves: sysctls, sync daemons, FTP support. */
public final class IpvsHostSetup {
  private static final Map<String, String> EXPIRY =
      Map.of(
          // Connections and UDP flows leave a server that was removed.
          "net/ipv4/vs/expire_nodest_conn", "1",
          // Persistent clients leave a server with weight 0.
          "net/ipv4/vs/expire_quiescent_template", "1",
          // A new connection that reuses a client port is scheduled again.
          "net/ipv4/vs/conn_reuse_mode", "1");

  /**
   * By default the kernel sends a connection at its third packet and then at every 50th, which
   * misses short requests and lets slow connections expire on the standby. With these settings it
   * sends every connection when it is established, and every 10 s while it has traffic.
   */
  private static final Map<String, String> SYNC =
      Map.of("net/ipv4/vs/sync_threshold", "0\t0", "net/ipv4/vs/sync_refresh_period", "10");

  private final IpvsKernel kernel;
  private final ForwardingSysctls ipvsSysctls;
  private final ForwardingSysctls forwarding;
  private final OwnedNames channels;

  private Map<String, String> wantedForwarding = Map.of();
  private boolean used;
  private boolean ftpHelperNeeded;
  private List<String> warnings = List.of();
  private List<BalancerFinding> notes = List.of();

  /** The index of the synchronisation interface at the last successful update; 0 if unknown. */
  private int syncIndex;

  /**
   * Creates the setup without changing the host.
   *
   * @param state the prefix of the files that outlive the daemon
   * @param sysctls normally /proc/sys
   */
  IpvsHostSetup(IpvsKernel kernel, Path state, Path sysctls, Consumer<String> log) {
    this.kernel = kernel;
    this.ipvsSysctls = new ForwardingSysctls(Path.of(state + ".sysctls"), sysctls, log);
    this.forwarding = new ForwardingSysctls(Path.of(state + ".forwarding"), sysctls, log);
    this.channels = new OwnedNames(Path.of(state + ".sync"));
  }

  void configure(Collection<VirtualService> services) {
    used = !services.isEmpty();
    ftpHelperNeeded = services.stream().anyMatch(IpvsHostSetup::needsFtpHelper);
    wantedForwarding = new TreeMap<>();
    for (VirtualService service : services) {
      // Only the replies of masq servers pass the forwarding path.
      if (service.usesForwardingMethod(ForwardingMethod.MASQ)) {
        wantedForwarding.put(ForwardingSysctls.forwardingSysctl(service.virtual()), "1");
      }
    }
  }

  /** ip_vs_ftp handles IPv4 on port 21. */
  public static boolean needsFtpHelper(VirtualService service) {
    return service.usesForwardingMethod(ForwardingMethod.MASQ)
        && service.virtual() instanceof ServiceAddress.Address(var protocol, var endpoint)
        && protocol == ServiceAddress.Protocol.TCP
        && !endpoint.isIpv6()
        && endpoint.port() == ServiceKind.FTP.port();
  }

  /**
   * Enables IP forwarding where masq servers need it. If it is enabled already, nothing is written.
   */
  void ensureForwarding() throws IOException {
    List<String> failures = forwarding.enforce(wantedForwarding);
    if (!failures.isEmpty()) {
      throw new IOException(failures.getFirst());
    }
  }

  /**
   * Sets up the IPVS sysctls, the synchronisation daemons and the FTP helper. Failures are only
   * warnings, because the services forward without them.
   */
  void ensureSysctlsSyncAndFtp(IpvsSync sync, Map<String, IpvsSync.Channel> running) {
    List<String> problems = new ArrayList<>(sync.warnings());
    if (used) {
      problems.addAll(ipvsSysctls.enforce(EXPIRY));
    } else {
      ipvsSysctls.restore();
    }
    try {
      notes = List.of();
      updateSyncDaemons(sync, running, problems);
    } catch (IOException e) {
      problems.add("IPVS connection synchronisation failed: " + e.getMessage());
    }
    try {
      if (ftpHelperNeeded) {
        kernel.loadFtpHelper();
      }
    } catch (IOException e) {
      problems.add("FTP data connections through masq fail: " + e.getMessage());
    }
    warnings = List.copyOf(problems);
  }

  private void updateSyncDaemons(
      IpvsSync sync, Map<String, IpvsSync.Channel> running, List<String> problems)
      throws IOException {
    Optional<IpvsSync.Channel> foreign = IpvsSync.channelOfOtherProgram(running, channels.all());
    int index =
        sync.channel().isPresent() ? kernel.interfaceIndex(sync.channel().get().device()) : 0;
    boolean rebind = syncIndex != 0 && index != syncIndex;
    List<String> commands = sync.daemonStartStopCommands(running, channels.all(), rebind);
    Optional<String> ownChannel = sync.channel().map(IpvsSync.Channel::toString);
    if (ownChannel.isPresent() && foreign.isEmpty()) {
      problems.addAll(ipvsSysctls.enforce(SYNC));
      channels.add(List.of(ownChannel.get()));
    }
    if (!commands.isEmpty()) {
      kernel.runIpvsadm(commands, _ -> {});
    }
    if (index != 0) {
      syncIndex = index;
    }
    channels.retain(ownChannel.map(Set::of).orElse(Set.of()));
    if (foreign.isPresent() && used) {
      notes =
          List.of(
              Note.SYNC_FOREIGN.of(
                  "another program synchronises IPVS connections on " + foreign.get()));
    } else if (ownChannel.isPresent()) {
      notes = List.of(Note.SYNC_ON.of("IPVS connections are synchronised on " + ownChannel.get()));
    } else if (used) {
      notes = List.of(Note.SYNC_OFF.of("IPVS connections are not synchronised"));
    }
  }

  /** Call this only at shutdown: the nftables data plane may rely on the same sysctls. */
  void restoreForwarding() {
    forwarding.restore();
  }

  List<String> warnings() {
    return warnings;
  }

  List<BalancerFinding> notes() {
    return notes;
  }
}
