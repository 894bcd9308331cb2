package heartbeat4j.live.replication;

import heartbeat4j.live.lab.LabHost;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneId;

/** Records the events of a random test and the logs of its hosts in one directory. */
final class FaultJournal implements AutoCloseable {
  private final Path directory;
  private final PrintWriter events;

  FaultJournal(Path directory) throws IOException {
    this.directory = Files.createDirectories(directory);
    events = new PrintWriter(Files.newBufferedWriter(directory.resolve("faults.log")), true);
  }

  void note(String text) {
    events.printf("%1$tT.%1$tL %2$s%n", LocalTime.now(ZoneId.systemDefault()), text);
  }

  void saveLogs(DatabaseLab cluster) throws IOException {
    for (LabHost host : cluster.lab.hosts()) {
      Files.writeString(
          directory.resolve(host.name() + ".log"), host.log("ha-log") + host.log("console"));
      Files.writeString(
          directory.resolve(host.name() + "-postgresql.log"),
          host.log(SharedDatabaseLab.SERVER_LOG));
    }
  }

  @Override
  public void close() {
    events.close();
  }
}
