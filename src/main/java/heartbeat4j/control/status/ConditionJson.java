package heartbeat4j.control.status;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;

import heartbeat4j.core.NodeName;
import heartbeat4j.core.status.Finding;
import heartbeat4j.core.status.MemberObstacle;
import heartbeat4j.core.status.Status;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Writes and reads the node's own condition in the status JSON. */
final class ConditionJson {
    private ConditionJson() {}

    static JsonObject write(Status.Condition condition) {
        JsonObject json = new JsonObject();
        json.addProperty("health", condition.health());
        json.addProperty("words", condition.detail());
        json.addProperty("tiebreaker", condition.tiebreaker());
        JsonArray waits = new JsonArray();
        condition.waits().forEach(waits::add);
        json.add("waits", waits);
        JsonObject diagnoses = new JsonObject();
        condition.diagnoses().forEach(diagnoses::addProperty);
        json.add("unheard", diagnoses);
        JsonArray obstacles = new JsonArray();
        condition.memberObstacles().forEach(it -> obstacles.add(write(it)));
        if (!obstacles.isEmpty()) {
            json.add("member_obstacles", obstacles);
        }
        if (!condition.findings().isEmpty()) {
            json.add("findings", StatusJson.writeArray(condition.findings(), ConditionJson::write));
        }
        return json;
    }

    private static JsonObject write(Finding finding) {
        JsonObject json = new JsonObject();
        json.addProperty("kind", finding.kind().name().toLowerCase(Locale.ROOT));
        json.addProperty("subject", finding.subject());
        json.addProperty("text", finding.text());
        return json;
    }

    private static JsonObject write(MemberObstacle obstacle) {
        JsonObject json = new JsonObject();
        json.addProperty("kind", obstacle.kind().name().toLowerCase(Locale.ROOT));
        json.addProperty("node", obstacle.node().text());
        json.addProperty("text", obstacle.text());
        return json;
    }

    /** Reads the condition of a whole status. Older daemons omit it, or some of its keys. */
    static Status.Condition read(JsonObject status) {
        JsonObject json = status.getAsJsonObject("condition");
        if (json == null) {
            return Status.Condition.HEALTHY;
        }
        List<String> waits = new ArrayList<>();
        if (json.has("waits")) {
            json.getAsJsonArray("waits").forEach(wait -> waits.add(wait.getAsString()));
        }
        SortedMap<String, String> diagnoses = new TreeMap<>();
        if (json.has("unheard")) {
            json.getAsJsonObject("unheard")
                    .entrySet()
                    .forEach(node -> diagnoses.put(node.getKey(), node.getValue().getAsString()));
        }
        return new Status.Condition(
                json.get("health").getAsInt(),
                json.get("words").getAsString(),
                json.get("tiebreaker").getAsString(),
                waits,
                diagnoses,
                readObstacles(json),
                readFindings(json, status));
    }

    private static List<Finding> readFindings(JsonObject condition, JsonObject status) {
        List<Finding> findings = new ArrayList<>();
        if (condition.has("findings")) {
            for (JsonElement element : condition.getAsJsonArray("findings")) {
                readFinding(element.getAsJsonObject(), status).ifPresent(findings::add);
            }
        }
        return findings;
    }

    private static Optional<Finding> readFinding(JsonObject json, JsonObject status) {
        String text = json.get("text").getAsString();
        return readKind(json, Finding.Kind.values())
                .map(kind -> new Finding(kind, json.get("subject").getAsString(), text))
                .or(() -> findingOfNewerDaemon(text, status));
    }

    /**
     * Only the daemon knows whether a finding of a new kind is a problem. If it lists it as one,
     * the finding becomes a general problem of that node with the same severity, so that the
     * verdict is the daemon's.
     */
    private static Optional<Finding> findingOfNewerDaemon(String text, JsonObject status) {
        for (JsonElement element : status.getAsJsonArray("problems")) {
            JsonObject problem = element.getAsJsonObject();
            if (problem.get("text").getAsString().equals(text)) {
                String severity = problem.get("severity").getAsString();
                Finding.Kind kind =
                        severity.equals(StatusProblem.Severity.WARNING.id())
                                ? Finding.Kind.PEER_WARNING
                                : Finding.Kind.PEER_CRITICAL;
                return Optional.of(new Finding(kind, status.get("self").getAsString(), text));
            }
        }
        return Optional.empty();
    }

    private static List<MemberObstacle> readObstacles(JsonObject condition) {
        List<MemberObstacle> obstacles = new ArrayList<>();
        if (condition.has("member_obstacles")) {
            for (JsonElement element : condition.getAsJsonArray("member_obstacles")) {
                JsonObject json = element.getAsJsonObject();
                // A newer daemon's kind gets the most general remedy.
                MemberObstacle.Kind kind =
                        readKind(json, MemberObstacle.Kind.values())
                                .orElse(MemberObstacle.Kind.PEER_HOLDS_STARTS);
                obstacles.add(
                        new MemberObstacle(
                                kind,
                                NodeName.of(json.get("node").getAsString()),
                                json.get("text").getAsString()));
            }
        }
        return obstacles;
    }

    private static <E extends Enum<E>> Optional<E> readKind(JsonObject json, E[] kinds) {
        String name = json.get("kind").getAsString();
        return Stream.of(kinds).filter(it -> it.name().equalsIgnoreCase(name)).findFirst();
    }
}
