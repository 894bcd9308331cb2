/**
 * Where should the group run? Preference, health, failback and manual moves. The safety core treats
 * the answers as advice.
 */
package heartbeat4j.protocol.placement;
