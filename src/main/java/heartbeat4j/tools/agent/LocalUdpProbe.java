package heartbeat4j.tools.agent;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartbeat4j.tools.remote.NodeException;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.ArrayList;
import java.util.List;

/** This host's sockets for test packets. The kernel queues them, so a slow host loses none. */
public final class LocalUdpProbe implements UdpProbe, Closeable {
  /** A longer packet, such as a heartbeat, is truncated. */
  private static final int BYTES_MAX = 64;

  /** Further packets of a port are left for the next call. */
  private static final int PACKETS_MAX = 1000;

  private final List<DatagramChannel> channels = new ArrayList<>();

  @Override
  public boolean listen(int port) {
    try {
      DatagramChannel channel = DatagramChannel.open();
      channels.add(channel);
      channel.configureBlocking(false);
      // Without SO_REUSEADDR, so that it never takes packets from a daemon.
      channel.bind(new InetSocketAddress(port));
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  @Override
  public void send(String address, int port, String text) {
    try (DatagramChannel channel = DatagramChannel.open()) {
      channel.send(
          ISO_8859_1.encode(text), new InetSocketAddress(InetAddress.ofLiteral(address), port));
    } catch (IOException | UnsupportedAddressTypeException _) {
      // This host's firewall or routes reject the packet, so the receiver will miss it.
    }
  }

  @Override
  public List<String> receive() {
    List<String> texts = new ArrayList<>();
    ByteBuffer packet = ByteBuffer.allocate(BYTES_MAX);
    try {
      for (DatagramChannel channel : channels) {
        for (int i = 0; i < PACKETS_MAX && channel.receive(packet.clear()) != null; i++) {
          texts.add(ISO_8859_1.decode(packet.flip()).toString());
        }
      }
    } catch (IOException e) {
      throw new NodeException("cannot receive test packets: " + e.getMessage());
    }
    return texts;
  }

  @Override
  public void close() {
    try {
      while (!channels.isEmpty()) {
        channels.removeLast().close();
      }
    } catch (IOException e) {
      throw new NodeException("cannot close a heartbeat port: " + e.getMessage());
    }
  }
}
