package heartbeat4j.daemon.monitoring;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;

/** The listener of the {@code metrics} directive, with its endpoints. */
public final class MonitoringServer implements AutoCloseable {
  private final DurationHistogram loopDelay =
      new DurationHistogram(0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 5);
  private final HttpListener listener;

  /** Starts listening; fails if the address cannot be bound. */
  public MonitoringServer(
      InetSocketAddress address, StatusSource source, TakeoverStatistics takeovers)
      throws IOException {
    listener =
        HttpListener.open(
            address, source::now, new Endpoints(source, loopDelay, takeovers)::responseFor);
  }

  /** Records how late a timer of the event loop ran; neither blocks nor allocates. */
  public void recordLoopDelay(Duration delay) {
    loopDelay.record(delay);
  }

  @Override
  public void close() {
    listener.close();
  }
}
