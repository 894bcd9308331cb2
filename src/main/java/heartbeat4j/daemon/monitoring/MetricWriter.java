package heartbeat4j.daemon.monitoring;

import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.stream.Stream;

/** Writes Prometheus's text format one metric at a time, so that only one is in memory. */
final class MetricWriter {
  static final String CONTENT_TYPE = PrometheusTextFormatWriter.CONTENT_TYPE;

  private static final String PREFIX = "heartbeat_";

  private final PrometheusTextFormatWriter format = PrometheusTextFormatWriter.create();
  private final OutputStream out;

  /** The value of one time series. */
  record Sample(double value, Labels labels) {
    /** The labels are pairs of name and value. */
    static Sample of(double value, String... labels) {
      return new Sample(value, Labels.of(labels));
    }

    static Sample of(boolean value, String... labels) {
      return of(value ? 1 : 0, labels);
    }
  }

  MetricWriter(OutputStream out) {
    this.out = out;
  }

  void writeGauge(String name, String help, Stream<Sample> samples) throws IOException {
    List<GaugeDataPointSnapshot> points =
        samples.map(it -> new GaugeDataPointSnapshot(it.value(), it.labels(), null)).toList();
    write(new GaugeSnapshot(new MetricMetadata(PREFIX + name, help), points));
  }

  /** The format appends {@code _total} to the name. */
  void writeCounter(String name, String help, Stream<Sample> samples) throws IOException {
    List<CounterDataPointSnapshot> points =
        samples.map(it -> new CounterDataPointSnapshot(it.value(), it.labels(), null, 0)).toList();
    write(new CounterSnapshot(new MetricMetadata(PREFIX + name, help), points));
  }

  void writeHistogram(String name, String help, List<HistogramDataPointSnapshot> points)
      throws IOException {
    write(new HistogramSnapshot(new MetricMetadata(PREFIX + name, help), points));
  }

  private void write(MetricSnapshot metric) throws IOException {
    format.write(out, MetricSnapshots.of(metric));
  }
}
