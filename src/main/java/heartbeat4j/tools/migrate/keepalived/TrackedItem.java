package heartbeat4j.tools.migrate.keepalived;

import heartbeat4j.config.diagnostics.SourcePosition;
import heartbeat4j.tools.migrate.syntax.Statement;
import java.util.Optional;

/**
 * A script, process, file or interface that keepalived tracks and instances refer to by name.
 *
 * @param block the defining block; an interface has none
 * @param target the command, program or file; empty if ha.cf cannot hold it
 * @param settings the options of the generated directive, each with a leading space
 * @param weight the default weight of references
 * @param weightPlace the position of the weight statement
 * @param reverse whether the weight applies to the opposite result
 * @param initialValue the number that keepalived writes to a file at startup
 */
public record TrackedItem(
    SourcePosition place,
    Optional<Statement> block,
    Kind kind,
    String name,
    Optional<String> target,
    String settings,
    int weight,
    Optional<SourcePosition> weightPlace,
    boolean reverse,
    int initialValue) {
  /** The type of a tracked item. */
  public enum Kind {
    SCRIPT("track_script"),
    PROCESS("track_process"),
    FILE("track_file"),
    INTERFACE("track_interface");

    private final String keyword;

    Kind(String keyword) {
      this.keyword = keyword;
    }

    /** The keyword, which is the same in keepalived.conf and ha.cf. */
    public String keyword() {
      return keyword;
    }
  }

  static TrackedItem ofInterface(SourcePosition place, String device) {
    return new TrackedItem(
        place,
        Optional.empty(),
        Kind.INTERFACE,
        device,
        Optional.of(device),
        "",
        0,
        Optional.empty(),
        false,
        0);
  }

  /** The keyword and the name, which identify the item on its host. */
  public String title() {
    return kind.keyword() + " " + name;
  }
}
