package heartbeat4j.daemon.control.clientapi;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.wire.Encoding;
import java.util.List;
import java.util.Optional;

/** What the client API needs from the daemon; called on the event loop's thread. */
public interface ClientApiContext {
  StatusDocument status();

  ApiPermissions permissions();

  Greeting greeting();

  /** The message format set by the msgfmt directive. */
  Encoding encoding();

  Optional<String> parameter(String name);

  /** Unknown until a message from that node has been received. */
  NodeUuid uuid(NodeName node);

  /** What hb_setweight has set. */
  int weight(NodeName node);

  /** What hb_setsite has set. */
  String site(NodeName node);

  /** The names of the client programs whose function is built into the daemon. */
  List<String> builtInClients();

  /** False with {@code heartbeat -M}. */
  boolean managesResources();

  /** Whether so many messages are unacknowledged that clients must wait before sending. */
  boolean isCongested();

  /** Sends a message of a named client to all nodes, this one included. */
  void sendToCluster(List<Message.Text> texts);

  /** Asks another node whether that client is signed on there. */
  void queryClientStatus(NodeName node, String client, String requester);

  /** Publishes the names of the clients that are signed on. */
  void publishClientNames(List<String> names);

  void signalProcess(long pid, int number);

  /** Queues the work as a separate event. */
  void enqueue(Runnable work);

  void logNotice(Notice notice);

  /**
   * The values that a client receives when it signs on.
   *
   * @param logFacility syslog's number; -1 for none
   */
  record Greeting(
      String node,
      String version,
      long deadtimeMillis,
      long keepaliveMillis,
      String pacemaker,
      int logFacility) {}
}
