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
import java.util.SortedMap;
import java.util.TreeMap;

/** Writes and reads the node's own condition in the status JSON. */
final class ConditionJson {
    private ConditionJson() {}

    static JsonObject write(Status.Condition condition) {
        JsonObject json = new JsonObject();
        json.addProperty("health", condition.health());
        json.addProperty("words", condition.words());
        json.addProperty("tiebreaker", condition.tiebreaker());
        JsonArray waits = new JsonArray();
        condition.waits().forEach(waits::add);
        json.add("waits", waits);
        JsonObject unheard = new JsonObject();
        condition.diagnoses().forEach(unheard::addProperty);
        json.add("unheard", unheard);
        JsonArray obstacles = new JsonArray();
        condition.memberObstacles().forEach(it -> obstacles.add(write(it)));
        if (!obstacles.isEmpty()) {
            json.add("member_obstacles", obstacles);
        }
        if (!condition.findings().isEmpty()) {
            json.add("findings", StatusJson.array(condition.findings(), ConditionJson::write));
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

    /** Older daemons omit the object or some of its keys. */
    static Status.Condition read(JsonObject json) {
        if (json == null) {
            return Status.Condition.HEALTHY;
        }
        List<String> waits = new ArrayList<>();
        if (json.has("waits")) {
            json.getAsJsonArray("waits").forEach(wait -> waits.add(wait.getAsString()));
        }
        SortedMap<String, String> unheard = new TreeMap<>();
        if (json.has("unheard")) {
            json.getAsJsonObject("unheard")
                    .entrySet()
                    .forEach(node -> unheard.put(node.getKey(), node.getValue().getAsString()));
        }
        return new Status.Condition(
                json.get("health").getAsInt(),
                json.get("words").getAsString(),
                json.get("tiebreaker").getAsString(),
                waits,
                unheard,
                obstacles(json),
                json.has("findings")
                        ? StatusJson.list(json, "findings", ConditionJson::readFinding)
                        : List.of());
    }

    private static Finding readFinding(JsonObject json) {
        return new Finding(
                Finding.Kind.valueOf(json.get("kind").getAsString().toUpperCase(Locale.ROOT)),
                json.get("subject").getAsString(),
                json.get("text").getAsString());
    }

    private static List<MemberObstacle> obstacles(JsonObject condition) {
        List<MemberObstacle> obstacles = new ArrayList<>();
        if (condition.has("member_obstacles")) {
            for (JsonElement element : condition.getAsJsonArray("member_obstacles")) {
                JsonObject json = element.getAsJsonObject();
                String kind = json.get("kind").getAsString().toUpperCase(Locale.ROOT);
                obstacles.add(
                        new MemberObstacle(
                                MemberObstacle.Kind.valueOf(kind),
                                NodeName.of(json.get("node").getAsString()),
                                json.get("text").getAsString()));
            }
        }
        return obstacles;
    }
}
