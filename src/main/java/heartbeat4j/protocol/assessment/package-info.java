/** Compares the wanted state of the cluster with the actual one; it affects only the status. */
package heartbeat4j.protocol.assessment;
