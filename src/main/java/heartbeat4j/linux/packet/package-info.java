/** Raw sockets and packet formats: ARP, neighbour discovery and ICMP. */
package heartbeat4j.linux.packet;
