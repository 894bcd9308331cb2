package heartbeat4j.live.bench;

import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;

/** The cluster software that runs a {@link WebGroup} in {@link PacemakerBench}. */
interface ClusterManager {
  /** Configures and starts both nodes, and returns the node that gets the group. */
  LabHost startCluster(WebGroup group);

  /** Starts the cluster software on a host that has just booted. */
  void startNode(LabHost host);

  /** Whether both nodes are online and no transition is in progress. */
  boolean isIdle(Lab lab);

  /** Runs the operator's command for a switchover. */
  void move(LabHost from, LabHost to);

  /** Removes what {@link #move} has left in the configuration. */
  void finishMove(LabHost owner);

  /** The log below /var/log that gets the {@link #peerLostMessage}. */
  String logFile();

  /** The text that a node logs when it removes the peer from the membership. */
  String peerLostMessage(LabHost peer);

  /** A regular expression for the executables of all cluster processes of a node. */
  String processPattern();
}
