package heartbeat4j.sim.database;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.sim.world.SimulatedScheduler;

/** The clock, hosts and network on which the simulated database servers run. */
public interface Surroundings {
  SimulatedScheduler scheduler();

  /** False while the host is suspended or frozen. */
  boolean isAwake(NodeName host);

  boolean reaches(NodeName from, NodeName to);

  /** The additional time that a packet on this path now takes. */
  long lagNanos(NodeName from, NodeName to);

  /** Whether all members run and exchange their messages without loss or delay. */
  boolean isCalm();

  void trace(Object who, String what);

  /** Called when the server on that host has begun or ceased to run as a primary. */
  void onRoleChanged(NodeName host);
}
