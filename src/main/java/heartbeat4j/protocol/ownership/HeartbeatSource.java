package heartbeat4j.protocol.ownership;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.HealthReport;
import java.time.Duration;

/** Provides the content and the timing of this node's heartbeats. */
public interface HeartbeatSource extends PhaseView, FenceSource {
  /** Builds the heartbeat that reports what this node holds now. */
  Body.Status buildHeartbeat(String state, Duration deadtime);

  /** Adds this protocol's fields to the node's health report. */
  HealthReport completeHealthReport(HealthReport base);

  /** How long changes are batched after a heartbeat, since every node answers each heartbeat. */
  Duration batchDelay();

  /** When a heartbeat is due ahead of schedule, to renew votes; usually never. */
  Moment extraHeartbeatAt(Moment lastSentAt);
}
