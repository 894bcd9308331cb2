package heartbeat4j.linux.database.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartbeat4j.linux.HelperProcess;
import heartbeat4j.linux.database.cluster.ConnectionStrings;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.PostgresqlInstance;
import heartbeat4j.linux.database.cluster.Postmaster;
import heartbeat4j.linux.database.cluster.ProgramErrors;
import heartbeat4j.linux.database.cluster.PsqlSession;
import heartbeat4j.protocol.model.NextStep;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.CatalogFault;
import heartbeat4j.protocol.replication.model.LogPosition;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Opens each database, and tests whether this host has the libraries, extensions, locales and
 * dictionaries that its catalog names. It loads no library, and keeps no session open.
 */
final class CatalogCheck {
  /**
   * After a fault or a new database, the next scan waits for this multiple of a scan's duration.
   */
  private static final int PAUSE_FACTOR = 25;

  /** If only the log has advanced, the next scan waits this long for each further database. */
  private static final Duration PAUSE_PER_DATABASE = Duration.ofSeconds(10);

  private static final int DATABASES_WITHOUT_PAUSE = 5;

  /** An idle replica's catalogs do not change, but a file may vanish unnoticed. */
  private static final Duration AGE_MAX = Duration.ofHours(1);

  /** The scan ends after so many, because each is sent to the other members. */
  private static final int FAULTS_MAX = 16;

  /** A planned move does not wait for a scan that has last taken longer. */
  private static final Duration QUICK_SCAN_MAX = Duration.ofSeconds(5);

  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final String OPENING = "opening";
  private static final String MISSING = "missing";

  /** psql prints this itself, so it does not follow the server's lc_messages. */
  private static final Pattern FAILED_STATEMENT = Pattern.compile("STATEMENT: +(.*)");

  /**
   * Prints what is missing; a collation or dictionary that does not work causes an error. Since
   * version 18, the server also searches its path for a function's library in $libdir, and has a
   * path for extensions, in which an empty value stands for the default.
   */
  private static final String SCRIPT =
      """
      SELECT DISTINCT 'missing', 'the library ' || probin FROM
        (SELECT DISTINCT probin, CASE WHEN current_setting('server_version_num')::int < 180000
          THEN probin ELSE regexp_replace(probin, '^[$]libdir/(?=[^/]*$)', '') END AS library
          FROM pg_proc WHERE prolang = 13 AND oid >= 16384) libraries
      WHERE LACKS_LIBRARY
      UNION ALL SELECT 'missing', 'the extension ' || extname FROM pg_extension
      WHERE NOT EXISTS (SELECT FROM string_to_table(coalesce(
          nullif(current_setting('extension_control_path', true), ''), '$system'), ':') place
        WHERE NOT (pg_stat_file(CASE place WHEN '$system' THEN :'sharedir' ELSE place END
          || '/extension/' || extname || '.control', true)).isdir)
      ORDER BY 2 DESC;
      SELECT format('SELECT ''a'' < ''b'' COLLATE %s', refobjid::regcollation) FROM pg_depend
      WHERE refclassid = 'pg_collation'::regclass
      UNION SELECT format('SELECT ts_lexize(%s, ''a'') IS NULL', oid) FROM pg_ts_dict
      WHERE oid >= 16384 AND dicttemplate < 16384 \\gexec
      """
          .replace(
              "LACKS_LIBRARY",
              lacksLibrary("current_setting('dynamic_library_path')", ":'libdir'"));

  private static final String DIRECTORIES =
      """
      SELECT max(setting) FILTER (WHERE name = 'PKGLIBDIR') AS libdir,
        max(setting) FILTER (WHERE name = 'SHAREDIR') AS sharedir FROM pg_config \\gset
      """;

  private Optional<Scan> last = Optional.empty();

  private record Scan(
      List<String> databases, LogPosition position, long endedAt, long nanos, List<Cause> causes) {}

  /**
   * Why a database does not work.
   *
   * @param object the database and what is missing or fails in it, without any text of the server
   */
  record Cause(String object, String sentence) {
    CatalogFault fault() {
      return new CatalogFault(object.hashCode(), sentence.hashCode());
    }
  }

  /** An SQL condition for the column "library". A name with a slash is not searched in the path. */
  static String lacksLibrary(String path, String libdir) {
    return """
    NOT EXISTS (SELECT FROM unnest('{.so,""}'::text[]) suffix,
      (SELECT place || '/' || library FROM string_to_table(%s, ':') place WHERE library !~ '/'
        UNION ALL SELECT library) candidates(file)
      WHERE NOT (pg_stat_file(replace(file, '$libdir', %s) || suffix, true)).isdir)
    """
        .formatted(path, libdir);
  }

  /** Makes the next evaluation scan the databases. */
  void invalidate() {
    last = Optional.empty();
  }

