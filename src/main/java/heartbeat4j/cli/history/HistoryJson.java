package heartbeat4j.cli.history;

import com.google.gson.stream.JsonWriter;

import heartbeat4j.history.Failover;
import heartbeat4j.history.HistoryEvent;
import heartbeat4j.history.HistoryReport;
import heartbeat4j.history.TimedEvent;

import java.io.IOException;
import java.io.Writer;
import java.time.Instant;
import java.util.Map;

/** The history as one line of JSON; keys without a value are omitted. */
final class HistoryJson {
    private final JsonWriter json;

    private HistoryJson(Writer out) {
        json = new JsonWriter(out);
    }

    /**
     * Writes the report.
     *
     * @param fromDaemon false if it was read from the local files, and so lacks all peers
     */
    static void write(HistoryReport report, boolean fromDaemon, Writer out) throws IOException {
        new HistoryJson(out).report(report, fromDaemon);
    }

    private void report(HistoryReport report, boolean fromDaemon) throws IOException {
        json.beginObject();
        text("source", fromDaemon ? "daemon" : "file");
        json.name("nodes").beginArray();
        for (HistoryReport.Source source : report.sources()) {
            json.beginObject();
            text("name", source.node());
            json.name("included").value(source.included());
            text("problem", source.problem());
            json.endObject();
        }
        json.endArray().name("events").beginArray();
        for (TimedEvent event : report.events()) {
            json.beginObject();
            fields(event);
            json.endObject();
        }
        json.endArray().name("failovers").beginArray();
        for (Failover failover : report.failovers()) {
            failover(failover);
        }
        json.endArray().endObject().flush();
    }

    private void fields(TimedEvent timed) throws IOException {
        HistoryEvent event = timed.event();
        text("time", Instant.ofEpochMilli(timed.millis()).toString());
        text("node", timed.node());
        text("kind", event.kind().code());
        text("peer", event.peer());
        text("group", event.group());
        text("resource", event.resource());
        text("subject", event.subject());
        text("outcome", event.outcome());
        text("reason", event.reason());
        text("user", event.user());
        if (event.millis() != HistoryEvent.NO_DURATION) {
            json.name("duration_ms").value(event.millis());
        }
        text("detail", event.detail());
    }

    private void failover(Failover failover) throws IOException {
        json.beginObject();
        text("time", Instant.ofEpochMilli(failover.startMillis()).toString());
        text("group", failover.group());
        text("from", failover.from());
        text("to", failover.to());
        text("reason", failover.reason());
        text("outcome", failover.result().code());
        json.name("duration_ms").value(failover.durationMillis());
        json.name("phases_ms").beginObject();
        for (Map.Entry<Failover.Stage, Long> stage : failover.stages().entrySet()) {
            json.name(stage.getKey().code()).value(stage.getValue().longValue());
        }
        json.endObject().name("steps").beginArray();
        for (TimedEvent step : failover.steps()) {
            json.beginObject().name("offset_ms").value(step.millis() - failover.startMillis());
            fields(step);
            json.endObject();
        }
        json.endArray().endObject();
    }

    private void text(String name, String value) throws IOException {
        if (!value.isEmpty()) {
            json.name(name).value(value);
        }
    }
}
