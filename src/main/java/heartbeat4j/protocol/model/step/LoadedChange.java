package heartbeat4j.protocol.model.step;

import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * The configuration that a daemon has loaded, as far as {@code ha apply} makes it the same on all
 * nodes. Identifiers, file names and contents are short checksums.
 *
 * @param applied the last change in which this node took part
 * @param groups the lines of haresources
 * @param settings covers the lines of ha.cf that are the same on all nodes
 * @param files for the name of each script and other file that may have been copied, its content
 * @param definitions for each group, the names of the files that would decide what its resources
 *     are, whether they exist or not
 * @param hasPasswords whether a name or checksum may depend on a password
 */
public record LoadedChange(
    Optional<Applied> applied,
    List<Group> groups,
    String settings,
    SortedMap<String, String> files,
    SortedMap<GroupName, List<String>> definitions,
    boolean hasPasswords) {
  /**
   * The record that the command has left on this node.
   *
   * @param earlier the changes that this one supersedes
   * @param copied the names of the files that all nodes got
   */
  public record Applied(String id, SortedSet<String> earlier, SortedSet<String> copied) {}
}
