package heartbeat4j.migrate;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What a virtual_server says, in ldirectord's words; filled while it is read. */
final class Pool {
    /**
     * How one server is looked at: a setting of ldirectord.cf.
     *
     * @param said keepalived's words for it
     */
    record Setting(String value, Place place, String said) {}

    /**
     * A command that looks at one server.
     *
     * @param dynamic its exit codes from 2 on are weights, and good
     */
    record Check(String command, boolean dynamic) {}

    /** A server behind it, and the way it is looked at. */
    static final class Server {
        final Place place;
        final Address host;
        final Optional<String> port;

        /** By ldirectord's words for them, in the order in which they are written. */
        final Map<String, Setting> settings;

        String forward;
        int weight = 1;
        String limits = "";
        Optional<String> request = Optional.empty();
        Optional<Check> check = Optional.empty();

        /** The health check, if keepalived retries it without waiting for the next interval. */
        Optional<Place> quickRetry = Optional.empty();

        Server(Place place, Address host, Optional<String> port, Pool pool) {
            this.place = place;
            this.host = host;
            this.port = port;
            this.forward = pool.forward;
            this.weight = pool.weight;
            this.settings = new LinkedHashMap<>(pool.settings);
        }

        /** As ldirectord writes it. */
        String address() {
            return host(host) + port.map(number -> ":" + number).orElse("");
        }
    }

    final Place place;
    final List<Server> servers = new ArrayList<>();
    final List<String> flags = new ArrayList<>();

    /** What servers go back to. */
    final Map<String, Setting> settings = new LinkedHashMap<>();

    String forward = "masq";
    int weight = 1;
    String scheduler = "wlc";
    Optional<String> protocol = Optional.of("tcp");
    Optional<String> fallback = Optional.empty();
    Optional<String> fallbackForward = Optional.empty();
    Optional<Integer> persistent = Optional.empty();
    Optional<String> netmask = Optional.empty();
    boolean onePacket;

    /** What has a word of the same meaning in ldirectord.cf, by that word. */
    final Map<String, String> quorum = new LinkedHashMap<>();

    Pool(Place place) {
        this.place = place;
    }

    static String host(Address address) {
        return address.v4() ? address.text() : "[" + address.text() + "]";
    }
}
