package heartbeat4j.linux.link;

import java.io.Closeable;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketOption;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The sockets of one link: one that receives on the heartbeat port, and one per source address that
 * sends from an ephemeral port. All are bound to the interface, so that two interfaces are two
 * independent links.
 */
final class LinkSockets implements Closeable {
  /** A burst of the longest packets fits; the kernel may grant less. */
  private static final int BUFFER_BYTES = 1 << 20;

  /** Low delay, as Heartbeat marks its unicast packets. */
  private static final int LOW_DELAY = 0x10;

  private final Medium medium;
  private final Device device;
  private final Devices devices;
  private final LinkDestinations route;
  private final DatagramChannel receiveChannel;
  private final Map<Optional<InetAddress>, DatagramChannel> sendChannels = new LinkedHashMap<>();

  private LinkSockets(
      Medium medium,
      Device device,
      Devices devices,
      LinkDestinations route,
      DatagramChannel receiveChannel) {
    this.medium = medium;
    this.device = device;
    this.devices = devices;
    this.route = route;
    this.receiveChannel = receiveChannel;
  }

  static LinkSockets open(Medium medium, Device device, LinkDestinations route, Devices devices)
      throws IOException {
    LinkSockets sockets =
        new LinkSockets(medium, device, devices, route, DatagramChannel.open(medium.family()));
    try {
      sockets.openForReceiving();
      sockets.openSendChannels();
      return sockets;
    } catch (IOException | RuntimeException e) {
      sockets.close();
      throw e;
    }
  }

  /**
   * Opens sending sockets for other addresses on the same interface. The result shares the
   * receiving socket, so that no incoming packet is lost.
   */
  LinkSockets withRoute(Device current, LinkDestinations changed) throws IOException {
    LinkSockets sockets = new LinkSockets(medium, current, devices, changed, receiveChannel);
    try {
      sockets.openSendChannels();
      return sockets;
    } catch (IOException | RuntimeException e) {
      sockets.closeSendChannels();
      throw e;
    }
  }

  private void openSendChannels() throws IOException {
    for (LinkDestinations.Destination destination : route.destinations()) {
      if (!sendChannels.containsKey(destination.from())) {
        openForSending(destination.from());
      }
    }
  }

  private void openForReceiving() throws IOException {
    // Bind to the interface first, so that port conflicts are checked per interface.
    devices.bindToDevice(receiveChannel, device);
    receiveChannel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
    receiveChannel.setOption(StandardSocketOptions.SO_RCVBUF, BUFFER_BYTES);
    switch (medium) {
      case Medium.Ucast _ -> {
        receiveChannel.setOption(StandardSocketOptions.SO_REUSEPORT, true);
        receiveChannel.bind(new InetSocketAddress(wildcardAddress(), medium.port()));
      }
      case Medium.Bcast _ ->
          receiveChannel.bind(new InetSocketAddress(wildcardAddress(), medium.port()));
      case Medium.Mcast mcast -> {
        receiveChannel.bind(new InetSocketAddress(mcast.group(), mcast.port()));
        devices.joinMulticastGroup(receiveChannel, mcast.group(), device);
      }
    }
  }

  private InetAddress wildcardAddress() throws IOException {
    int bytes = medium.family() == StandardProtocolFamily.INET6 ? 16 : 4;
    return InetAddress.getByAddress(new byte[bytes]);
  }

  private void openForSending(Optional<InetAddress> from) throws IOException {
    DatagramChannel channel = DatagramChannel.open(medium.family());
    sendChannels.put(from, channel);
    devices.bindToDevice(channel, device);
    channel.setOption(StandardSocketOptions.SO_SNDBUF, BUFFER_BYTES);
    switch (medium) {
      case Medium.Ucast ucast -> {
        if (ucast.family() == StandardProtocolFamily.INET) {
          channel.setOption(StandardSocketOptions.IP_TOS, LOW_DELAY);
        }
      }
      case Medium.Bcast _ -> channel.setOption(StandardSocketOptions.SO_BROADCAST, true);
      // Not IP_MULTICAST_IF: Java identifies the interface by an address, which may be
      // removed.
      case Medium.Mcast mcast -> {
        setOption(channel, StandardSocketOptions.IP_MULTICAST_TTL, mcast.ttl());
        setOption(channel, StandardSocketOptions.IP_MULTICAST_LOOP, mcast.loop());
      }
    }
    channel.bind(new InetSocketAddress(from.isPresent() ? from.get() : wildcardAddress(), 0));
  }

  private static <T> void setOption(DatagramChannel channel, SocketOption<T> option, T value)
      throws IOException {
    channel.setOption(option, value);
  }

  LinkDestinations route() {
    return route;
  }

  DatagramChannel receiveChannel() {
    return receiveChannel;
  }

  boolean areOpen() {
    return receiveChannel.isOpen()
        && sendChannels.values().stream().allMatch(DatagramChannel::isOpen);
  }

  void send(byte[] packet, LinkDestinations.Destination destination) throws IOException {
    sendChannels.get(destination.from()).send(ByteBuffer.wrap(packet), destination.to());
  }

  /** Whether the host has this link's address family, and is not one of its destinations. */
  boolean canAnswer(InetAddress host) {
    return (host instanceof Inet6Address) == (medium.family() == StandardProtocolFamily.INET6)
        && route.destinations().stream().noneMatch(it -> it.to().getAddress().equals(host));
  }

  /** Sends from the address of the heartbeats; a link without destinations has no such socket. */
  void answer(byte[] packet, InetAddress host) throws IOException {
    sendChannels.values().stream()
        .findFirst()
        .orElse(receiveChannel)
        .send(ByteBuffer.wrap(packet), new InetSocketAddress(host, medium.port()));
  }

  @Override
  public void close() throws IOException {
    try (receiveChannel) {
      closeSendChannels();
    }
  }

  void closeSendChannels() throws IOException {
    for (DatagramChannel channel : sendChannels.values()) {
      channel.close();
    }
  }
}
