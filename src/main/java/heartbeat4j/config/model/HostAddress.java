package heartbeat4j.config.model;

import java.net.InetAddress;

/**
 * An address that an interface of this host has now.
 *
 * @param first no other address of its family was there before it: the host's own one, mostly
 */
public record HostAddress(
        String networkInterface, boolean loopback, InetAddress address, int prefix, boolean first) {
    @Override
    public String toString() {
        return address.getHostAddress() + "/" + prefix + " on " + networkInterface;
    }
}
