package heartbeat4j.migrate.keepalived;

import heartbeat4j.migrate.syntax.IpAddress;
import heartbeat4j.migrate.syntax.SourcePosition;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The settings of a virtual_server, as ldirectord.cf directives; filled during parsing. */
public final class ServerPool {
    /**
     * How one server is looked at: a setting of ldirectord.cf.
     *
     * @param said keepalived's words for it
     */
    public record Setting(String value, SourcePosition place, String said) {}

    /**
     * A command that looks at one server.
     *
     * @param dynamic its exit codes from 2 on are weights, and good
     */
    public record Check(String command, boolean dynamic) {}

    /** A server behind it, and the way it is looked at. */
    public static final class Server {
        public final SourcePosition place;
        public final IpAddress host;
        public final Optional<String> port;

        /** By ldirectord's words for them, in the order in which they are written. */
        public final Map<String, Setting> settings;

        public String forward;
        public int weight = 1;
        public String limits = "";
        public Optional<String> request = Optional.empty();
        public Optional<Check> check = Optional.empty();

        /** The health check, if keepalived retries it without waiting for the next interval. */
        public Optional<SourcePosition> quickRetry = Optional.empty();

        Server(SourcePosition place, IpAddress host, Optional<String> port, ServerPool pool) {
            this.place = place;
            this.host = host;
            this.port = port;
            this.forward = pool.forward;
            this.weight = pool.weight;
            this.settings = new LinkedHashMap<>(pool.settings);
        }

        /** As ldirectord writes it. */
        public String address() {
            return host(host) + port.map(number -> ":" + number).orElse("");
        }
    }

    public final SourcePosition place;
    public final List<Server> servers = new ArrayList<>();
    public final List<String> flags = new ArrayList<>();

    /** What servers go back to. */
    final Map<String, Setting> settings = new LinkedHashMap<>();

    public String forward = "masq";
    int weight = 1;
    public String scheduler = "wlc";
    public Optional<String> protocol = Optional.of("tcp");
    public Optional<String> fallback = Optional.empty();
    public Optional<String> fallbackForward = Optional.empty();
    public Optional<Integer> persistent = Optional.empty();
    public Optional<String> netmask = Optional.empty();
    public boolean onePacket;

    /** What has a word of the same meaning in ldirectord.cf, by that word. */
    public final Map<String, String> quorum = new LinkedHashMap<>();

    ServerPool(SourcePosition place) {
        this.place = place;
    }

    static String host(IpAddress address) {
        return address.v4() ? address.text() : "[" + address.text() + "]";
    }
}
