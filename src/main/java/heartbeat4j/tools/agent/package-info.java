/**
 * The services through which a cluster-wide command works on each node: they read and replace its
 * files, control its daemon, and inspect its host.
 */
package heartbeat4j.tools.agent;
