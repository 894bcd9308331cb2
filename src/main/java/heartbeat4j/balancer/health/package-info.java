/** Schedules health checks and decides which real servers get connections. */
package heartbeat4j.balancer.health;
