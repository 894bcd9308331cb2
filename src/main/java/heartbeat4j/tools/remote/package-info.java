/** Calls services on the cluster's nodes through the operator's ssh. */
package heartbeat4j.tools.remote;
