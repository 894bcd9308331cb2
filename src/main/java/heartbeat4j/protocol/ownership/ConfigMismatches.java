package heartbeat4j.protocol.ownership;

import static heartbeat4j.protocol.model.Notice.Level.INFO;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.message.ConfigDigest;
import heartbeat4j.protocol.model.message.ConfigDigest.Held;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.safety.resourcechange.ConfigChecksums;
import heartbeat4j.protocol.safety.resourcechange.ConfigConsistency;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Tells operators how the files of the peers differ from those of this node. */
public final class ConfigMismatches {
  private static final String MISMATCH =
      "%s differs from that of %s: %s; this is expected only while a change is being rolled"
          + " out";

  /** How many groups a warning names; the rest are counted. */
  private static final int NAMED_MAX = 3;

  private final ConfigConsistency consistency;
  private List<String> logged = List.of();

  public ConfigMismatches(ConfigConsistency consistency) {
    this.consistency = consistency;
  }

  /** Logs each mismatch once, and logs when none is left. */
  public void logChanges(Outbox outbox) {
    List<String> current = describe();
    current.stream().filter(it -> !logged.contains(it)).forEach(it -> outbox.log(WARN, it));
    if (current.isEmpty() && !logged.isEmpty()) {
      outbox.log(INFO, "The configuration now matches on all live nodes.");
    }
    logged = current;
  }

  /** The mismatches with the files of live peers, one sentence each. */
  public List<String> describe() {
    List<String> all = new ArrayList<>();
    for (Peer peer : consistency.livePeers()) {
      List<String> kinds = differingChecksums(peer);
      // The peer lists its lines only with its next heartbeat.
      Optional<Held> held = consistency.filesOf(peer).held();
      if (kinds.remove(ConfigDigest.GROUPS) && held.isPresent()) {
        all.add(MISMATCH.formatted("haresources", peer.name(), describeLines(held.get())));
      }
      if (!kinds.isEmpty()) {
        all.add(MISMATCH.formatted("ha.cf", peer.name(), String.join(", ", kinds)));
      }
    }
    return all;
  }

  /** The files that differ from those of the peer: haresources, ha.cf or both. */
  public List<String> differingFiles(Peer peer) {
    List<String> kinds = differingChecksums(peer);
    List<String> files = new ArrayList<>();
    if (kinds.remove(ConfigDigest.GROUPS)) {
      files.add("haresources");
    }
    if (!kinds.isEmpty()) {
      files.add("ha.cf (%s)".formatted(String.join(", ", kinds)));
    }
    return files;
  }

  /** The names of the checksums that both nodes send, with different values. */
  private List<String> differingChecksums(Peer peer) {
    List<String> kinds = new ArrayList<>();
    if (consistency.hasIdenticalFiles(peer)) {
      return kinds;
    }
    ConfigDigest own = consistency.ownFiles();
    ConfigDigest theirs = consistency.filesOf(peer);
    kinds.addAll(theirs.sums().keySet());
    kinds.retainAll(own.sums().keySet());
    kinds.removeIf(kind -> own.sums().get(kind).equals(theirs.sums().get(kind)));
    if (ConfigChecksums.differInClusterSize(own, theirs)) {
      // The lines cannot be compared until the node lists match.
      kinds.removeAll(List.of(ConfigDigest.GROUPS, ConfigDigest.MOVES));
    }
    if (kinds.contains(ConfigDigest.GROUPS)) {
      // The default mode is derived from haresources.
      kinds.remove(ConfigDigest.MOVES);
    }
    return kinds;
  }

  /** Names the lines that only this node has; the peer logs its own. */
  private String describeLines(Held held) {
    List<String> names =
        consistency.lineChecksums().entrySet().stream()
            .filter(line -> !Held.mayContain(held.lines(), line.getValue()))
            .map(line -> line.getKey().text())
            .toList();
    String first = String.join(", ", names.subList(0, Math.min(NAMED_MAX, names.size())));
    String more =
        names.size() > NAMED_MAX ? " and %d more".formatted(names.size() - NAMED_MAX) : "";
    return names.isEmpty()
        ? "the peer has a line that is missing here"
        : "the line of " + first + more;
  }
}
