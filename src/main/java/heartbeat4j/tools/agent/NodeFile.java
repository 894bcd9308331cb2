package heartbeat4j.tools.agent;

import java.util.Locale;

/**
 * A file as it travels between nodes.
 *
 * @param text one character for each byte; for a symbolic link, its target
 * @param mode such as {@code rw-r--r--}
 * @param owner empty for the user who writes the file, as is the group
 */
public record NodeFile(Kind kind, String text, String mode, String owner, String group) {
  public static final NodeFile MISSING = new NodeFile(Kind.MISSING, "", "", "", "");

  /** Installing a missing file deletes the present one. */
  public enum Kind {
    REGULAR,
    LINK,
    MISSING
  }

  public static NodeFile of(String text, String mode) {
    return new NodeFile(Kind.REGULAR, text, mode, "", "");
  }

  public NodeFile withText(String changed) {
    return new NodeFile(kind, changed, mode, owner, group);
  }

  public boolean exists() {
    return kind != Kind.MISSING;
  }

  /** Omits the text, which may be secret. */
  @Override
  public String toString() {
    return kind == Kind.REGULAR
        ? "%s %s:%s".formatted(mode, owner, group)
        : kind.name().toLowerCase(Locale.ROOT);
  }
}
