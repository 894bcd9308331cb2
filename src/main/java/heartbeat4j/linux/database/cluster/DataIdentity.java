package heartbeat4j.linux.database.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognises a data directory that somebody has restored or replaced, by a token in that directory
 * and a copy of it in the configuration directory. Backup tools skip the token because of its name.
 * Its counter rises when the server starts or is stopped, so other copies of the directory become
 * outdated, whereas a directory that is merely moved to another disk does not.
 */
public record DataIdentity(PostgresqlCluster cluster) {
  private static final String EXPLANATION =
      "# heartbeat recognises a restored data directory by this file. Do not delete it.\n";
  private static final Pattern TOKEN = Pattern.compile("(?m)^([0-9a-f-]{36}) ([0-9]{1,18})$");

  private record Token(String node, long counter) {}

  /** False until the cluster has trusted a directory on this node, as after an upgrade. */
  public boolean isKnown() throws IOException {
    return read(expectedFile()).isPresent();
  }

  public boolean lacksTokenFile() throws IOException {
    return !PathStamp.exists(tokenFile());
  }

  /** The token is written before its copy, so it is read afterwards, and may be ahead. */
  public boolean isReplaced() throws IOException {
    Optional<Token> expected = read(expectedFile());
    return expected.isPresent()
        && read(tokenFile())
            .filter(it -> it.node.equals(expected.get().node))
            .filter(it -> it.counter >= expected.get().counter)
            .isEmpty();
  }

  /** Trusting the present directory makes all earlier copies of it outdated. */
  public void setTrusted(boolean trusted) throws IOException {
    // Both an inspection and an operation can write the files.
    synchronized (cluster.writeLock()) {
      Token last = read(expectedFile()).orElseGet(() -> new Token(UUID.randomUUID().toString(), 0));
      String text = EXPLANATION + (trusted ? last.node + " " + (last.counter + 1) + "\n" : "");
      cluster.write(tokenFile(), text, PostgresqlCluster.PRIVATE_MODE);
      if (trusted) {
        cluster.write(expectedFile(), text, PostgresqlCluster.PUBLIC_MODE);
      }
    }
  }

  /** Trusts a usable directory, unless it is replaced and its token has not merely been deleted. */
  public void renew(boolean tokenDeleted) {
    try {
      if (cluster.data().isUsable() && (tokenDeleted || !isReplaced())) {
        setTrusted(true);
      }
    } catch (IOException _) {
      // A full disk must prevent no start or stop. The log still reveals most restores.
    }
  }

  private Optional<Token> read(Path file) throws IOException {
    Matcher matcher = TOKEN.matcher(cluster.read(file).orElse(""));
    return matcher.find()
        ? Optional.of(new Token(matcher.group(1), Long.parseLong(matcher.group(2))))
        : Optional.empty();
  }

  private Path tokenFile() {
    return cluster.dataDirectory().resolve("pgsql_tmp.heartbeat");
  }

  private Path expectedFile() {
    return cluster.instance().configDirectory().resolve("heartbeat.identity");
  }
}
