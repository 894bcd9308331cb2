package heartbeat4j.linux.database;

import static heartbeat4j.protocol.model.Invariants.check;

/** Creates the driver for a {@code primary::DRIVER::INSTANCE} resource. */
public final class DatabaseDrivers {
  private DatabaseDrivers() {}

  /**
   * Returns a driver without any input or output.
   *
   * @param driver {@code postgresql}
   * @param instance the version and the name of a cluster, such as {@code 15/main}
   */
  public static DatabaseDriver open(String driver, String instance) {
    check(driver.equals("postgresql"), "unknown database driver \"%s\"", driver);
    return new PostgresqlDriver(PostgresqlInstance.parse(instance));
  }
}
