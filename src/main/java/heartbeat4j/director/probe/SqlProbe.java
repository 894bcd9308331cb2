package heartbeat4j.director.probe;

import heartbeat4j.director.model.ServerCheck.Account;
import heartbeat4j.director.model.ServerCheck.Talk;
import heartbeat4j.director.model.ServiceKind;
import heartbeat4j.director.model.SqlDriver;
import heartbeat4j.director.probe.ProbeRunner.Found;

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
    private static final String FRAME = "(?s)^.*\\(conn=\\d+\\) |\\s+Current charset is .*";

    private static final Map<ServiceKind, Driver> DRIVERS = new EnumMap<>(ServiceKind.class);

    private SqlProbe() {}

    static Found look(Talk talk, ProbeSockets sockets) throws Exception {
        return ScopedValue.where(CurrentSockets.LOOK, sockets).call(() -> look(talk));
    }

    private static Found look(Talk talk) throws Exception {
        SqlDriver driver = SqlDriver.of(talk.kind()).orElseThrow();
        String query = talk.request().isEmpty() ? driver.usual() : talk.request();
        Account account = talk.account();
        Properties properties = new Properties();
        properties.put("user", account.login());
        properties.put("password", account.password());
        properties.put("socketFactory", CurrentSockets.class.getName());
        // Oracle's driver has no socketFactory property, so it needs its own timeouts.
        String limit = "" + talk.timeout().toMillis();
        properties.put("oracle.net.CONNECT_TIMEOUT", limit);
        properties.put("oracle.jdbc.ReadTimeout", limit);
        String url = driver.url().formatted(talk.server(), account.database());
        try (Connection connection = load(talk.kind(), driver).connect(url, properties);
                Statement statement = connection.createStatement()) {
            statement.setMaxRows(1);
            try (ResultSet rows = statement.executeQuery(query)) {
                return rows.next()
                        ? Found.good("the query returned a row")
                        : Found.bad("the query returned no rows");
            }
        } catch (SQLException e) {
            String said = String.valueOf(e.getMessage()).replaceAll(FRAME, "");
            throw new SQLException(said, e);
        }
    }

    private static synchronized Driver load(ServiceKind kind, SqlDriver driver) throws Exception {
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