  void invalidateIfQuick() {
    last = last.filter(it -> it.nanos > QUICK_SCAN_MAX.toNanos());
  }

  /**
   * Returns the causes that the last scan has found, after a new one if that is due.
   *
   * @param databases their names, as hexadecimal bytes
   * @param position the catalogs may have changed if this has
   */
  List<Cause> findFaults(
      PostgresqlCluster cluster,
      Postmaster postmaster,
      List<String> databases,
      LogPosition position)
      throws IOException {
    if (last.filter(it -> !isOutdated(it, databases, position)).isEmpty()) {
      long start = System.nanoTime();
      List<Cause> causes = scan(cluster, postmaster, databases);
      if (!causes.isEmpty()) {
        // A database may have been dropped or locked meanwhile, so only a repeated failure counts.
        causes.retainAll(scan(cluster, postmaster, listDatabases(cluster, postmaster)));
      }
      long end = System.nanoTime();
      last = Optional.of(new Scan(databases, position, end, end - start, causes));
    }
    return last.get().causes;
  }

  static UnmetCondition describe(List<Cause> causes, PostgresqlInstance instance, NodeName self) {
    String more = causes.size() == 1 ? "" : "; and %d more".formatted(causes.size() - 1);
    // A running server does not find a new locale.
    NextStep remedy =
        HostChecks.runOn(self, instance.command("restart"))
            .precededBy("install what is missing, then ");
    return new UnmetCondition(
        UnmetCondition.Kind.DATABASE_UNUSABLE, causes.getFirst().sentence() + more, remedy);
  }

  private static boolean isOutdated(Scan scan, List<String> databases, LogPosition position) {
    long age = System.nanoTime() - scan.endedAt;
    boolean urgent = !scan.databases.equals(databases) || !scan.causes.isEmpty();
    long pause = PAUSE_PER_DATABASE.toNanos() * (databases.size() - DATABASES_WITHOUT_PAUSE);
    return age >= AGE_MAX.toNanos()
        || (urgent && age >= PAUSE_FACTOR * scan.nanos)
        || (!scan.position.equals(position) && age >= pause);
  }

  private static List<String> listDatabases(PostgresqlCluster cluster, Postmaster postmaster)
      throws IOException {
    return PsqlSession.runOnce(
            cluster, ConnectionStrings.local(postmaster), SessionCheck.DATABASES_QUERY, TIMEOUT)
        .stream()
        .map(List::getLast)
        .toList();
  }

  /** One psql process visits all databases. It exits at an error, and the next one continues. */
  private static List<Cause> scan(
      PostgresqlCluster cluster, Postmaster postmaster, List<String> databases) throws IOException {
    List<Cause> causes = new ArrayList<>();
    List<String> remaining = databases;
    while (!remaining.isEmpty() && causes.size() < FAULTS_MAX) {
      HelperProcess.Result result =
          PsqlSession.runScript(
              cluster, ConnectionStrings.local(postmaster), scriptFor(remaining), TIMEOUT);
      int current = 0;
      for (List<String> row : PsqlSession.rowsOf(result.text())) {
        if (row.getFirst().equals(OPENING)) {
          current = Integer.parseInt(row.getLast());
        } else if (row.getFirst().equals(MISSING)) {
          String name = nameOf(remaining.get(current));
          causes.add(new Cause(name + row.getLast(), name + " needs " + row.getLast()));
        }
      }
      if (result.succeeded()) {
        break;
      }
      String name = nameOf(remaining.get(current));
      causes.add(
          new Cause(
              name + failedStatement(result),
              name + ": " + ProgramErrors.describeWithDetail(result)));
      remaining = remaining.subList(current + 1, remaining.size());
    }
    return new ArrayList<>(causes.subList(0, Math.min(causes.size(), FAULTS_MAX)));
  }

  /** It names the collation or dictionary; empty if the database cannot be opened. */
  private static String failedStatement(HelperProcess.Result result) {
    Matcher statement = FAILED_STATEMENT.matcher(result.errors());
    return statement.find() ? statement.group(1) : "";
  }

  private static String scriptFor(List<String> databases) {
    StringBuilder script = new StringBuilder("\\set ECHO errors\n" + DIRECTORIES);
    for (int i = 0; i < databases.size(); i++) {
      script.append("\\echo '%s\\t%d'\n".formatted(OPENING, i)).append(connectTo(databases.get(i)));
      script.append(SCRIPT);
    }
    return script.toString();
  }

  /** The name is in hexadecimal, because a URI can name any database without quoting. */
  static String connectTo(String database) {
    return "\\connect -reuse-previous=on postgresql:///" + database.replaceAll("..", "%$0") + "\n";
  }

  private static String nameOf(String database) {
    return "database " + new String(HexFormat.of().parseHex(database), UTF_8);
  }
}
