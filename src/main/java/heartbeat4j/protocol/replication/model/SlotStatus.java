package heartbeat4j.protocol.replication.model;

import heartbeat4j.protocol.model.OutsideReader;
import java.util.List;

/**
 * What a data node knows about the replication slots. It decides nothing about the record.
 *
 * @param readers those of a primary, the one that is furthest behind first
 * @param omittedReaders how many further ones did not fit into the report
 * @param missing the primary's slots that a promotion of this replica would lose
 */
public record SlotStatus(List<OutsideReader> readers, int omittedReaders, List<String> missing) {
  public static final SlotStatus NONE = new SlotStatus(List.of(), 0, List.of());

  public SlotStatus {
    readers = List.copyOf(readers);
    missing = List.copyOf(missing);
  }
}
