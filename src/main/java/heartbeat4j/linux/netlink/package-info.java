/** Addresses, interfaces, routes and conntrack through netlink. */
package heartbeat4j.linux.netlink;
