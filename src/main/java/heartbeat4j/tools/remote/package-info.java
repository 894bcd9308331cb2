/**
 * Calls services on the cluster's nodes through the operator's ssh, where the hidden sub-command
 * {@code serve} answers.
 */
package heartbeat4j.tools.remote;
