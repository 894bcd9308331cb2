package heartbeat4j.linux.database.data;

import static heartbeat4j.linux.database.cluster.PostgresqlConfig.AUTO_FILE;

import heartbeat4j.linux.database.cluster.PathStamp;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.ProgramErrors;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Carries entries of the data directory across a rewind or a copy, by moving them to a sibling and
 * back. The rewind marker exists meanwhile, so that no server starts without them. After a power
 * failure they wait in that sibling for the next copy.
 */
public record HostFiles(PostgresqlCluster cluster, Set<String> names) {
  private static final String SETTINGS =
      "ssl_\\w+_(file|dir|command)|krb_server_keyfile|hba_file|ident_file|log_directory";

  /** These always come from the source, whatever the configuration names in them. */
  private static final String DATA =
      "base|global|pg_(commit_ts|dynshmem|logical|multixact|notify|replslot|serial|snapshots|stat"
          + "|stat_tmp|subtrans|tblspc|twophase|wal|xact)";

  private static final String UNLOCK =
      """
      for it; do shift; set -- "$@" -path "./$it" -prune -o; done
      find . -xdev "$@" ! -type l ! -writable \\
        \\( -type d -o -path './*/*' -o -name PG_VERSION \\) \\
        ! \\( -user "$(id -u)" -exec chmod u+w {} \\; \\) -print -quit
      """;

  private static final String UNLOCK_ENTRIES =
      """
      for it; do
        [ ! -d "$it" ] || [ -L "$it" ] || [ -w "$it" ] || chmod u+w "./$it" || exec echo "$it"
      done
      """;

  /** A read-only file would break off a rewind. */
  private static final String ADD_READ_ONLY =
      """
      for it in * .*; do [ ! -f "$it" ] || [ -w "$it" ] || set -- "$@" "$it"; done
      """;

  /** After an interruption, an entry that is in both places has come from the source. */
  private static final String SET_ASIDE =
      """
      exists() { [ -e "$1" ] || [ -L "$1" ]; }
      for it; do
        exists "$it" && { [ -L "$it" ] || ! mountpoint -q "./$it"; } || continue
        %b || rm -rf "$0/$it"
        exists "$0/$it" || mv "./$it" "$0"
      done
      sync "$0" .
      """;

  private static final String PUT_BACK =
      """
      find "$0" -mindepth 1 -maxdepth 1 -printf '%f\\n' \\
        -exec sh -ec 'for it; do rm -rf "./${it##*/}"; mv "$it" .; done' sh {} +
      sync . "$0"
      """;

  /** The symbolic links, postgresql.auto.conf, and the entries that hold a configured path. */
  public static HostFiles of(PostgresqlCluster cluster) throws IOException {
    Path data = cluster.dataDirectory();
    List<Path> paths = new ArrayList<>(cluster.owns(data) ? cluster.files().list(data) : List.of());
    paths.removeIf(it -> !Files.isSymbolicLink(it));
    Stream.of("server.crt", "server.key", "log").map(data::resolve).forEach(paths::add);
    cluster.config().stamps().forEach(it -> paths.add(it.path()));
    cluster.config().operators().assignments().stream()
        .filter(it -> it.name().matches(SETTINGS))
        .flatMap(
            it -> Stream.of(it.value().split(it.name().endsWith("command") ? "[ '\"<]" : "^FILE:")))
        .filter(Charset.forName(System.getProperty("native.encoding")).newEncoder()::canEncode)
        .forEach(it -> paths.add(data.resolve(it)));
    Set<String> names = new TreeSet<>();
    for (Path path : paths) {
      Stream.of(path.normalize(), path.toFile().getCanonicalFile().toPath())
          .filter(it -> it.startsWith(data) && !it.equals(data))
          .map(it -> it.getName(data.getNameCount()).toString())
          .filter(it -> !it.matches(DATA))
          .forEach(names::add);
    }
    return new HostFiles(cluster, names);
  }

  /** Makes the entries movable, and all else writable for pg_rewind, or fails with intact data. */
  void unlock(boolean forRewind) throws IOException {
    String file = run(UNLOCK_ENTRIES + (forRewind ? UNLOCK : "")).strip();
    if (!file.isEmpty()) {
      throw new IOException(
          cluster.dataDirectory().resolve(file).normalize()
              + " must be writable for the server's user");
    }
  }

  /** A node that is new to a database gets the source's ALTER SYSTEM values, and its own win. */
  void mergeSettingsInto(Path copy) throws IOException {
    String own = cluster.read(cluster.dataDirectory().resolve(AUTO_FILE)).orElse("");
    String merged = cluster.read(copy.resolve(AUTO_FILE)).orElse("") + "\n" + own;
    cluster.write(copy.resolve(AUTO_FILE), merged, PostgresqlCluster.PRIVATE_MODE);
    names.remove(AUTO_FILE);
  }

  /** Also creates the rewind marker, which the caller removes after {@link #putBack}. */
  public void setAside(boolean forRewind) throws IOException {
    boolean interrupted = PathStamp.exists(cluster.rewindMarker());
    if (!PathStamp.exists(store())) {
      cluster.files().createDirectory(store(), "rwx------");
    }
    if (!interrupted) {
      cluster.createRewindMarker();
    }
    run((forRewind ? ADD_READ_ONLY : "") + SET_ASIDE.formatted(interrupted));
  }

  /** Gives the former data hard links to the entries, as far as the server's user may. */
  void linkInto(Path former) throws IOException {
    cluster.asOwner(List.of("cp", "-alT", "" + store(), "" + former)).run(DataRewind.UNLIMITED);
  }

  /** Returns the names of the entries. */
  List<String> putBack() throws IOException {
    List<String> moved = PathStamp.exists(store()) ? run(PUT_BACK).lines().toList() : List.of();
    cluster.files().delete(store());
    return moved;
  }

  private Path store() {
    return cluster.sibling(".host-files");
  }

  /** A directory that is missing, or that belongs to root, has nothing that could be moved. */
  private String run(String script) throws IOException {
    if (!cluster.owns(cluster.dataDirectory())) {
      return "";
    }
    List<String> command = new ArrayList<>(List.of("env", "-C", "" + cluster.dataDirectory()));
    command.addAll(List.of("sh", "-ec", script, store().toString()));
    command.addAll(names);
    return ProgramErrors.outputOf(
        "keeping this host's files", cluster.asOwner(command).run(DataRewind.UNLIMITED));
  }
}
