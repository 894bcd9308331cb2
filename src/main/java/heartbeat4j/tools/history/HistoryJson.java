package heartbeat4j.tools.history;

import com.google.gson.stream.JsonWriter;
import heartbeat4j.daemon.history.Failover;
import heartbeat4j.daemon.history.HistoryEvent;
import heartbeat4j.daemon.history.HistoryReport;
import heartbeat4j.daemon.history.TimedEvent;
import heartbeat4j.protocol.model.resource.GroupLabels;
import java.io.IOException;
import java.io.Writer;
import java.time.Instant;
import java.util.Map;

/** The history as one line of JSON; keys without a value are omitted. */
final class HistoryJson {
  private final JsonWriter json;
  private final GroupLabels labels;

  private HistoryJson(Writer out, GroupLabels labels) {
    this.labels = labels;
    this.json = new JsonWriter(out);
  }

  /**
   * Writes the report.
   *
   * @param fromDaemon false if it was read from the local files, and so lacks all peers
   */
  static void write(HistoryReport report, boolean fromDaemon, Writer out) throws IOException {
    new HistoryJson(out, report.labels()).writeReport(report, fromDaemon);
  }

  private void writeReport(HistoryReport report, boolean fromDaemon) throws IOException {
    json.beginObject();
    writeIfNotEmpty("source", fromDaemon ? "daemon" : "file");
    json.name("nodes").beginArray();
    for (HistoryReport.Source source : report.sources()) {
      json.beginObject();
      writeIfNotEmpty("name", source.node());
      json.name("included").value(source.included());
      writeIfNotEmpty("problem", source.problem());
      json.endObject();
    }
    json.endArray().name("events").beginArray();
    for (TimedEvent event : report.events()) {
      json.beginObject();
      writeEventFields(event);
      json.endObject();
    }
    json.endArray().name("failovers").beginArray();
    for (Failover failover : report.failovers()) {
      writeFailover(failover);
    }
    json.endArray().endObject().flush();
  }

  private void writeEventFields(TimedEvent timed) throws IOException {
    HistoryEvent event = timed.event();
    writeIfNotEmpty("time", Instant.ofEpochMilli(timed.millis()).toString());
    writeIfNotEmpty("node", timed.node());
    writeIfNotEmpty("kind", event.kind().code());
    writeIfNotEmpty("peer", event.peer());
    writeGroup(event.group());
    writeIfNotEmpty("resource", event.resource());
    writeIfNotEmpty("subject", event.subject());
    writeIfNotEmpty("outcome", event.outcome());
    writeIfNotEmpty("reason", event.reason());
    writeIfNotEmpty("user", event.user());
    if (event.millis() != HistoryEvent.NO_DURATION) {
      json.name("duration_ms").value(event.millis());
    }
    writeIfNotEmpty("detail", event.detail());
  }

  private void writeFailover(Failover failover) throws IOException {
    json.beginObject();
    writeIfNotEmpty("time", Instant.ofEpochMilli(failover.startMillis()).toString());
    writeGroup(failover.group());
    writeIfNotEmpty("from", failover.from());
    writeIfNotEmpty("to", failover.to());
    writeIfNotEmpty("reason", failover.reason());
    writeIfNotEmpty("outcome", failover.result().code());
    json.name("duration_ms").value(failover.durationMillis());
    json.name("phases_ms").beginObject();
    for (Map.Entry<Failover.Stage, Long> stage : failover.stageDurations().entrySet()) {
      json.name(stage.getKey().code()).value(stage.getValue().longValue());
    }
    json.endObject().name("parts_ms").beginObject();
    for (Map.Entry<Failover.Part, Long> part : failover.partDurations().entrySet()) {
      json.name(part.getKey().code()).value(part.getValue().longValue());
    }
    json.endObject().name("steps").beginArray();
    for (TimedEvent step : failover.steps()) {
      json.beginObject().name("offset_ms").value(step.millis() - failover.startMillis());
      writeEventFields(step);
      json.endObject();
    }
    json.endArray().endObject();
  }

  private void writeGroup(String group) throws IOException {
    writeIfNotEmpty("group", group);
    writeIfNotEmpty("label", labels.labelOf(group).orElse(""));
  }

  private void writeIfNotEmpty(String name, String value) throws IOException {
    if (!value.isEmpty()) {
      json.name(name).value(value);
    }
  }
}
