package heartbeat4j.protocol.model.resource;

import static heartbeat4j.protocol.model.Invariants.check;

import java.util.Collection;

/** The key of a resource group: the first resource of its haresources line, as written. */
public record GroupName(String text) implements Comparable<GroupName> {
  public GroupName {
    check(!text.isEmpty(), "empty group name");
  }

  @Override
  public int compareTo(GroupName other) {
    return text.compareTo(other.text);
  }

  @Override
  public String toString() {
    return text;
  }

  /** The error message for a group name that is not in haresources. */
  public String notFoundMessage(Collection<GroupName> groups) {
    return "there is no group %s; haresources has %s".formatted(this, groups);
  }
}
