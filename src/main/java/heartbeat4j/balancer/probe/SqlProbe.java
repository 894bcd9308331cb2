package heartbeat4j.balancer.probe;

import heartbeat4j.balancer.model.ServerCheck.Credentials;
import heartbeat4j.balancer.model.ServerCheck.Exchange;
import heartbeat4j.balancer.model.ServiceKind;
import heartbeat4j.balancer.model.SqlDriver;
import heartbeat4j.balancer.probe.ProbeRunner.ProbeOutcome;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.EnumMap;
import java.util.Map;
import java.util.Properties;

/** The database health check: runs a query through an installed JDBC driver. */
final class SqlProbe {
  /** The text that MariaDB's driver adds around a server's error message. */
  private static final String DRIVER_DECORATION =
      "(?s)^.*\\(conn=\\d+\\) |\\s+Current charset is .*";

  private static final Map<ServiceKind, Driver> DRIVERS = new EnumMap<>(ServiceKind.class);

  private SqlProbe() {}

  static ProbeOutcome run(Exchange check, ProbeSockets sockets) throws Exception {
    return ScopedValue.where(CurrentSockets.CURRENT, sockets).call(() -> runQuery(check));
  }

  private static ProbeOutcome runQuery(Exchange check) throws Exception {
    SqlDriver driver = SqlDriver.of(check.kind()).orElseThrow();
    String query = check.request().isEmpty() ? driver.defaultQuery() : check.request();
    Credentials credentials = check.credentials();
    Properties properties = new Properties();
    properties.put("user", credentials.login());
    properties.put("password", credentials.password());
    properties.put("socketFactory", CurrentSockets.class.getName());
    // The check's deadline closes the socket; the drivers' own timeouts may be shorter.
    properties.put("connectTimeout", "0");
    properties.put("sslResponseTimeout", "0");
    // Oracle's driver has no socketFactory property, so it needs its own timeouts.
    String limit = "" + check.timeout().toMillis();
    properties.put("oracle.net.CONNECT_TIMEOUT", limit);
    properties.put("oracle.jdbc.ReadTimeout", limit);
    String url = driver.url().formatted(check.server(), credentials.database());
    try (Connection connection = loadDriver(check.kind(), driver).connect(url, properties);
        Statement statement = connection.createStatement()) {
      statement.setMaxRows(1);
      try (ResultSet rows = statement.executeQuery(query)) {
        return rows.next()
            ? ProbeOutcome.success("the query returned a row")
            : ProbeOutcome.failure("the query returned no rows");
      }
    } catch (SQLException e) {
      String message = String.valueOf(e.getMessage()).replaceAll(DRIVER_DECORATION, "");
      throw new SQLException(message, e);
    }
  }

  private static synchronized Driver loadDriver(ServiceKind kind, SqlDriver driver)
      throws Exception {
    Driver known = DRIVERS.get(kind);
    if (known == null) {
      URL[] jar = {Path.of(driver.file()).toUri().toURL()};
      // Never closed: later checks need the driver.
      URLClassLoader loader = new URLClassLoader(jar, SqlProbe.class.getClassLoader());
      known =
          Class.forName(driver.className(), true, loader)
              .asSubclass(Driver.class)
              .getDeclaredConstructor()
              .newInstance();
      DRIVERS.put(kind, known);
    }
    return known;
  }
}
