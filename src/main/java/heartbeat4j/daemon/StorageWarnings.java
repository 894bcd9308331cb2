package heartbeat4j.daemon;

import heartbeat4j.config.model.Configuration;
import heartbeat4j.protocol.membership.VersionFloor;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Exclusivity;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.policy.StorageConflict;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import heartbeat4j.protocol.model.status.HelperStatus;
import heartbeat4j.protocol.model.status.StatusDocument.Helper;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The rows of the status about storage that the loaded files or an older peer put at risk. */
final class StorageWarnings {
  private static final String NAME = "storage";

  private StorageWarnings() {}

  static List<Helper> of(Configuration configuration, Map<NodeName, String> peerVersions) {
    Policy policy = configuration.policy();
    List<Helper> rows = new ArrayList<>();
    StorageConflict.of(policy).stream()
        .findFirst()
        .map(it -> Helper.failed(Code.STORAGE_CONFLICT, NAME, HelperStatus.UNSAFE, describe(it)))
        .ifPresent(rows::add);
    Exclusivity exclusivity = policy.fencing().exclusivity();
    List<Resource> exclusive =
        policy.groups().stream()
            .flatMap(it -> it.resources().stream())
            .filter(exclusivity::includes)
            .toList();
    if (exclusive.isEmpty()
        || peerVersions.isEmpty()
        || configuration.guarantee().protectsStorage()) {
      return rows;
    }
    exclusive.stream()
        .filter(exclusivity::isUnacknowledged)
        .findFirst()
        .map(it ->
            "without fencing, %s fails over from a silent node only after ha fence-confirm"
                .formatted(ResourceIdentity.of(it).name()))
        .map(it -> Helper.healthy(NAME, HelperStatus.READY, it))
        .ifPresent(rows::add);
    peerVersions.entrySet().stream()
        .filter(it ->
            !policy.quorum().isWitness(it.getKey())
                && VersionFloor.takesStorageOnSilence(it.getValue()))
        .findFirst()
        .map(it ->
            "%s runs %s, which takes the storage over whenever this node falls silent"
                .formatted(it.getKey(), it.getValue()))
        .map(it -> Helper.failed(Code.STORAGE_PEER_UNSAFE, NAME, HelperStatus.UNSAFE, it))
        .ifPresent(rows::add);
    return rows;
  }

  private static String describe(StorageConflict conflict) {
    return switch (conflict.kind()) {
      case ON_TWO_NODES -> conflict.subject() + " is in lines of two nodes, and active on both";
      case MOUNTED_BELOW ->
          "the unmount of %s takes another group's file system with it"
              .formatted(conflict.subject());
    };
  }
}
