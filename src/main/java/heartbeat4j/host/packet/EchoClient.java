package heartbeat4j.host.packet;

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
        InetAddress asked = InetAddress.getByName(address[0]);
        // All requests are identical, so that a late reply still matches.
        EchoRequest request = EchoRequest.of(false, ProcessHandle.current().pid(), 0);
        try (IcmpSocket socket = IcmpSocket.open(false)) {
            for (long next = System.nanoTime(); ; next += INTERVAL.toNanos()) {
                ask(socket, asked, request);
                for (long left = next + INTERVAL.toNanos() - System.nanoTime();
                        left > 0;
                        left = next + INTERVAL.toNanos() - System.nanoTime()) {
                    socket.receive(Duration.ofNanos(left))
                            .filter(answer -> request.answeredBy(answer.message()))
                            .ifPresent(EchoClient::print);
                }
            }
        }
    }

    private static void ask(IcmpSocket socket, InetAddress asked, EchoRequest request) {
        try {
            socket.send(asked, request.message());
        } catch (IOException _) {
            // "No route to host" is expected while no node has the address.
        }
    }

    private static void print(IcmpSocket.Received answer) {
        long micros = ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
        System.out.println(micros + " " + answer.timeToLive());
    }
}
