/** The log, its destinations, and the statistics counters. */
package heartbeat4j.linux.log;
