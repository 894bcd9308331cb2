/** Knows who lives, and lets each message of each life count once, in both directions. */
package heartbeat4j.core.membership;
