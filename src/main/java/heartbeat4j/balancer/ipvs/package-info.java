/** The IPVS data plane. */
package heartbeat4j.director.ipvs;
