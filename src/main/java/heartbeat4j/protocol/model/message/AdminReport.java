package heartbeat4j.protocol.model.message;

import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.SettingHistory;
import heartbeat4j.protocol.model.status.Status;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a heartbeat reports about administrative settings. Heartbeat 3 and earlier releases send
 * none. Groups and maintenance targets are named by short checksums.
 *
 * @param digest of all settings that the sender knows
 * @param detailsDigest of their resources and the history; absent from release 4.1.0, and while
 *     there are no settings
 * @param settings all of them while a live peer reports another digest, otherwise none
 * @param history sent with the settings
 * @param unprobedOwned maintenance targets of which the sender has not probed the groups it runs
 * @param unprobedOthers those of which only the other groups are left to probe
 * @param probedPeers the peers that have reported the sender's settings and all their probes, and
 *     run only groups that they own; sent while another peer has yet to probe
 * @param transitions groups whose state on the sender is not the wanted one
 */
public record AdminReport(
    String digest,
    Optional<String> detailsDigest,
    List<AdminSetting> settings,
    SettingHistory history,
    List<String> unprobedOwned,
    List<String> unprobedOthers,
    List<NodeName> probedPeers,
    SortedMap<String, Status.GroupState> transitions) {
  /** A report with more settings or targets is rejected. */
  public static final int ENTRIES_MAX = 128;

  /** Further groups are left out, stopped ones first. */
  public static final int TRANSITIONS_MAX = 8;

  public AdminReport {
    settings = List.copyOf(settings);
    unprobedOwned = List.copyOf(unprobedOwned);
    unprobedOthers = List.copyOf(unprobedOthers);
    probedPeers = List.copyOf(probedPeers);
    transitions = Collections.unmodifiableSortedMap(new TreeMap<>(transitions));
  }

  /** An operator may have started resources there that its daemon does not know of. */
  public boolean hasUnprobedTargets() {
    return !unprobedOwned.isEmpty() || !unprobedOthers.isEmpty();
  }
}
