package heartbeat4j.daemon.control.plan;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonDeserializationContext;
import com.google.gson.JsonDeserializer;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializationContext;
import com.google.gson.JsonSerializer;
import heartbeat4j.config.model.StartupSettings;
import heartbeat4j.protocol.model.policy.AddressLease;
import heartbeat4j.protocol.model.policy.Exclusivity;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.ownership.ClusterSnapshot;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The answer to {@code snapshot}: the daemon's configuration and its view of the cluster. The JSON
 * mirrors these records and is no stable interface, so only the same version may read it.
 *
 * @param managesResources false if the daemon ignores haresources
 */
public record PlanInput(
    ClusterSnapshot snapshot,
    StartupSettings startup,
    boolean watchdogOpen,
    boolean managesResources) {
  /** Built on first use, which is never on the event loop. */
  private static final class Json {
    static final Gson GSON =
        new GsonBuilder()
            .enableComplexMapKeySerialization()
            .registerTypeAdapter(Duration.class, new DurationJson())
            .registerTypeAdapter(Optional.class, new OptionalJson())
            .registerTypeAdapter(OptionalInt.class, new OptionalIntJson())
            .registerTypeAdapter(Monitor.Method.class, new MonitorMethodJson())
            .registerTypeAdapter(Exclusivity.class, new ExclusivityJson())
            .registerTypeHierarchyAdapter(AddressLease.class, new LeaseJson())
            .create();
  }

  /** One line of JSON. */
  public String toJson() {
    return Json.GSON.toJson(this);
  }

  /** Empty unless {@link #toJson} of this version could have written the text. */
  public static Optional<PlanInput> fromJson(String json) {
    try {
      // Gson ignores unknown fields, and sets missing ones to null or zero.
      return Optional.ofNullable(Json.GSON.fromJson(json, PlanInput.class))
          .filter(it -> it.snapshot() != null && it.toJson().equals(json));
    } catch (RuntimeException _) {
      // Gson wraps the exception of a record's constructor in a plain RuntimeException.
      return Optional.empty();
    }
  }

  private record DurationJson() implements JsonSerializer<Duration>, JsonDeserializer<Duration> {
    @Override
    public JsonElement serialize(Duration value, Type type, JsonSerializationContext context) {
      return new JsonPrimitive(value.toString());
    }

    @Override
    public Duration deserialize(JsonElement json, Type type, JsonDeserializationContext context) {
      return Duration.parse(json.getAsString());
    }
  }

  /** An array of at most one element. */
  private record OptionalJson()
      implements JsonSerializer<Optional<?>>, JsonDeserializer<Optional<?>> {
    @Override
    public JsonElement serialize(Optional<?> value, Type type, JsonSerializationContext context) {
      JsonArray array = new JsonArray();
      value.ifPresent(it -> array.add(context.serialize(it)));
      return array;
    }

    @Override
    public Optional<?> deserialize(
        JsonElement json, Type type, JsonDeserializationContext context) {
      Type element = ((ParameterizedType) type).getActualTypeArguments()[0];
      return json.getAsJsonArray().asList().stream()
          .findFirst()
          .map(it -> context.<Object>deserialize(it, element));
    }
  }

  private record OptionalIntJson()
      implements JsonSerializer<OptionalInt>, JsonDeserializer<OptionalInt> {
    @Override
    public JsonElement serialize(OptionalInt value, Type type, JsonSerializationContext context) {
      JsonArray array = new JsonArray();
      value.ifPresent(it -> array.add(it));
      return array;
    }

    @Override
    public OptionalInt deserialize(
        JsonElement json, Type type, JsonDeserializationContext context) {
      return json.getAsJsonArray().asList().stream().mapToInt(JsonElement::getAsInt).findFirst();
    }
  }

  /** Omits the default, as the daemon of 4.5.0 does. */
  private record MonitorMethodJson() implements JsonSerializer<Monitor.Method> {
    @Override
    public JsonElement serialize(
        Monitor.Method value, Type type, JsonSerializationContext context) {
      return value == Monitor.Method.STATUS ? JsonNull.INSTANCE : new JsonPrimitive(value.name());
    }
  }

  /** Omits the default, so that the snapshot of a daemon of 4.5.0 is read during an upgrade. */
  private record ExclusivityJson() implements JsonSerializer<Exclusivity> {
    @Override
    public JsonElement serialize(Exclusivity value, Type type, JsonSerializationContext context) {
      return value.declared().isEmpty()
          ? JsonNull.INSTANCE
          : context.serialize(Map.of("declared", value.declared()));
    }
  }

  private record LeaseJson()
      implements JsonSerializer<AddressLease>, JsonDeserializer<AddressLease> {
    @Override
    public JsonElement serialize(AddressLease value, Type type, JsonSerializationContext context) {
      return switch (value) {
        case AddressLease.Auto _ -> new JsonPrimitive("auto");
        case AddressLease.Off _ -> new JsonPrimitive("off");
        case AddressLease.Fixed(int seconds) -> new JsonPrimitive(seconds);
      };
    }

    @Override
    public AddressLease deserialize(
        JsonElement json, Type type, JsonDeserializationContext context) {
      return switch (json.getAsString()) {
        case "auto" -> new AddressLease.Auto();
        case "off" -> new AddressLease.Off();
        default -> new AddressLease.Fixed(json.getAsInt());
      };
    }
  }
}
