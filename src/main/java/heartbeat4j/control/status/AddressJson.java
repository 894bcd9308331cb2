package heartbeat4j.control.status;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;

import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** Writes and reads the virtual IP part of the status JSON. */
final class AddressJson {
    private AddressJson() {}

    static JsonObject write(StatusDocument.Address address) {
        JsonObject json = new JsonObject();
        json.addProperty("address", address.address());
        json.addProperty("group", address.group());
        json.addProperty("on", address.interfaceName());
        json.addProperty("state", address.state().text());
        json.addProperty("reason", address.reason());
        json.addProperty("attention", address.needsAttention());
        address.lease().ifPresent(lease -> addLease(lease, json));
        return json;
    }

    static StatusDocument.Address readAddress(JsonObject json) {
        return new StatusDocument.Address(
                json.get("address").getAsString(),
                // An older daemon omits the key.
                json.has("group") ? json.get("group").getAsString() : "",
                json.get("on").getAsString(),
                OpenEnum.parse(VipStatus.values(), json.get("state").getAsString()),
                json.get("reason").getAsString(),
                json.get("attention").getAsBoolean(),
                json.has("lost") ? Optional.of(readLease(json)) : Optional.empty());
    }

    private static void addLease(StatusDocument.Lease lease, JsonObject json) {
        lease.seconds().ifPresent(seconds -> json.addProperty("seconds", seconds));
        lease.refreshedMillis().ifPresent(millis -> json.addProperty("refreshedMillis", millis));
        json.addProperty("lost", lease.lost());
    }

    private static StatusDocument.Lease readLease(JsonObject json) {
        JsonElement seconds = json.get("seconds");
        return new StatusDocument.Lease(
                seconds == null ? OptionalInt.empty() : OptionalInt.of(seconds.getAsInt()),
                Optional.ofNullable(json.get("refreshedMillis")).map(JsonElement::getAsLong),
                json.get("lost").getAsLong());
    }

    static JsonObject write(StatusDocument.Overlap overlap) {
        JsonObject json = new JsonObject();
        json.addProperty("when", overlap.when());
        overlap.atMostMillis().ifPresent(millis -> json.addProperty("atMostMillis", millis));
        json.addProperty("because", overlap.reason());
        return json;
    }

    static StatusDocument.Overlap readOverlap(JsonObject json) {
        JsonElement millis = json.get("atMostMillis");
        return new StatusDocument.Overlap(
                json.get("when").getAsString(),
                millis == null ? OptionalLong.empty() : OptionalLong.of(millis.getAsLong()),
                json.get("because").getAsString());
    }
}
