/** The nftables data plane. */
package heartbeat4j.balancer.nft;
