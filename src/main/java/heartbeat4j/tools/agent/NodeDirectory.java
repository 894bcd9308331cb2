package heartbeat4j.tools.agent;

/**
 * The permissions of a directory, which also protect all files below it.
 *
 * @param name absolute, or relative to the directory of ha.cf
 * @param mode such as {@code rwxr-x---}
 */
public record NodeDirectory(String name, String mode, String owner, String group) {
  public boolean admitsGroup() {
    return mode.charAt(5) == 'x';
  }

  public boolean admitsOthers() {
    return mode.charAt(8) == 'x';
  }

  /** Whether only users who may enter the other, private directory can enter this one. */
  public boolean isAsPrivateAs(NodeDirectory other) {
    return !admitsOthers()
        && (!admitsGroup() || (other.admitsGroup() && group.equals(other.group)))
        && (owner.equals(other.owner) || owner.equals("root"));
  }
}
