package heartbeat4j.balancer.model;

import java.util.Optional;

/**
 * An optional JDBC driver for database health checks.
 *
 * @param remedy how to install the driver
 * @param url the JDBC URL, as a format for the server and the database
 * @param defaultQuery the default query
 */
public record SqlDriver(
    String file, String remedy, String className, String url, String defaultQuery) {
  private static final String DIRECTORY = "/usr/share/java/";

  public static Optional<SqlDriver> of(ServiceKind kind) {
    return switch (kind) {
      case MYSQL ->
          Optional.of(
              new SqlDriver(
                  DIRECTORY + "mariadb-java-client.jar",
                  "install MariaDB's JDBC driver at this path (Debian package: libmariadb-java)",
                  "org.mariadb.jdbc.Driver",
                  "jdbc:mariadb://%s/%s?allowPublicKeyRetrieval=true",
                  "SELECT 1"));
      case PGSQL ->
          Optional.of(
              new SqlDriver(
                  DIRECTORY + "postgresql.jar",
                  "install PostgreSQL's JDBC driver at this path"
                      + " (Debian package: libpostgresql-jdbc-java)",
                  "org.postgresql.Driver",
                  "jdbc:postgresql://%s/%s?gssEncMode=disable",
                  "SELECT 1"));
      case ORACLE ->
          Optional.of(
              new SqlDriver(
                  DIRECTORY + "ojdbc.jar",
                  "install Oracle's JDBC driver at this path",
                  "oracle.jdbc.OracleDriver",
                  "jdbc:oracle:thin:@%s:%s",
                  "SELECT 1 FROM dual"));
      default -> Optional.empty();
    };
  }
}
