/** The IPVS data plane. */
package heartbeat4j.balancer.ipvs;
