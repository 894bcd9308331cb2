package heartbeat4j.tools.migrate;

import heartbeat4j.tools.migrate.keepalived.KeepalivedConfig;
import heartbeat4j.tools.migrate.keepalived.VrrpInstance;
import heartbeat4j.tools.migrate.syntax.IpAddress;
import heartbeat4j.tools.migrate.syntax.Remarks;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Infers the size of the cluster from the unicast_peer lists. A list may contain the host's own
 * address, and only unicast_src_ip or the files of the other hosts reveal that.
 */
final class NodeCount {
  private NodeCount() {}

  /**
   * Returns the number of nodes, at least two.
   *
   * @param named the number of nodes that the operator has named
   */
  static int infer(List<KeepalivedConfig> hosts, int named, Remarks remarks) {
    int count = Math.max(2, named);
    for (VrrpInstance instance : hosts.getFirst().instances) {
      List<VrrpInstance> versions =
          hosts.stream().flatMap(it -> it.sameInstanceAs(instance).stream()).toList();
      count =
          Math.max(
              count,
              versions.size() == 1
                  ? fromOneFile(instance, named, remarks)
                  : fromSeveralFiles(versions, named, remarks));
    }
    return count;
  }

  private static int fromOneFile(VrrpInstance instance, int named, Remarks remarks) {
    Set<IpAddress> peers = new HashSet<>(instance.peers);
    instance.source.ifPresent(peers::remove);
    if (instance.source.isPresent() || peers.size() < 2 || peers.size() < named) {
      return peers.size() + 1;
    }
    boolean listsItself = peers.size() == named;
    remarks.reportDifferent(
        instance.place,
        "%s: unicast_peer has %d addresses, and this host's own is assumed %s among them;"
            + " if that is wrong, import the files of all hosts together",
        instance.name,
        peers.size(),
        listsItself ? "to be" : "not to be");
    return listsItself ? named : peers.size() + 1;
  }

  /** A host whose file is not given is in the lists of all the others. */
  private static int fromSeveralFiles(List<VrrpInstance> versions, int named, Remarks remarks) {
    VrrpInstance first = versions.getFirst();
    Set<IpAddress> all = new HashSet<>();
    Set<IpAddress> inEveryList = new HashSet<>(first.peers);
    for (VrrpInstance version : versions) {
      all.addAll(version.peers);
      inEveryList.retainAll(new HashSet<>(version.peers));
      version.source.ifPresent(all::add);
      version.source.ifPresent(inEveryList::remove);
    }
    int count = Math.min(all.size(), versions.size() + inEveryList.size());
    if (all.size() > Math.max(count, named)) {
      remarks.reportDifferent(
          first.place,
          "%s: the hosts use %d unicast addresses, which are assumed to belong to %d"
              + " nodes; name any further node with --peer",
          first.name,
          all.size(),
          Math.max(count, named));
    }
    return count;
  }
}
