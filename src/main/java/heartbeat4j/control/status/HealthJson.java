package heartbeat4j.control.status;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** Writes and reads the health checks and notify commands in the status JSON. */
final class HealthJson {
    private HealthJson() {}

    static JsonObject write(HealthCheckStatus check) {
        JsonObject json = new JsonObject();
        json.addProperty("name", check.name());
        check.passing().ifPresent(passing -> json.addProperty("good", passing));
        check.sinceMillis().ifPresent(millis -> json.addProperty("sinceMillis", millis));
        json.addProperty("row", check.streak());
        json.addProperty("fall", check.fall());
        json.addProperty("rise", check.rise());
        check.weight().ifPresent(weight -> json.addProperty("weight", weight));
        if (check.required()) {
            json.addProperty("required", true);
        }
        JsonArray groups = new JsonArray();
        check.groups().forEach(groups::add);
        json.add("groups", groups);
        json.addProperty("words", check.lastResult());
        check.resultAgeMillis().ifPresent(millis -> json.addProperty("answeredMillis", millis));
        check.nextMillis().ifPresent(millis -> json.addProperty("nextMillis", millis));
        return json;
    }

    static HealthCheckStatus readCheck(JsonObject json) {
        List<String> groups = new ArrayList<>();
        json.getAsJsonArray("groups").forEach(group -> groups.add(group.getAsString()));
        JsonElement weight = json.get("weight");
        return new HealthCheckStatus(
                json.get("name").getAsString(),
                Optional.ofNullable(json.get("good")).map(JsonElement::getAsBoolean),
                readMillis(json, "sinceMillis"),
                json.get("row").getAsInt(),
                json.get("fall").getAsInt(),
                json.get("rise").getAsInt(),
                weight == null ? OptionalInt.empty() : OptionalInt.of(weight.getAsInt()),
                json.has("required") && json.get("required").getAsBoolean(),
                groups,
                json.get("words").getAsString(),
                readMillis(json, "answeredMillis"),
                readMillis(json, "nextMillis"));
    }

    static JsonObject write(NotifyStatus notified) {
        JsonObject json = new JsonObject();
        json.addProperty("group", notified.group());
        json.addProperty("role", notified.role());
        json.addProperty("command", notified.command());
        json.addProperty("outcome", notified.outcome());
        json.addProperty("failed", notified.failed());
        notified.endedMillis().ifPresent(millis -> json.addProperty("endedMillis", millis));
        return json;
    }

    static NotifyStatus readNotifyStatus(JsonObject json) {
        return new NotifyStatus(
                json.get("group").getAsString(),
                json.get("role").getAsString(),
                json.get("command").getAsString(),
                json.get("outcome").getAsString(),
                json.get("failed").getAsBoolean(),
                readMillis(json, "endedMillis"));
    }

    private static OptionalLong readMillis(JsonObject json, String name) {
        JsonElement millis = json.get(name);
        return millis == null ? OptionalLong.empty() : OptionalLong.of(millis.getAsLong());
    }
}
