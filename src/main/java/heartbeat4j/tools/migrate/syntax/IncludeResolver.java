package heartbeat4j.tools.migrate.syntax;

import java.util.List;
import java.util.Optional;

/** Supplies the text of included files and of scripts. */
public interface IncludeResolver {
  /** Nothing is included. */
  IncludeResolver NONE = (_, _) -> List.of();

  /**
   * An included file and its text.
   *
   * @param problem why it cannot be read
   */
  record Source(String file, String text, Optional<String> problem) {
    public Source(String file, String text) {
      this(file, text, Optional.empty());
    }
  }

  /**
   * The files that match a pattern, sorted by name.
   *
   * @param includingFile the including file; a relative pattern is resolved against its directory
   */
  List<Source> findMatching(String pattern, String includingFile);

  /** The text of the script at that absolute path; empty if there is none or it cannot be read. */
  default Optional<String> readScript(String path) {
    return Optional.empty();
  }

  /** Returns a text that is equal for all paths of one file. */
  default String identify(String file) {
    return file;
  }
}
