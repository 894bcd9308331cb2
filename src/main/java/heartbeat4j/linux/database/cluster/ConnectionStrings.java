package heartbeat4j.linux.database.cluster;

import heartbeat4j.protocol.model.NodeName;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Builds the connection strings of libpq. None contains the password. */
public final class ConnectionStrings {
  /** The role with which the nodes connect to each other. */
  public static final String ROLE = "heartbeat_replication";

  private static final Pattern ADDRESS = Pattern.compile("\\[?([\\w.:%-]+)]?:([0-9]{1,5})");
  private static final Pattern HOST_AND_PORT = Pattern.compile("host=(\\S+) port=([0-9]+) ");

  /**
   * Overrides the operator's settings that change how SQL is read, run or printed. They outrank
   * those of the server, a role and a database. With SQL_ASCII, the server converts no text.
   */
  private static final String OPTIONS =
      "-c standard_conforming_strings=on -c backslash_quote=safe_encoding -c array_nulls=on"
          + " -c transform_null_equals=off -c search_path=pg_catalog -c role=none"
          + " -c default_transaction_read_only=off"
          + " -c default_transaction_isolation=read\\ committed"
          + " -c statement_timeout=0 -c lock_timeout=0 -c idle_session_timeout=0"
          + " -c idle_in_transaction_session_timeout=0 -c jit=off -c work_mem=4MB"
          + " -c plan_cache_mode=auto -c max_parallel_workers_per_gather=0"
          + " -c stats_fetch_consistency=cache -c client_encoding=SQL_ASCII"
          + " -c client_min_messages=error -c quote_all_identifiers=off -c bytea_output=hex"
          + " -c DateStyle=ISO,MDY -c IntervalStyle=postgres -c TimeZone=GMT"
          + " -c extra_float_digits=1";

  /** Further ones that only a superuser may set, mostly to keep the sessions out of the log. */
  private static final String LOCAL_OPTIONS =
      " -c log_statement=none -c log_duration=off -c log_min_duration_statement=-1"
          + " -c log_min_duration_sample=-1 -c log_transaction_sample_rate=0"
          + " -c log_replication_commands=off -c log_min_messages=fatal"
          + " -c log_min_error_statement=panic -c lc_messages=C -c temp_file_limit=-1";

  /** The synchronisation of logical slots needs this after the value of {@link #upstream}. */
  public static final String WITH_DATABASE = " dbname=postgres";

  /** A rewind or copy has no time limit, so TCP must detect a source that has lost power. */
  private static final String KEEPALIVES =
      " connect_timeout=5 keepalives_idle=10 keepalives_interval=5 keepalives_count=3"
          + " tcp_user_timeout=25000";

  private ConnectionStrings() {}

  /** Connects as the cluster's owner, through the Unix socket. */
  public static String local(Postmaster postmaster) {
    return local(postmaster, options(postmaster.version()) + LOCAL_OPTIONS);
  }

  /** As {@link #local}, but with the operator's settings, whose files an override would hide. */
  public static String localWithoutOverrides(Postmaster postmaster) {
    return local(postmaster, "-c role=none");
  }

  private static String local(Postmaster postmaster, String options) {
    return "host=%s port=%d dbname=postgres application_name=%s options=%s"
        .formatted(
            quote(postmaster.socketDirectory()),
            postmaster.port(),
            quote("heartbeat (monitor)"),
            quote(options));
  }

  /** The value of primary_conninfo. */
  public static String upstream(PostgresqlInstance instance, String address, NodeName self)
      throws IOException {
    return remote(instance, address) + " application_name=" + ReplicaNames.applicationName(self);
  }

  /** Connects to the source of a comparison, rewind or copy, under a name that no node has. */
  public static String source(PostgresqlInstance instance, String address) throws IOException {
    return remote(instance, address)
        + " dbname=postgres application_name='heartbeat (copy)' options="
        + quote(options(instance.version()))
        + KEEPALIVES;
  }

  /** A server refuses a connection with a setting that it does not know. */
  private static String options(int version) {
    return OPTIONS + (version >= 17 ? " -c transaction_timeout=0" : "");
  }

  private static String remote(PostgresqlInstance instance, String address) throws IOException {
    Matcher matcher = ADDRESS.matcher(address);
    if (!matcher.matches()) {
      throw new IOException("\"" + address + "\" is not an address with a port");
    }
    return "host="
        + matcher.group(1)
        + " port="
        + matcher.group(2)
        + " user="
        + ROLE
        + " passfile="
        + quote(instance.passwordFile().toString());
  }

  /** The inverse of {@link #upstream}; empty for a value that the driver would not write. */
  public static String addressOf(String value, PostgresqlInstance instance, NodeName self)
      throws IOException {
    Matcher matcher = HOST_AND_PORT.matcher(value);
    String address = matcher.lookingAt() ? address(matcher.group(1), matcher.group(2)) : "";
    if (!ADDRESS.matcher(address).matches()) {
      return "";
    }
    String own = upstream(instance, address, self);
    return value.equals(own) || value.equals(own + WITH_DATABASE) ? address : "";
  }

  public static String address(String host, String port) {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }

  private static String quote(String value) {
    return "'" + value.replace("\\", "\\\\").replace("'", "\\'") + "'";
  }
}
