package heartbeat4j.linux.database.check;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartbeat4j.linux.HelperProcess;
import heartbeat4j.linux.database.cluster.ConnectionStrings;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.Postmaster;
import heartbeat4j.linux.database.cluster.ProgramErrors;
import heartbeat4j.linux.database.cluster.PsqlSession;
import heartbeat4j.linux.database.cluster.ReplicationMembers;
import heartbeat4j.linux.database.settings.ListenAddresses;
import heartbeat4j.linux.database.settings.SharedFiles;
import heartbeat4j.protocol.model.NextStep;
import heartbeat4j.protocol.replication.model.ServerReadiness;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.macs.HMac;
import org.bouncycastle.crypto.params.KeyParameter;

/** Opens a new session, and lets the server examine its own configuration. */
public record SessionCheck(
    PostgresqlCluster cluster, Postmaster postmaster, ReplicationMembers members) {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private static final Pattern AUTHENTICATION = Pattern.compile("password|pg_hba|[Aa]uthenti");

  /**
   * The first error in the files, and whether a reload would still apply the other settings. A
   * setting that merely needs a restart counts as an error here too.
   */
  public static final String SETTINGS_QUERY =
      """
      WITH settings AS (SELECT * FROM pg_file_settings)
      SELECT 'setting', EXISTS (SELECT FROM settings WHERE applied),
        concat_ws(' line ', sourcefile, sourceline) || ': ' || concat_ws(': ', name, error)
      FROM settings WHERE error IS NOT NULL ORDER BY sourcefile IS NULL, seqno LIMIT 1;
      """;

  /** The limit -2 marks a database whose removal was interrupted. */
  static final String DATABASES_QUERY =
      """
      SELECT 'database', encode(textsend(datname), 'hex') FROM pg_database
      WHERE datallowconn AND datconnlimit <> -2 ORDER BY oid;
      """;

  /**
   * Each row begins with its kind, or with the name of a {@link ServerReadiness.Aspect}. Reading
   * pg_file_settings sets pending_restart without a reload. That flag stays when its line is
   * removed. Data with checksums needs no restart for the managed wal_log_hints, and the daemon
   * itself restarts a replica for its timeline. The row "pending" also counts the files that wait
   * for the archiver; a server without an archiver can have stale status files.
   */
  private static final String QUERY =
      SETTINGS_QUERY
          + """
          SELECT 'rule', coalesce(to_jsonb(r) ->> 'file_name', current_setting('hba_file'))
            || ' line ' || line_number || coalesce(': ' || error, '')
          FROM pg_hba_file_rules r WHERE type IS NULL LIMIT 1;
          SELECT 'rule', coalesce(to_jsonb(m) ->> 'file_name', current_setting('ident_file'))
            || ' line ' || line_number || ': ' || error
          FROM pg_ident_file_mappings m WHERE error IS NOT NULL LIMIT 1;
          SELECT 'RULES', sha256(textsend(array_agg((type, database, user_name, address, netmask,
            auth_method, options))::text)) FROM pg_hba_file_rules WHERE type IS NOT NULL;
          SELECT 'RULES', sha256(textsend(array_agg((map_name, sys_name, pg_username))::text))
          FROM pg_ident_file_mappings;
          SELECT 'LISTENER', current_setting('port'), current_setting('ssl'),
            current_setting('listen_addresses');
          WITH files AS (SELECT DISTINCT ON (1) lower(name) AS name, setting FROM pg_file_settings
            ORDER BY 1, seqno DESC),
          path AS (SELECT coalesce((SELECT setting FROM files WHERE name = 'dynamic_library_path'),
            '$libdir') AS places, setting AS libdir FROM pg_config WHERE name = 'PKGLIBDIR'),
          missing AS (SELECT name, library AS file
            FROM files, path, string_to_table(setting, ',') item, btrim(item, ' "') library
            WHERE name = 'shared_preload_libraries' AND library <> '' AND %s
            UNION ALL SELECT name, current_setting(name)
            FROM unnest('{ssl_cert_file,ssl_key_file}'::text[]) name
            WHERE EXISTS (SELECT FROM files WHERE name = 'ssl' AND setting ~* '^(on|t|y|1)')
              AND pg_stat_file(current_setting(name), true) IS NULL)
          SELECT 'file', name || ' names ' || file || ', which does not exist' FROM missing
          UNION ALL SELECT 'SESSION_SETTINGS', string_agg(translate(
            coalesce(files.setting, boot_val), ' ', ''), ';' ORDER BY name)
          FROM pg_settings LEFT JOIN files USING (name) WHERE name IN ('search_path',
            'default_transaction_read_only', 'shared_preload_libraries',
            'session_preload_libraries');
          SELECT 'COLLATIONS', oid, pg_database_collation_actual_version(oid) FROM pg_database
          WHERE datcollversion <> pg_database_collation_actual_version(oid) ORDER BY oid;
          SELECT 'pending', string_agg(name, ', '), CASE WHEN current_setting('archive_mode')
              IN ('always', CASE WHEN NOT pg_is_in_recovery() THEN 'on' END)
            THEN (SELECT count(*) FROM pg_ls_archive_statusdir() WHERE name ~ '[.]ready$')
            ELSE 0 END
          FROM pg_settings WHERE pending_restart
            AND name <> 'recovery_target_timeline'
            AND (source = 'configuration file' AND setting IS DISTINCT FROM boot_val
              OR lower(name) IN (SELECT lower(name) FROM pg_file_settings))
            AND name NOT IN (SELECT name FROM pg_file_settings WHERE name = 'wal_log_hints'
              AND sourcefile ~ '/zz-heartbeat[^/]*$' AND current_setting('data_checksums') = 'on');
          """
          + DATABASES_QUERY;

  /**
   * What the session has shown.
   *
   * @param settings as in {@link ServerReadiness}
   * @param databases the names of those that accept connections, as hexadecimal bytes
   * @param unarchivedFiles those in the server's own log directory; absent without a session
   */
  public record Findings(
      List<UnmetCondition> unmet,
      SortedMap<ServerReadiness.Aspect, Long> checksums,
      SortedMap<Integer, String> settings,
      List<String> databases,
      OptionalLong unarchivedFiles) {}

  public Findings run() throws IOException {
    String address = members.host().orElse("").replaceFirst("%.*", "");
    String query =
        QUERY.formatted(CatalogCheck.lacksLibrary("places", "libdir"))
            + SettingConflicts.WITH_MEMORY
            + SettingConflicts.WITH_DATA
            + SettingConflicts.WITH_REPLICATION.formatted(address)
            + LoweredCommits.QUERY
            + UnreplicatedObjects.query(cluster);
    HelperProcess.Result result =
        PsqlSession.attempt(cluster, ConnectionStrings.local(postmaster), query, TIMEOUT);
    if (!result.succeeded()) {
      return new Findings(
          List.of(describeRefusal(ProgramErrors.describeWithDetail(result))),
          new TreeMap<>(),
          new TreeMap<>(),
          List.of(),
          OptionalLong.empty());
    }

    List<List<String>> rows = PsqlSession.rowsOf(result.output());
    SortedMap<ServerReadiness.Aspect, Long> checksums = new TreeMap<>();
    SortedMap<Integer, String> settings = new TreeMap<>();
    Optional<String> key = cluster.read(cluster.instance().passwordFile()).map(String::strip);
    if (key.isPresent()) {
      Map<String, String> values = new SharedFiles(cluster).values();
      for (ServerReadiness.Aspect aspect : ServerReadiness.Aspect.values()) {
        Object facts =
            switch (aspect) {
              case SETTINGS -> values;
              case LISTENER ->
                  select(rows, aspect.name()).stream().map(SessionCheck::countAddresses).toList();
              case PASSWORD, RULES, SESSION_SETTINGS, COLLATIONS -> select(rows, aspect.name());
            };
        checksums.put(aspect, checksum(key.get(), facts.toString()));
      }
      values.forEach((name, value) ->
          settings.put((int) checksum(key.get(), name + "=" + value) & 0xffff, name));
    }
    List<String> databases = select(rows, "database").stream().map(List::getLast).toList();
    OptionalLong unarchived =
        select(rows, "pending").stream().mapToLong(it -> Long.parseLong(it.getLast())).findAny();
    return new Findings(findUnmetConditions(rows), checksums, settings, databases, unarchived);
  }

  /** Each node may list its own address, so only the number of addresses is compared. */
  private static List<String> countAddresses(List<String> row) {
    ListenAddresses addresses = ListenAddresses.parse(row.get(3));
    int count = addresses.hasWildcard() ? -1 : addresses.entries().size();
    return List.of(row.get(0), row.get(1), row.get(2), Integer.toString(count));
  }

  private List<UnmetCondition> findUnmetConditions(List<List<String>> rows) throws IOException {
    List<UnmetCondition> unmet = new ArrayList<>();
    for (List<String> row : select(rows, "setting")) {
      examineSetting(row).ifPresent(unmet::add);
    }
    for (List<String> row : select(rows, "rule")) {
      unmet.add(
          new UnmetCondition(
              UnmetCondition.Kind.RESTART_WOULD_FAIL,
              row.get(1),
              runHere("correct that line, then ", "reload")));
    }
    for (List<String> row : select(rows, "file")) {
      unmet.add(
          new UnmetCondition(
              UnmetCondition.Kind.RESTART_WOULD_FAIL,
              row.get(1),
              runHere("install that file or correct the setting, then ", "reload")));
    }
    for (List<String> row : select(rows, "conflict")) {
      unmet.add(
          new UnmetCondition(
              UnmetCondition.Kind.RESTART_WOULD_FAIL,
              row.get(1),
              "raise that setting on " + members.self() + ", or remove those objects"));
    }
    for (List<String> row : select(rows, "memory")) {
      String remedy = "lower that setting on " + members.self();
      unmet.add(new UnmetCondition(UnmetCondition.Kind.RESTART_WOULD_FAIL, row.get(1), remedy));
    }
    for (List<String> row : select(rows, "refused")) {
      unmet.add(
          new UnmetCondition(
              UnmetCondition.Kind.REPLICATION_REFUSED,
              "%s line %s refuses the replicas".formatted(cluster.rulesFile(), row.get(1)),
              "move that rule behind the managed block; if it is in that block, turn ssl on, or"
                  + " remove your hostssl and hostnossl rules"));
    }
    select(rows, UnreplicatedObjects.ROW)
        .forEach(it -> unmet.add(UnreplicatedObjects.describe(it, members.self(), psql())));
    for (List<String> row : select(rows, "pending")) {
      if (!row.get(1).isEmpty()) {
        NextStep remedy = HostChecks.adviseRestart(cluster.instance());
        unmet.add(new UnmetCondition(UnmetCondition.Kind.RESTART_PENDING, row.get(1), remedy));
      }
    }
    LoweredCommits.describe(select(rows, LoweredCommits.ROW), members.self(), psql())
        .ifPresent(unmet::add);
    return unmet;
  }

  private UnmetCondition describeRefusal(String cause) {
    NextStep remedy =
        AUTHENTICATION.matcher(cause).find()
            ? runHere(
                "let postgres log in without a password (local all postgres peer), then ", "reload")
            : runHere("remove that cause; if the warning stays, ", "restart");
    return new UnmetCondition(UnmetCondition.Kind.NO_SESSION, cause, remedy);
  }

  /** The error in a row of {@link #SETTINGS_QUERY}, if it makes the server ignore every reload. */
  public static Optional<String> findFatalError(List<String> row) {
    return Optional.of(row.get(2)).filter(_ -> row.get(1).equals("f"));
  }

  private Optional<UnmetCondition> examineSetting(List<String> row) throws IOException {
    NextStep remedy = runHere("correct that setting, then ", "reload");
    Optional<String> fatal = findFatalError(row);
    if (fatal.isPresent()) {
      return Optional.of(
          new UnmetCondition(UnmetCondition.Kind.RELOAD_IGNORED, fatal.get(), remedy));
    }
    HelperProcess.Result start = cluster.showSetting("port");
    return start.succeeded()
        ? Optional.empty()
        : Optional.of(
            new UnmetCondition(
                UnmetCondition.Kind.RESTART_WOULD_FAIL,
                ProgramErrors.describeSettingError(start),
                remedy));
  }

  private String psql() {
    return cluster.psqlCommand() + " -p " + postmaster.port();
  }

  private NextStep runHere(String first, String action) {
    return HostChecks.runOn(members.self(), cluster.instance().command(action)).precededBy(first);
  }

  private static List<List<String>> select(List<List<String>> rows, String kind) {
    return rows.stream().filter(it -> it.size() > 1 && it.getFirst().equals(kind)).toList();
  }

  /** The files can hold a password, and reports are not encrypted, so the checksums have a key. */
  private static long checksum(String key, String text) {
    HMac mac = new HMac(new SHA256Digest());
    mac.init(new KeyParameter(key.getBytes(ISO_8859_1)));
    byte[] bytes = text.getBytes(ISO_8859_1);
    byte[] checksum = new byte[mac.getMacSize()];
    mac.update(bytes, 0, bytes.length);
    mac.doFinal(checksum, 0);
    return ByteBuffer.wrap(checksum).getLong();
  }
}
