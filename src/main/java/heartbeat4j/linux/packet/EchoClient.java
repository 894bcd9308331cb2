package heartbeat4j.linux.packet;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * The demo's client program: pings one IPv4 address fifty times a second and prints each reply's
 * time, in microseconds since 1970, and TTL. It runs until it is killed.
 */
public final class EchoClient {
  private static final Duration INTERVAL = Duration.ofMillis(20);

  private EchoClient() {}

  public static void main(String[] address) throws IOException {
    InetAddress target = InetAddress.getByName(address[0]);
    // All requests are identical, so that a late reply still matches.
    EchoRequest request = EchoRequest.of(false, ProcessHandle.current().pid(), 0);
    try (IcmpSocket socket = IcmpSocket.open(false)) {
      for (long next = System.nanoTime(); ; next += INTERVAL.toNanos()) {
        sendRequest(socket, target, request);
        for (long left = next + INTERVAL.toNanos() - System.nanoTime();
            left > 0;
            left = next + INTERVAL.toNanos() - System.nanoTime()) {
          socket
              .receive(Duration.ofNanos(left))
              .filter(reply -> request.isAnsweredBy(reply.message()))
              .ifPresent(EchoClient::printReply);
        }
      }
    }
  }

  private static void sendRequest(IcmpSocket socket, InetAddress target, EchoRequest request) {
    try {
      socket.send(target, request.message());
    } catch (IOException _) {
      // "No route to host" is expected while no node has the address.
    }
  }

  private static void printReply(IcmpSocket.Received reply) {
    long micros = ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    System.out.println(micros + " " + reply.timeToLive());
  }
}
