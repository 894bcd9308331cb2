package heartbeat4j.control.status;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;

import java.util.OptionalLong;

/** Writes and reads the fencing part of the status JSON. */
final class FenceJson {
    private FenceJson() {}

    static JsonObject write(PendingFence fence) {
        JsonObject json = new JsonObject();
        json.addProperty("node", fence.node());
        json.addProperty("device", fence.device());
        json.addProperty("attempt", fence.attempt());
        json.addProperty("lastFailure", fence.lastFailure());
        fence.nextMillis().ifPresent(millis -> json.addProperty("nextMillis", millis));
        json.addProperty("waitsFor", fence.delayReason());
        return json;
    }

    static PendingFence read(JsonObject json) {
        JsonElement next = json.get("nextMillis");
        return new PendingFence(
                json.get("node").getAsString(),
                json.get("device").getAsString(),
                json.get("attempt").getAsLong(),
                json.get("lastFailure").getAsString(),
                next == null ? OptionalLong.empty() : OptionalLong.of(next.getAsLong()),
                json.get("waitsFor").getAsString());
    }
}
