package heartbeat4j.daemon.control.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.networknt.schema.InputFormat;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Validates status documents against the JSON Schema that ships with the product. */
public final class StatusSchema {
  private StatusSchema() {}

  /** Also fails for a key that the schema does not describe. */
  public static void assertValid(String json) {
    assertEquals(List.of(), errors(json), json);
  }

  static List<String> errors(String json) {
    JsonObject schema = read();
    forbidOtherKeys(schema);
    return SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12)
        .getSchema(schema.toString())
        .validate(json, InputFormat.JSON)
        .stream()
        .map(Object::toString)
        .toList();
  }

  static JsonObject read() {
    try {
      String text = Files.readString(Path.of("src/main/schema/status.schema.json"));
      return JsonParser.parseString(text).getAsJsonObject();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The shipped schema allows other keys, so that it accepts the documents of later versions. */
  private static void forbidOtherKeys(JsonElement element) {
    if (element instanceof JsonObject schema) {
      schema.asMap().values().forEach(StatusSchema::forbidOtherKeys);
      if (schema.has("properties")) {
        schema.addProperty("additionalProperties", false);
      }
    }
  }
}
