package heartbeat4j.daemon.control.status;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import heartbeat4j.protocol.membership.VersionFloor;
import heartbeat4j.protocol.model.status.DatabaseStatus;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusProblem;
import heartbeat4j.protocol.model.status.StatusProblems;
import java.util.List;
import java.util.stream.Stream;

/**
 * Writes a status as one line of JSON and reads it back. The first use takes Gson tens of
 * milliseconds, so neither may run on the event loop.
 */
public final class StatusJson {
  /** Incremented when a key is removed or changes its meaning, but not when one is added. */
  public static final int SCHEMA = 1;

  private StatusJson() {}

  /** A parsed status, or the reason why the text is invalid. */
  public sealed interface Read {
    record Valid(StatusDocument document) implements Read {}

    record Invalid(String reason) implements Read {}
  }

  public static String write(StatusDocument document) {
    JsonObject json = new JsonObject();
    json.addProperty("schema", SCHEMA);
    for (var entry : StatusBinding.toJson(document).getAsJsonObject().entrySet()) {
      if (entry.getKey().equals("problems")) {
        json.addProperty("verdict", StatusProblems.of(document).verdict().id());
      }
      json.add(entry.getKey(), entry.getValue());
      if (entry.getKey().equals("addresses")) {
        json.add("leases", inlineLeases(objects(json, "addresses")));
      }
    }
    return json.toString();
  }

  /** Writes a record that holds redacted parts of a status, with the keys that they have there. */
  public static String writeRedacted(Record parts) {
    JsonObject json = StatusBinding.toJson(parts).getAsJsonObject();
    // An empty list would claim that there are no notes.
    objects(json, "databases").forEach(it -> it.remove("notes"));
    return json.toString();
  }

  /** The output of {@code ha replica --json}, whose keys mean the same as in a whole status. */
  public static String writeDatabases(List<DatabaseStatus> databases, StatusProblems problems) {
    JsonObject json = new JsonObject();
    json.addProperty("schema", SCHEMA);
    json.add("databases", StatusBinding.toJson(databases));
    json.addProperty("verdict", problems.verdict().id());
    json.add("problems", StatusBinding.toJson(problems.list()));
    return json.toString();
  }

  /**
   * Moves the keys of each lease into its address, and returns those addresses. They are repeated
   * for scripts that were written before leases became part of "addresses".
   */
  private static JsonArray inlineLeases(List<JsonObject> addresses) {
    JsonArray leased = new JsonArray();
    for (JsonObject address : addresses) {
      if (address.remove("lease") instanceof JsonObject lease) {
        address.asMap().putAll(lease.asMap());
        leased.add(address);
      }
    }
    return leased;
  }

  public static Read read(String text) {
    try {
      JsonObject json = JsonParser.parseString(text).getAsJsonObject();
      int schema = json.get("schema").getAsInt();
      if (schema != SCHEMA) {
        String reason =
            "the daemon uses status schema %d, this command %d; install the same"
                + " version of both";
        return new Read.Invalid(reason.formatted(schema, SCHEMA));
      }
      String version = json.get("version").getAsString();
      if (VersionFloor.excludes(version)) {
        return new Read.Invalid(
            "the running daemon has version %s, but this command needs %s or later; run ha restart"
                .formatted(version, VersionFloor.RELEASE));
      }
      for (JsonObject address : objects(json, "addresses")) {
        if (address.has("lost")) {
          address.add("lease", address.deepCopy());
        }
      }
      objects(json, "problems").forEach(it -> attributeUnknownProblem(it, json.get("self")));
      return new Read.Valid(StatusBinding.toDocument(json));
    } catch (RuntimeException e) {
      // Gson wraps the exception of a record's constructor in a plain RuntimeException.
      return new Read.Invalid("invalid status from the daemon: " + e.getMessage());
    }
  }

  /** A code of a newer daemon is read as a general problem, whose subject must be its node. */
  private static void attributeUnknownProblem(JsonObject problem, JsonElement self) {
    String code = problem.get("code").getAsString();
    if (Stream.of(StatusProblem.Code.values()).noneMatch(it -> it.id().equals(code))) {
      problem.add("subject", self);
    }
  }

  /** The elements of an array; none if the key is absent. */
  static List<JsonObject> objects(JsonObject json, String key) {
    return json.has(key)
        ? json.getAsJsonArray(key).asList().stream().map(JsonElement::getAsJsonObject).toList()
        : List.of();
  }
}
