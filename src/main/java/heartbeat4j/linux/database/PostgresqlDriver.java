package heartbeat4j.linux.database;

import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DriverOperation;
import java.io.IOException;

/** Operates a PostgreSQL cluster in Debian's layout. */
final class PostgresqlDriver implements DatabaseDriver {
  private final String instance;

  PostgresqlDriver(String instance) {
    this.instance = instance;
  }

  @Override
  public DatabaseState inspect(Cluster cluster) throws IOException {
    throw new IOException("cannot inspect " + instance);
  }

  @Override
  public DriverOperation.Outcome run(DriverOperation operation, Cluster cluster) {
    return new DriverOperation.Outcome.Failed("cannot operate " + instance);
  }

  @Override
  public void close() {}
}
