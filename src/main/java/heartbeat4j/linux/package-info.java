/** Access to the operating system: C library calls, clock and signals. */
package heartbeat4j.linux;
