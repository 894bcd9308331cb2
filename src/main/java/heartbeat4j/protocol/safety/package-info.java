/**
 * The safety core: the rules that keep a resource from running twice. It cannot use placement,
 * whose answers it treats as advice.
 */
package heartbeat4j.protocol.safety;
