/** The load balancer's virtual services, real servers and health check definitions. */
package heartbeat4j.balancer.model;
