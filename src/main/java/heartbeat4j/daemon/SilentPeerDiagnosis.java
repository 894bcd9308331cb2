package heartbeat4j.daemon;

import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.message.Message;
import heartbeat4j.core.step.HostEvidence;
import heartbeat4j.daemon.config.ConfigMapper;
import heartbeat4j.link.Medium;
import heartbeat4j.runtime.DaemonContext;
import heartbeat4j.vip.VipManager;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.PortUnreachableException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Probes the host of a peer whose heartbeats are missing, so that a firewall or a wrong key is not
 * reported as a dead node. Called on the event loop's thread; what takes time runs on a thread of
 * its own.
 */
final class SilentPeerDiagnosis implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofSeconds(5);

    /** Of packets that are refused, one a second is enough to know. */
    private static final Duration REFUSAL_PAUSE = Duration.ofSeconds(1);

    /** So many heartbeats may be missed before anybody looks. */
    private static final int BEATS = 3;

    private static final int ANSWER_MILLIS = 1000;

    private final DaemonContext context;
    private final Map<InetAddress, NodeName> hosts = new ConcurrentHashMap<>();
    private final ExecutorService thread =
            Executors.newSingleThreadExecutor(
                    work -> {
                        Thread created = new Thread(work, "silent-hosts");
                        created.setDaemon(true);
                        return created;
                    });
    private Moment nextLook = new Moment(0);
    private Moment nextRefusal = new Moment(0);
    private byte[] heartbeat = {};

    SilentPeerDiagnosis(DaemonContext context) {
        this.context = context;
    }

    /** This was said last. */
    void sent(byte[] packet) {
        heartbeat = packet;
    }

    /** With each heartbeat. */
    void look(List<Peer> peers) {
        Moment now = context.now();
        Duration patience = context.configuration().timing().keepalives(BEATS);
        Map<NodeName, List<String>> silent = new TreeMap<>();
        for (Peer peer : peers) {
            if (peer.silentFor(now, patience)) {
                silent.put(peer.name(), peer.endpoints().sources());
            }
        }
        if (silent.isEmpty() || !now.reached(nextLook)) {
            return;
        }
        nextLook = now.plus(PAUSE);
        byte[] last = heartbeat;
        List<Medium> media = ConfigMapper.media(context.configuration());
        List<NodeName> others = context.configuration().others();
        thread.execute(
                () ->
                        silent.forEach(
                                (node, sources) ->
                                        look(
                                                node,
                                                hostsOf(node, sources, others, media),
                                                media,
                                                last)));
    }

    /** A packet was refused that no key of ours has signed. */
    void refused(InetAddress from) {
        Moment now = context.now();
        NodeName node = hosts.get(from);
        if (node != null && now.reached(nextRefusal)) {
            nextRefusal = now.plus(REFUSAL_PAUSE);
            thread.execute(() -> tell(node, HostEvidence.OTHER_KEY, ""));
        }
    }

    /** A message with a good signature, by whoever. */
    void heard(Message message, InetAddress from) {
        NodeName source = message.header().source();
        NodeName node = hosts.get(from);
        boolean stranger = !context.configuration().nodes().contains(source);
        if (stranger && node != null && context.now().reached(nextRefusal)) {
            nextRefusal = context.now().plus(REFUSAL_PAUSE);
            thread.execute(() -> tell(node, HostEvidence.OTHER_NAME, source.text()));
        }
    }

    // ---- on the thread of its own ----

    private void look(
            NodeName node, Set<InetAddress> candidates, List<Medium> media, byte[] packet) {
        String port = media.isEmpty() ? "694" : String.valueOf(media.getFirst().port());
        for (InetAddress host : candidates) {
            hosts.put(host, node);
            boolean unicast = media.stream().anyMatch(Medium.Ucast.class::isInstance);
            if (unicast && refuses(new InetSocketAddress(host, Integer.parseInt(port)), packet)) {
                tell(node, HostEvidence.PORT_CLOSED, port);
            } else if (answers(host)) {
                tell(node, HostEvidence.ANSWERS, port);
            }
        }
    }

    private void tell(NodeName node, HostEvidence sign, String detail) {
        context.loop().post(engine -> engine.hostSeen(context.now(), node, sign, detail));
    }

    /** From where it spoke before; otherwise where ha.cf sends to it, or what its name means. */
    private Set<InetAddress> hostsOf(
            NodeName node, List<String> sources, List<NodeName> others, List<Medium> media) {
        Set<InetAddress> known = new LinkedHashSet<>(VipManager.parse(sources));
        if (!known.isEmpty()) {
            return known;
        }
        List<InetAddress> named = foreign(node.text());
        Set<InetAddress> found = new LinkedHashSet<>();
        for (Medium medium : media) {
            if (medium instanceof Medium.Ucast ucast) {
                foreign(ucast.host()).stream()
                        .filter(host -> others.size() == 1 || named.contains(host))
                        .forEach(found::add);
            }
        }
        found.addAll(found.isEmpty() ? named : List.of());
        return found;
    }

    /** The addresses of that name that are not our own. */
    private static List<InetAddress> foreign(String name) {
        List<InetAddress> foreign = new ArrayList<>();
        try {
            for (InetAddress address : InetAddress.getAllByName(name)) {
                if (!address.isLoopbackAddress()
                        && NetworkInterface.getByInetAddress(address) == null) {
                    foreign.add(address);
                }
            }
        } catch (IOException _) {
            // Nobody knows that name, so nothing can be seen there.
        }
        return foreign;
    }

    private static boolean answers(InetAddress host) {
        try {
            return host.isReachable(ANSWER_MILLIS);
        } catch (IOException _) {
            return false;
        }
    }

    /**
     * Says the last heartbeat once more, as over a second link, from a socket that hears of a
     * refusal; who gets it twice ignores it.
     */
    private static boolean refuses(InetSocketAddress there, byte[] packet) {
        try (DatagramChannel channel = DatagramChannel.open()) {
            channel.connect(there);
            channel.write(ByteBuffer.wrap(packet));
            channel.socket().setSoTimeout(ANSWER_MILLIS / 4);
            channel.socket().receive(new DatagramPacket(new byte[1], 1));
            return false;
        } catch (PortUnreachableException _) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
