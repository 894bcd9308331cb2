package heartbeat4j.live.lab;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** Describes the shape of a command's JSON, on which the scripts of users rely. */
public final class JsonKeys {
  private JsonKeys() {}

  /** Returns the path and type of each value, such as {@code .nodes[].name: string}. */
  public static Set<String> of(String json) {
    Set<String> keys = new TreeSet<>();
    forEachValue(json, (path, value) -> keys.add(path + ": " + typeOf(value)));
    return keys;
  }

  /** Passes each value with its path; all elements of an array have the same path. */
  public static void forEachValue(String json, BiConsumer<String, JsonElement> visitor) {
    visit("", JsonParser.parseString(json), visitor);
  }

  private static void visit(
      String path, JsonElement value, BiConsumer<String, JsonElement> visitor) {
    visitor.accept(path, value);
    if (value instanceof JsonArray array) {
      array.forEach(element -> visit(path + "[]", element, visitor));
    } else if (value instanceof JsonObject object) {
      object.asMap().forEach((key, member) -> visit(path + "." + key, member, visitor));
    }
  }

  private static String typeOf(JsonElement value) {
    return switch (value) {
      case JsonArray _ -> "array";
      case JsonObject _ -> "object";
      case JsonPrimitive it when it.isString() -> "string";
      case JsonPrimitive it -> it.isNumber() ? "number" : "boolean";
      default -> "null";
    };
  }

  /** Some keys are absent at times, such as a health check's next run while the check runs. */
  public static void awaitAll(Set<String> released, Supplier<Set<String>> printed) {
    Set<String> missing = new TreeSet<>(released);
    Await.until(
        "each name of the release has been printed",
        () -> "missing: " + missing,
        () -> {
          missing.removeAll(printed.get());
          return missing.isEmpty();
        });
  }
}
