package heartbeat4j.protocol.replication.model;

import heartbeat4j.protocol.model.NodeName;
import java.util.List;

/**
 * The additional log that a data node keeps for others that are away.
 *
 * @param bytes the bound that is in force; 0 until the driver has been told to keep more
 */
public record KeptLog(List<NodeName> nodes, long bytes) {
  public static final KeptLog NONE = new KeptLog(List.of(), 0);

  public KeptLog {
    nodes = List.copyOf(nodes);
  }
}
