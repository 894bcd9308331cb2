package heartbeat4j.linux.database.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The places that the operator has named for a cluster that is not in Debian's layout.
 *
 * @param programs the directory of the server's programs
 * @param units the systemd units that have started the server until then, with their suffix
 */
public record NamedLayout(String programs, String data, List<String> units) {
  /** These need no quoting in a shell, a unit or postgresql.conf. */
  private static final String PATH = "(/[\\w.+@-]+)+";

  private static final String UNIT = "\\w[\\w.@-]{0,200}\\.service";

  public NamedLayout {
    units = List.copyOf(units);
  }

  /** The first path or unit that is not valid. */
  public Optional<String> findInvalid() {
    return Stream.concat(
            Stream.of(programs, data).filter(it -> it.length() > 1000 || !it.matches(PATH)),
            units.stream().filter(it -> !it.matches(UNIT)))
        .findFirst();
  }

  /** Empty if the file does not exist. Only root can change it or its directory. */
  static Optional<NamedLayout> read(Path file) throws IOException {
    if (!PathStamp.exists(file)) {
      return Optional.empty();
    }
    List<String> lines = Files.readAllLines(file);
    NamedLayout layout =
        lines.size() < 2
            ? new NamedLayout("", "", lines)
            : new NamedLayout(lines.get(0), lines.get(1), lines.subList(2, lines.size()));
    if (layout.findInvalid().isPresent()) {
      throw new IOException(file + " is damaged; copy it from another data node");
    }
    return Optional.of(layout);
  }

  /** The text that {@link #read} takes. */
  public String format() {
    return String.join("\n", programs, data, String.join("\n", units)).strip() + "\n";
  }
}
