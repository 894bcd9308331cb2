package heartbeat4j.host.packet;

import java.io.IOException;
import java.net.InetAddress;
import java.util.Optional;

/** Pings many addresses from one socket; one thread may ask while another hears. */
public final class EchoQuestions implements AutoCloseable {
    private final IcmpSocket socket;
    private final EchoRequest request = EchoRequest.of(false, ProcessHandle.current().pid(), 0);

    /**
     * An address has answered.
     *
     * @param timeToLive by which the hosts of a lab differ
     */
    public record Answer(InetAddress address, int timeToLive) {}

    private EchoQuestions(IcmpSocket socket) {
        this.socket = socket;
    }

    /** For the network of the calling thread. */
    public static EchoQuestions open() throws IOException {
        return new EchoQuestions(IcmpSocket.open(false));
    }

    public void ask(InetAddress address) {
        try {
            socket.send(address, request.message());
        } catch (IOException _) {
            // "No route to host", while nobody has the address: the next question will tell more.
        }
    }

    /** Waits for a second at most. */
    public Optional<Answer> hear() throws IOException {
        return socket.receive()
                .filter(received -> request.answeredBy(received.message()))
                .map(received -> new Answer(received.from(), received.timeToLive()));
    }

    @Override
    public void close() {
        socket.close();
    }
}
