package heartbeat4j.sim.world;

import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import heartbeat4j.protocol.model.step.AdminState;
import heartbeat4j.protocol.safety.resourcechange.ConfigChecksums;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The administrative state on one machine's disk, and since when each setting has been on. */
public final class AdminDisk {
  private static final AdminSetting.SettingKey CLUSTER_MAINTENANCE =
      new AdminSetting.SettingKey(AdminSetting.Kind.MAINTENANCE, AdminSetting.CLUSTER);

  private final World world;
  private final Map<AdminSetting.SettingKey, Long> onSince = new TreeMap<>();
  private AdminState state = AdminState.NONE;
  private long savedAt;
  private long clusterMaintenanceEndedAt = Long.MIN_VALUE;
  private long clusterMaintenanceCommandAt = Long.MIN_VALUE;
  private boolean clusterMaintenanceExpired;

  AdminDisk(World world) {
    this.world = world;
  }

  void store(AdminState changed) {
    recordClusterMaintenance(changed);
    state = changed;
    savedAt = world.wallSeconds();
    List<AdminSetting.SettingKey> on = activeSettings();
    onSince.keySet().retainAll(on);
    on.forEach(key -> onSince.putIfAbsent(key, world.now()));
  }

  /** An expired setting keeps the version of the command that has set it. */
  private void recordClusterMaintenance(AdminState changed) {
    Optional<AdminSetting> before = clusterMaintenanceIn(state);
    Optional<AdminSetting> after = clusterMaintenanceIn(changed);
    boolean commanded = !before.map(AdminSetting::version).equals(after.map(AdminSetting::version));
    if (before.filter(AdminSetting::on).isPresent() && after.filter(AdminSetting::on).isEmpty()) {
      clusterMaintenanceEndedAt = world.now();
      clusterMaintenanceExpired = !commanded;
      clusterMaintenanceCommandAt = commanded ? world.now() : clusterMaintenanceCommandAt;
    } else if (commanded && after.flatMap(AdminSetting::left).isPresent()) {
      clusterMaintenanceCommandAt = world.now();
    }
  }

  private static Optional<AdminSetting> clusterMaintenanceIn(AdminState state) {
    return state.settings().stream().filter(it -> it.key().equals(CLUSTER_MAINTENANCE)).findAny();
  }

  public AdminState read() {
    return state.afterElapsedSeconds(world.wallSeconds() - savedAt);
  }

  public List<AdminSetting.SettingKey> activeSettings() {
    return state.settings().stream().filter(AdminSetting::on).map(AdminSetting::key).toList();
  }

  /** When cluster maintenance was last switched off here; {@link Long#MIN_VALUE} if never. */
  public long clusterMaintenanceEndedAt() {
    return clusterMaintenanceEndedAt;
  }

  /** Whether it was last switched off by its expiry. */
  public boolean hasClusterMaintenanceExpired() {
    return clusterMaintenanceExpired;
  }

  /** When a command last ended it, or gave it an expiry; {@link Long#MIN_VALUE} if never. */
  public long clusterMaintenanceCommandAt() {
    return clusterMaintenanceCommandAt;
  }

  /** Whether the maintenance of a group covers the resource, in whichever line it is now. */
  public boolean isInMaintenance(ResourceSlot slot) {
    return state.settings().stream()
        .filter(it -> it.on() && it.key().kind() == AdminSetting.Kind.MAINTENANCE)
        .anyMatch(it -> lists(it, slot.resource()));
  }

  /** Whether the line, or a resource of it, is disabled. */
  public boolean isDisabled(Group line) {
    return state.settings().stream()
        .filter(it -> it.on() && it.key().kind() == AdminSetting.Kind.DISABLED)
        .anyMatch(it -> covers(it, line));
  }

  public boolean isInStandby(NodeName node) {
    return activeSettings()
        .contains(new AdminSetting.SettingKey(AdminSetting.Kind.STANDBY, node.text()));
  }

  /**
   * Whether the present or last maintenance of one of these targets covers the line.
   *
   * @param targets checksums, as in {@link AdminState#unprobed}
   */
  public boolean isAmongMaintenanceTargets(Group line, Set<String> targets) {
    return targetsOf(line).stream().map(ConfigChecksums::checksum).anyMatch(targets::contains)
        || state.settings().stream()
            .filter(it -> it.key().kind() == AdminSetting.Kind.MAINTENANCE)
            .filter(it -> targets.contains(ConfigChecksums.checksum(it.key().target())))
            .anyMatch(it -> covers(it, line));
  }

  private static boolean covers(AdminSetting setting, Group line) {
    return targetsOf(line).contains(setting.key().target())
        || line.resources().stream().anyMatch(it -> lists(setting, it));
  }

  /** See {@link AdminSetting.SettingKey#target}. */
  private static List<String> targetsOf(Group line) {
    return List.of(
        AdminSetting.CLUSTER, "=" + line.name(), line.resources().getFirst().key().what());
  }

  private static boolean lists(AdminSetting setting, Resource resource) {
    return setting
        .resources()
        .contains(ConfigChecksums.checksum(ResourceIdentity.of(resource).name()));
  }

  /** Whether the setting was switched on before {@code time} and is still on. */
  public boolean wasActiveBefore(AdminSetting.Kind kind, String target, long time) {
    return !onSince.isEmpty()
        && onSince.getOrDefault(new AdminSetting.SettingKey(kind, target), Long.MAX_VALUE) < time;
  }
}
