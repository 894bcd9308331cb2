package heartbeat4j.tools.history;

import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.daemon.control.DaemonEndpoint;
import heartbeat4j.daemon.control.HistoryIndex;
import heartbeat4j.daemon.history.ClockReading;
import heartbeat4j.daemon.history.HistoryCollector;
import heartbeat4j.daemon.history.HistoryReport;
import heartbeat4j.tools.common.RequestFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Obtains the history for a command, from the daemon or from the local files. */
public final class HistoryQuery {
  /** Requests everything that the nodes have kept. */
  public static final long ALL_SECONDS = ControlRequest.Move.SECONDS_MAX;

  private HistoryQuery() {}

  /**
   * At least the events of the last seconds, from every node that responds.
   *
   * @throws IOException with the reason, if the local daemon does not serve a history
   */
  public static HistoryReport queryCluster(DaemonEndpoint daemon, long seconds) throws IOException {
    return query(daemon, seconds, Integer.MAX_VALUE);
  }

  /** As {@link #queryCluster}, for this node only; it never waits for a peer. */
  public static HistoryReport queryLocal(DaemonEndpoint daemon, long seconds) throws IOException {
    return query(daemon, seconds, 1);
  }

  private static HistoryReport query(DaemonEndpoint daemon, long seconds, int nodesMax)
      throws IOException {
    HistoryIndex index = HistoryIndex.parse(send(daemon, ControlRequest.History.INDEX));
    List<String> nodes = index.nodes().stream().limit(nodesMax).toList();
    HistoryCollector collector =
        new HistoryCollector(ClockReading.system(), index.groups(), nodes.size());
    for (String node : nodes) {
      collector.fetch(
          node,
          Math.min(seconds, ALL_SECONDS),
          (age, before) ->
              String.join("", send(daemon, new ControlRequest.History(node, age, before))));
    }
    return collector.buildReport().withLabels(index.labels());
  }

  private static List<String> send(DaemonEndpoint daemon, ControlRequest request)
      throws IOException {
    return switch (daemon.send(request)) {
      case ControlResult.Answered(List<String> lines) -> lines;
      case ControlResult.Refused(String reason, _) -> throw new IOException(reason);
      case ControlResult.Unanswered other ->
          throw new IOException(RequestFailure.of(other).reason());
    };
  }

  /** The events in this node's files, which only root can read. */
  static HistoryReport readFiles(Path directory) throws IOException {
    HistoryCollector collector = new HistoryCollector(ClockReading.system(), List.of(), 1);
    collector.readFiles(directory);
    return collector.buildReport();
  }
}
