package heartbeat4j.link;

import heartbeat4j.link.Device.Address;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the local source address of a link. The kernel may choose one that moves between the
 * nodes: a peer that has it as well drops such packets, and sockets lose their source when it moves
 * away.
 */
final class SourceAddressSelector {
    private final Devices devices;
    private final ProtocolFamily family;

    SourceAddressSelector(Devices devices, ProtocolFamily family) {
        this.devices = devices;
        this.family = family;
    }

    /** Those that stay here; all, where a device has no other. */
    List<Address> own(Device device) {
        List<Address> own =
                device.addresses().stream().filter(a -> !devices.floats(a.address())).toList();
        return own.isEmpty() ? device.addresses() : own;
    }

    /**
     * Empty where the kernel is to choose.
     *
     * @param named addresses by which ha.cf knows this machine: peers and firewalls expect them
     */
    Optional<InetAddress> toward(
            InetSocketAddress target, Device device, Collection<InetAddress> named) {
        List<InetAddress> own =
                own(device).stream()
                        .sorted(Comparator.comparing(a -> !near(a, target.getAddress())))
                        .map(Address::address)
                        .filter(a -> !devices.floats(a))
                        .toList();
        return own.stream()
                .filter(named::contains)
                .findFirst()
                .or(() -> usual(target, device).filter(a -> !devices.floats(a)))
                .or(() -> own.stream().findFirst());
    }

    private static boolean near(Address own, InetAddress target) {
        return own.covers(target)
                && own.address().isLinkLocalAddress() == target.isLinkLocalAddress();
    }

    /** What the kernel would choose, by the operator's routes; nothing is sent. */
    private Optional<InetAddress> usual(InetSocketAddress target, Device device) {
        try (DatagramChannel probe = DatagramChannel.open(family)) {
            devices.bind(probe, device);
            probe.setOption(StandardSocketOptions.SO_BROADCAST, true);
            probe.connect(target);
            return probe.getLocalAddress() instanceof InetSocketAddress chosen
                    ? Optional.of(chosen.getAddress())
                    : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
