package heartbeat4j.control.status;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;

import java.util.List;
import java.util.Optional;

/** Writes an {@link AdminView} as JSON, and reads it back. */
final class AdminJson {
    private AdminJson() {}

    static JsonObject write(AdminView admin) {
        JsonObject json = new JsonObject();
        json.add("settings", StatusJson.writeArray(admin.settings(), AdminJson::writeSetting));
        json.add("unconfirmed", writeStrings(admin.unconfirmed()));
        json.add("ignoring", writeStrings(admin.ignoring()));
        json.add("unmanaged", writeStrings(admin.unmanaged()));
        json.add("disabled", writeStrings(admin.disabled()));
        json.addProperty("probing", admin.probing());
        json.add(
                "transitions",
                StatusJson.writeArray(admin.transitions(), AdminJson::writeTransition));
        json.addProperty("transitionsComplete", admin.transitionsComplete());
        return json;
    }

    private static JsonObject writeSetting(AdminView.Setting setting) {
        JsonObject json = new JsonObject();
        json.addProperty("kind", setting.kind().text());
        setting.target().ifPresent(it -> json.addProperty("target", it));
        json.addProperty("user", setting.user());
        json.addProperty("node", setting.node());
        json.addProperty("setAt", setting.setAt());
        setting.leftMillis().ifPresent(it -> json.addProperty("leftMillis", it));
        return json;
    }

    private static JsonObject writeTransition(AdminView.Transition transition) {
        JsonObject json = new JsonObject();
        json.addProperty("group", transition.group());
        json.addProperty("node", transition.node());
        json.addProperty("state", transition.state().text());
        return json;
    }

    private static JsonArray writeStrings(List<String> values) {
        JsonArray array = new JsonArray();
        values.forEach(array::add);
        return array;
    }

    static AdminView read(JsonObject json) {
        return new AdminView(
                StatusJson.readList(json, "settings", AdminJson::readSetting),
                readStrings(json, "unconfirmed"),
                readStrings(json, "ignoring"),
                readStrings(json, "unmanaged"),
                readStrings(json, "disabled"),
                json.get("probing").getAsBoolean(),
                StatusJson.readList(json, "transitions", AdminJson::readTransition),
                json.get("transitionsComplete").getAsBoolean());
    }

    private static AdminView.Setting readSetting(JsonObject json) {
        return new AdminView.Setting(
                OpenEnum.parse(SettingKind.values(), json.get("kind").getAsString()),
                Optional.ofNullable(json.get("target")).map(JsonElement::getAsString),
                json.get("user").getAsString(),
                json.get("node").getAsString(),
                json.get("setAt").getAsLong(),
                Optional.ofNullable(json.get("leftMillis")).map(JsonElement::getAsLong));
    }

    private static AdminView.Transition readTransition(JsonObject json) {
        return new AdminView.Transition(
                json.get("group").getAsString(),
                json.get("node").getAsString(),
                OpenEnum.parse(GroupStatus.values(), json.get("state").getAsString()));
    }

    private static List<String> readStrings(JsonObject json, String name) {
        return json.getAsJsonArray(name).asList().stream().map(JsonElement::getAsString).toList();
    }
}
