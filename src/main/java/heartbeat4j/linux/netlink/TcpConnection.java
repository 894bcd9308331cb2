package heartbeat4j.linux.netlink;

import java.net.InetSocketAddress;

/** The two ends of a TCP connection, as the remote host knows them. */
public record TcpConnection(InetSocketAddress local, InetSocketAddress remote) {}
