package heartbeat4j.tools.migrate.keepalived;

import heartbeat4j.config.diagnostics.SourcePosition;
import heartbeat4j.tools.migrate.syntax.IpAddress;
import heartbeat4j.tools.migrate.syntax.Word;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A vrrp_instance or vrrp_sync_group of one host; filled during parsing. */
public final class VrrpInstance {
  /** keepalived's default priority; also assumed for a host whose file is not given. */
  public static final int PRIORITY_DEFAULT = 100;

  /** The priority of the VRRP address owner, which weights never lower. */
  public static final int PRIORITY_OWNER = 255;

  public final SourcePosition place;
  public final String name;

  /** The names in a sync group's list, and the instances that keepalived accepts from it. */
  final List<Word> memberNames = new ArrayList<>();

  public final List<VrrpInstance> members = new ArrayList<>();
  public Optional<VrrpInstance> syncGroup = Optional.empty();

  /** The valid lines of the track lists, by their title. */
  final Map<String, TrackReference> tracks = new LinkedHashMap<>();

  /**
   * The checks that apply to an instance, by their title: those of its lists that keepalived does
   * not ignore, those of its sync group, and the interfaces that it uses.
   */
  public final Map<String, TrackReference> checks = new LinkedHashMap<>();

  public final List<VirtualAddress> addresses = new ArrayList<>();
  public final List<NotifyCommand> notifications = new ArrayList<>();
  public final Set<IpAddress> peers = new LinkedHashSet<>();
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

  /** 0 until a line or the address family sets it. */
  int version;

  Optional<Boolean> v4 = Optional.empty();
  Optional<Boolean> strict = Optional.empty();
  String authenticationType = "";
  boolean hasPassword;
  public int downAdverts;
  public Optional<IpAddress> source = Optional.empty();

  public Optional<SourcePosition> nopreempt = Optional.empty();
  public long preemptDelayMillis;
  public Optional<SourcePosition> delayPlace = Optional.empty();
  boolean tracksOwnInterface = true;
  boolean weighted;
  public Optional<Boolean> smtpAlert = Optional.empty();

  VrrpInstance(SourcePosition place, String name, GlobalDefs globals) {
    this.place = place;
    this.name = name;
    this.device = globals.device;

    this.downAdverts = globals.downAdverts;
  }

  /** The priority before any weight applies. */
  public int basePriority() {
    return priority.orElse(master ? PRIORITY_OWNER : PRIORITY_DEFAULT);
  }

  /** Whether this host's file alone suggests that it is the backup. */
  public boolean isProbablyBackup() {
    int own = basePriority();
    return !master && (own < PRIORITY_DEFAULT || (backup && own == PRIORITY_DEFAULT));
  }

  /** Whether it has the priority that no weight changes. */
  public boolean isOwner() {
    return basePriority() == PRIORITY_OWNER;
  }

  /** The sum of the priority and the weights that apply while all checks pass. */
  public int healthyTotal() {
    return basePriority()
        + checks.values().stream().mapToInt(TrackReference::healthyAdjustment).sum();
  }

  /** The priority that keepalived advertises for such a sum. */
  public int priorityAt(int total) {
    return isOwner() ? PRIORITY_OWNER : Math.clamp(total, 1, PRIORITY_OWNER - 1);
  }

  /** The imported checks that change the priority. */
  public List<TrackReference> weightedChecks() {
    return checks.values().stream()
        .filter(check -> check.weight() != 0 && check.isImportable())
        .toList();
  }

  public boolean isIpv6() {
    return !v4.orElse(true);
  }

  /** Whether it takes over from a lower priority. */
  public boolean preempts() {
    return nopreempt.isEmpty();
  }
}
