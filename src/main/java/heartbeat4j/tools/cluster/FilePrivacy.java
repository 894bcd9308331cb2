package heartbeat4j.tools.cluster;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.tools.agent.NodeDirectory;
import heartbeat4j.tools.agent.NodeFile;
import java.util.List;

/**
 * Keeps a copy as private as its original, which a directory may protect. A new directory gets the
 * permissions of the source's. An existing one may hold other files, so the copy is restricted
 * instead.
 */
record FilePrivacy(Coordinator coordinator, ClusterNode source) {
  void protect(ClusterNode peer, String name) {
    NodeFile original = peer.wanted.get(name);
    if (original.kind() != NodeFile.Kind.REGULAR) {
      return;
    }
    List<NodeDirectory> here = source.files.directoriesAbove(name, List.of());
    if (here.stream().allMatch(NodeDirectory::admitsOthers)) {
      return;
    }
    List<NodeDirectory> there = peer.files.directoriesAbove(name, here);
    peer.wantedDirectories.put(name, here.stream().filter(there::contains).toList());
    NodeFile copy = original;
    for (NodeDirectory directory : here) {
      if (!directory.admitsOthers()
          && there.stream().noneMatch(it -> it.isAsPrivateAs(directory))) {
        copy = restrict(copy, directory);
      }
    }
    peer.wanted.put(name, copy);
    if (!copy.equals(original) && !copy.equals(peer.present.get(name))) {
      coordinator.print(
          "%s: %s gets %s, because its directory is less private than on %s"
              .formatted(peer.name, ConfigText.printable(name), copy, source.name));
    }
  }

  /** The file with permissions that admit nobody whom the directory keeps out. */
  static NodeFile restrict(NodeFile file, NodeDirectory directory) {
    String owner = file.owner();
    String group = file.group();
    String groupMode = file.mode().substring(3, 6);
    if (!directory.admitsGroup()) {
      owner = owner.equals("root") ? owner : directory.owner();
      groupMode = "---";
    } else if (!group.equals(directory.group())) {
      group = directory.group();
      groupMode = file.mode().substring(6);
    }
    return new NodeFile(
        file.kind(), file.text(), file.mode().substring(0, 3) + groupMode + "---", owner, group);
  }
}
