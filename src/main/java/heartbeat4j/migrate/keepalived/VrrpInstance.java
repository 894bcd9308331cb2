package heartbeat4j.migrate.keepalived;

import heartbeat4j.diagnostics.SourcePosition;
import heartbeat4j.migrate.syntax.IpAddress;
import heartbeat4j.migrate.syntax.Word;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A vrrp_instance or vrrp_sync_group of one host; filled during parsing. */
public final class VrrpInstance {
    /** keepalived's default priority; also assumed for a host whose file is not given. */
    public static final int PRIORITY_DEFAULT = 100;

    /** The priority of the VRRP address owner, which weights never lower. */
    public static final int PRIORITY_OWNER = 255;

    public final SourcePosition place;
    public final String name;

    /** Instances of a sync group, by name; empty for an instance. */
    public final List<Word> members = new ArrayList<>();

    public final List<VirtualAddress> addresses = new ArrayList<>();
    public final List<TrackReference> tracks = new ArrayList<>();
    public final List<NotifyCommand> notifications = new ArrayList<>();
    public final List<IpAddress> peers = new ArrayList<>();
    public final List<VirtualRoute> routes = new ArrayList<>();

    /** Equal for the same instance on different hosts; see {@code InstanceMatcher}. */
    public int identity;

    public String device;
    public int virtualRouterId;
    public boolean master;
    boolean backup;
    Optional<Integer> priority = Optional.empty();
    public long advertMillis = 1000;
    public Optional<SourcePosition> advertPlace = Optional.empty();
    public int version;
    public int downAdverts;
    public Optional<IpAddress> source = Optional.empty();
    public boolean unicast;
    public Optional<SourcePosition> nopreempt = Optional.empty();
    public Optional<Long> preemptDelayMillis = Optional.empty();
    public Optional<SourcePosition> delayPlace = Optional.empty();
    public boolean tracksOwnInterface = true;
    public boolean weighted;
    public Optional<Boolean> smtpAlert = Optional.empty();

    VrrpInstance(SourcePosition place, String name, GlobalDefs globals) {
        this.place = place;
        this.name = name;
        this.device = globals.device;
        this.version = globals.version;
        this.downAdverts = globals.downAdverts;
    }

    public int effectivePriority() {
        return priority.orElse(master ? PRIORITY_OWNER : PRIORITY_DEFAULT);
    }

    /** Whether this host's file alone suggests that it is the backup. */
    public boolean isProbablyBackup() {
        int own = effectivePriority();
        return !master && (own < PRIORITY_DEFAULT || (backup && own == PRIORITY_DEFAULT));
    }

    /** The number of unicast peers, excluding this host's own address if it is listed. */
    public int peerCount() {
        return (int) peers.stream().filter(peer -> !source.equals(Optional.of(peer))).count();
    }

    /** Whether it takes over from a lower priority; state MASTER overrides nopreempt. */
    public boolean preempts() {
        return nopreempt.isEmpty() || master;
    }
}
