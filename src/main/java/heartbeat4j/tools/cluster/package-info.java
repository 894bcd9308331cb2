/** The commands that create a cluster and change it on all nodes. */
package heartbeat4j.tools.cluster;
