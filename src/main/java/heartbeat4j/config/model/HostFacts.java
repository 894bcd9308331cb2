package heartbeat4j.config.model;

import static heartbeat4j.core.Invariants.check;

import java.net.Inet4Address;
import java.net.Inet6Address;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** The facts about this host that configuration validation depends on. */
public interface HostFacts {
    /** As {@code uname -n} prints it, unless a nodeinfo file says otherwise. */
    String nodeName();

    /** By any name that the kernel knows it by; it tells the main one. */
    Optional<NetworkInterface> networkInterface(String name);

    /** Addresses of a host name, by hosts file and DNS; empty when unknown. Bounded in time. */
    Optional<Inet4Address> resolve(String host);

    boolean userExists(String name);

    boolean groupExists(String name);

    FileKind file(String path);

    /** False for a host that is only meant: whatever is named there is taken for good. */
    default boolean filesAreKnown() {
        return true;
    }

    /** What stands at a path itself: a symbolic link is not followed. */
    Optional<Entry> entry(String path);

    Optional<User> user(String name);

    /** Where the executable resource script of this name is; empty when none is installed. */
    Optional<String> resourceScriptPath(String name);

    /** Its text; empty when there is none. */
    Optional<String> resourceScript(String name);

    /**
     * The metadata that an agent prints for these arguments; empty when it is unknown. Only {@code
     * ha check} runs agents for that.
     */
    default Optional<AgentInterface> agentInterface(String agent, List<String> arguments) {
        return Optional.empty();
    }

    /** The UDP port of a service by name. */
    OptionalInt servicePort(String service);

    /** The service that owns a UDP port. */
    Optional<String> serviceOf(int port);

    /** The file authkeys (the target, for a link); empty when there is none. */
    Optional<Entry> authkeys();

    /** The folder of the configuration. */
    default String folder() {
        return "/etc/ha.d";
    }

    /** As whom the daemon would run when it is started in the same way. */
    default String runsAs() {
        return "root";
    }

    /** The daemon would run without it; false when that is unknown. */
    default boolean lacks(Capability capability) {
        return false;
    }

    /** All addresses of this host; of one interface in the order in which they came. */
    default List<HostAddress> addresses() {
        return List.of();
    }

    /** The full paths of what is in a folder; none where there is no such folder. */
    default List<String> filesIn(String folder) {
        return List.of();
    }

    /** A system file, one character for each byte; empty when it cannot be read. */
    default Optional<String> text(String path) {
        return Optional.empty();
    }

    /** What is found at a path, links followed. */
    enum FileKind {
        MISSING,
        PLAIN,
        EXECUTABLE,
        DIRECTORY,
        TERMINAL,
        DEVICE
    }

    /**
     * One entry of a folder.
     *
     * @param mode type and permissions, as the kernel tells them
     * @param owner name of the user, or his number when he has none
     * @param group the same
     * @param target of a symbolic link; otherwise empty
     */
    record Entry(int mode, int userId, String owner, int groupId, String group, String target) {
        public static final Entry FOLDER_OF_ROOT = new Entry(040755, 0, "root", 0, "root", "");

        private static final int TYPE = 0170000;

        public boolean isFolder() {
            return (mode & TYPE) == 0040000;
        }

        public boolean isFile() {
            return (mode & TYPE) == 0100000;
        }

        public boolean isLink() {
            return (mode & TYPE) == 0120000;
        }
    }

    /** A user and all groups he is in, by their numbers. */
    record User(int id, Set<Integer> groups) {
        public User {
            groups = Set.copyOf(groups);
        }

        /** May run a file, or enter a folder. */
        public boolean mayExecute(Entry entry) {
            if (id == 0) {
                return entry.isFolder() || (entry.mode() & 0111) != 0;
            }
            int shift = entry.userId() == id ? 6 : groups.contains(entry.groupId()) ? 3 : 0;
            return (entry.mode() >> shift & 1) != 0;
        }
    }

    /** A network interface that is there now, with its addresses. */
    record NetworkInterface(String name, boolean loopback, List<V4> v4, List<Inet6Address> v6) {
        public NetworkInterface {
            check(!name.isEmpty(), "interface without a name");
            v4 = List.copyOf(v4);
            v6 = List.copyOf(v6);
        }

        /** An IPv4 address with the broadcast address of its network, where it has one. */
        public record V4(Inet4Address address, Optional<Inet4Address> broadcast) {}
    }

    /**
     * The node name: the first line of a nodeinfo file wins over {@code uname -n}, provided that it
     * ends in a newline.
     */
    static String nodeName(String uname, Optional<String> nodeinfo) {
        return nodeinfo.filter(text -> text.indexOf('\n') > 0)
                .map(text -> text.substring(0, text.indexOf('\n')))
                .orElse(uname);
    }
}
