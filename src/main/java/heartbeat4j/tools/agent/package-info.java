/**
 * The services through which a cluster-wide command works on each node: they read and replace its
 * files, control its daemon, and inspect its host.
 *
 * <p>The names of the interfaces, their methods, and the components and constants of their values
 * are sent to other releases, and must not change; see {@code ReleasedProtocolTest}.
 */
package heartbeat4j.tools.agent;
