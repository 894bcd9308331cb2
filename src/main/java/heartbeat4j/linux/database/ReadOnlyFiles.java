package heartbeat4j.linux.database;

import java.io.IOException;
import java.util.List;

/**
 * Keeps files that the server's user cannot write from breaking off a rewind. Those at the top of
 * the data directory, such as a protected postgresql.auto.conf, are set aside and survive it.
 */
record ReadOnlyFiles(PostgresqlCluster cluster) {
  private static final String UNLOCK =
      """
      find . -xdev ! -type l ! -writable \\( -type d -o -path './*/*' -o -name PG_VERSION \\) \\
        ! \\( -user "$(id -u)" -exec chmod u+w {} \\; \\) -print -quit
      """;
  private static final String SET_ASIDE =
      """
      find . -maxdepth 1 -type f ! -writable -exec sh -c 'mkdir -p "$0" && mv "$@" "$0"' "$1" {} +
      """;
  private static final String PUT_BACK =
      """
      [ ! -d "$1" ] || { find "$1" -type f -exec mv -f -t . {} +; rmdir "$1"; sync .; }
      """;

  /** Makes all other files writable, or fails while the data is intact. */
  void unlock() throws IOException {
    String file = run(UNLOCK).strip();
    if (!file.isEmpty()) {
      throw new IOException(
          cluster.dataDirectory().resolve(file).normalize()
              + " must be writable for the server's user");
    }
  }

  void setAside() throws IOException {
    run(SET_ASIDE);
  }

  void putBack() throws IOException {
    run(PUT_BACK);
  }

  private String run(String script) throws IOException {
    List<String> command =
        List.of(
            "env",
            "-C",
            cluster.dataDirectory().toString(),
            "sh",
            "-ec",
            script,
            "sh",
            cluster.sibling(".read-only").toString());
    return ProgramErrors.outputOf(
        "handling read-only files", cluster.asOwner(command).run(DataRewind.UNLIMITED));
  }
}
