package heartbeat4j.protocol.ownership;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.safety.resourcechange.ConfigChecksums;
import heartbeat4j.protocol.safety.voting.Bundle;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Keeps heartbeats small by run-length encoding the ownership report. Nodes with the same
 * configuration derive the same group list, sorted so that groups which move alike are adjacent. A
 * checksum of the list is sent along, so that no node decodes the runs with a different list.
 */
public final class ReportCompactor {
  /** Shorter reports are not encoded: they fit into one frame and stay readable. */
  private static final int ENTRIES_MIN = 9;

  /** A cached report in both forms; nearly every heartbeat repeats the previous one. */
  private record Cached(List<OwnershipReport.Entry> entries, Optional<OwnershipReport.Runs> runs) {}

  private final Map<NodeName, Cached> cache = new TreeMap<>();
  private final NodeName self;
  private List<GroupName> groupNames;
  private String checksum;

  public ReportCompactor(Policy policy) {
    self = policy.self();
    indexGroups(policy);
  }

  public void indexGroups(Policy changed) {
    Map<String, GroupName> sorted = new TreeMap<>();
    Bundle.of(changed, changed.groups())
        .forEach(it -> sorted.put(it.loadSpreadOwnerOrder() + " " + it.name(), it.name()));
    groupNames = List.copyOf(sorted.values());
    checksum = ConfigChecksums.checksum(groupNames.toString());
    cache.clear();
  }

  /** Encodes the report; use only if all peers have the same group list. */
  public Body.Status encode(Body.Status heartbeat) {
    List<OwnershipReport.Entry> entries =
        heartbeat.ownership().map(OwnershipReport::entries).orElse(List.of());
    if (entries.size() < ENTRIES_MIN || groupNames.size() > OwnershipReport.ENTRIES_MAX) {
      return heartbeat;
    }
    Cached cached =
        cache.compute(
            self,
            (_, previous) ->
                previous != null && previous.entries().equals(entries)
                    ? previous
                    : new Cached(entries, toRuns(entries)));
    return cached
        .runs()
        .map(runs -> heartbeat.withOwnership(heartbeat.ownership().orElseThrow().withEntries(runs)))
        .orElse(heartbeat);
  }

  /** Absent if an entry refers to a group that is not in the list. */
  private Optional<OwnershipReport.Runs> toRuns(List<OwnershipReport.Entry> entries) {
    Map<GroupName, OwnershipReport.Entry> remaining = new LinkedHashMap<>();
    entries.forEach(entry -> remaining.put(entry.group(), entry));
    List<OwnershipReport.Run> runs = new ArrayList<>();
    for (GroupName group : groupNames) {
      OwnershipReport.Entry entry =
          Objects.requireNonNullElse(remaining.remove(group), OwnershipReport.Entry.idle(group));
      boolean continuesRun = !runs.isEmpty() && runs.getLast().toEntry(group).equals(entry);
      int runLength = continuesRun ? runs.removeLast().groups() : 0;
      runs.add(
          new OwnershipReport.Run(runLength + 1, entry.stance(), entry.vote(), entry.handover()));
    }
    return remaining.isEmpty()
        ? Optional.of(new OwnershipReport.Runs(checksum, runs))
        : Optional.empty();
  }

  /**
   * Decodes the report. One that uses another list is left as it is: its sender will notice the
   * mismatch and send full reports.
   */
  public Message decode(Message message) {
    if (!(message.body() instanceof Body.Status heartbeat)) {
      return message;
    }
    Optional<OwnershipReport.Runs> runs =
        heartbeat
            .ownership()
            .flatMap(OwnershipReport::runs)
            .filter(it -> it.list().equals(checksum) && it.groupCount() == groupNames.size());
    if (runs.isEmpty()) {
      return message;
    }
    Cached cached =
        cache.compute(
            message.header().source(),
            (_, previous) ->
                previous != null && previous.runs().equals(runs)
                    ? previous
                    : new Cached(toEntries(runs.get()), runs));
    return new Message(
        message.header(),
        heartbeat.withOwnership(heartbeat.ownership().orElseThrow().withEntries(cached.entries())),
        message.extra());
  }

  private List<OwnershipReport.Entry> toEntries(OwnershipReport.Runs runs) {
    List<OwnershipReport.Entry> entries = new ArrayList<>();
    for (OwnershipReport.Run run : runs.all()) {
      groupNames
          .subList(entries.size(), entries.size() + run.groups())
          .forEach(group -> entries.add(run.toEntry(group)));
    }
    entries.removeIf(OwnershipReport.Entry::isEmpty);
    return List.copyOf(entries);
  }
}
