/** The services through which a cluster-wide command works on each node. */
package heartbeat4j.tools.agent;
