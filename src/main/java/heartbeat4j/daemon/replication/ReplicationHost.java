package heartbeat4j.daemon.replication;

import heartbeat4j.config.model.DatabaseResource;
import heartbeat4j.linux.database.DatabaseDriver;
import heartbeat4j.linux.database.slots.SlotEvent;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.step.Event;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** What the replication needs from the daemon and its host. Any thread may call these methods. */
public interface ReplicationHost {
  Moment now();

  /** Runs the work on the event loop, after the current event. */
  void post(Runnable work);

  /** Runs the work on the event loop, after the delay. */
  void schedule(Duration delay, Runnable work);

  /** Sends the fields of a replication message to all other members. */
  void broadcast(List<Message.Text> fields);

  /** Passes a result to the core, after the current event. */
  void reportCheck(Event.CheckFinished result);

  void log(Notice notice);

  /** Adds the event of that database to the history and the log. */
  void record(String database, SlotEvent event);

  Path stateDirectory();

  DatabaseDriver openDriver(DatabaseResource database);

  /** This node's own address on that interface, which is never a virtual IP; it may block. */
  Optional<String> findOwnAddress(String networkInterface, boolean prefersIpv6) throws IOException;
}
