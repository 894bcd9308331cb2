/** Translates between the rule book and a peer that knows only sides, as Heartbeat 3 does. */
package heartbeat4j.core.heartbeat3;
