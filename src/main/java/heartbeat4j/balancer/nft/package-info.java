/** The nftables data plane. */
package heartbeat4j.director.nft;
