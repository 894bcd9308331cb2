package heartbeat4j.linux.database.check;

/** Builds the SQL conditions that search for a file in the places where the server does. */
final class SearchPaths {
  private SearchPaths() {}

  /** The parameters are SQL expressions. A name with a slash is not searched for in the path. */
  static String lacksLibrary(String name, String path, String libdir) {
    return """
    NOT EXISTS (SELECT FROM unnest('{.so,""}'::text[]) suffix,
      (SELECT place || '/' || %1$s FROM string_to_table(%2$s, ':') place WHERE %1$s !~ '/'
        UNION ALL SELECT %1$s) candidates(file)
      WHERE NOT (pg_stat_file(replace(file, '$libdir', %3$s) || suffix, true)).isdir)
    """
        .formatted(name, path, libdir);
  }

  /** PostgreSQL 18 has introduced the setting; an empty value stands for the default. */
  static String lacksExtension(String name, String sharedir) {
    return """
    NOT EXISTS (SELECT FROM string_to_table(coalesce(
        nullif(current_setting('extension_control_path', true), ''), '$system'), ':') place
      WHERE NOT (pg_stat_file(CASE place WHEN '$system' THEN %s ELSE place END
        || '/extension/' || %s || '.control', true)).isdir)
    """
        .formatted(sharedir, name);
  }
}
