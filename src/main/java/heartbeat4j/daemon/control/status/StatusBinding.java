package heartbeat4j.daemon.control.status;

import static java.util.Map.entry;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import com.google.gson.TypeAdapter;
import com.google.gson.TypeAdapterFactory;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import heartbeat4j.protocol.model.NextStep;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.status.Finding;
import heartbeat4j.protocol.model.status.MemberObstacle;
import heartbeat4j.protocol.model.status.OpenEnum;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusProblem;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Tells Gson how the records of a status map to JSON: each component is a key. */
final class StatusBinding implements TypeAdapterFactory {
  /** The published keys that differ from the name of their component. */
  private static final Map<String, String> KEYS =
      Map.ofEntries(
          entry("Address.interfaceName", "on"),
          entry("Address.needsAttention", "attention"),
          entry("Condition.detail", "words"),
          entry("Condition.diagnoses", "unheard"),
          entry("Condition.memberObstacles", "member_obstacles"),
          entry("Counters.values", "counters"),
          entry("Decision.reason", "because"),
          entry("Decision.text", "what"),
          entry("Fence.next", "nextMillis"),
          entry("GroupOwnershipView.summary", "words"),
          entry("GroupView.ownership", "standing"),
          entry("HealthCheckStatus.lastResult", "words"),
          entry("HealthCheckStatus.passing", "good"),
          entry("HealthCheckStatus.resultAgeMillis", "answeredMillis"),
          entry("HealthCheckStatus.streak", "row"),
          entry("Helper.needsAttention", "attention"),
          entry("Overlap.reason", "because"),
          entry("Quorate.detail", "words"),
          entry("Wanted.reason", "because"));

  /** The keys that are left out while they are false or empty, like an absent optional value. */
  private static final Set<String> SPARSE_KEYS =
      Set.of(
          "addressInUse",
          "databases",
          "down",
          "failures",
          "findings",
          "member_obstacles",
          "readOnly",
          "readers",
          "required",
          "shutDown",
          "stateUnknown",
          "untimedWaits",
          "witness");

  private static final String REMEDY = "remedy";
  private static final String NEXT_STEP = "nextStep";

  private static final Set<Class<?>> OPTIONALS =
      Set.of(Optional.class, OptionalInt.class, OptionalLong.class);

  /** What takes the place of a value that only a newer daemon knows. */
  private static final Map<Class<?>, Enum<?>> FALLBACKS =
      Map.of(
          Finding.Kind.class,
          Finding.Kind.OTHER,
          MemberObstacle.Kind.class,
          MemberObstacle.Kind.PEER_HOLDS_STARTS,
          StatusProblem.Code.class,
          StatusProblem.Code.PEER_PROBLEM,
          StatusProblem.Severity.class,
          StatusProblem.Severity.CRITICAL);

  private static final Gson GSON =
      new GsonBuilder()
          .setFieldNamingStrategy(it -> keyOf(it.getDeclaringClass(), it.getName()))
          .registerTypeAdapterFactory(new StatusBinding())
          .create();

  private StatusBinding() {}

  static JsonElement toJson(Object value) {
    JsonElement json = GSON.toJsonTree(value);
    removeSparseKeys(json);
    return json;
  }

  /** Ignores unknown keys, and throws an unchecked exception for a missing or invalid value. */
  static StatusDocument toDocument(JsonObject json) {
    return GSON.fromJson(json, StatusDocument.class);
  }

  private static String keyOf(Class<?> record, String component) {
    return KEYS.getOrDefault(record.getSimpleName() + "." + component, component);
  }

  private static void removeSparseKeys(JsonElement json) {
    if (json instanceof JsonObject object) {
      object
          .entrySet()
          .removeIf(it -> SPARSE_KEYS.contains(it.getKey()) && isFalseOrEmpty(it.getValue()));
      object.asMap().values().forEach(StatusBinding::removeSparseKeys);
    } else if (json instanceof JsonArray array) {
      array.forEach(StatusBinding::removeSparseKeys);
    }
  }

  private static boolean isFalseOrEmpty(JsonElement value) {
    return value.equals(new JsonPrimitive(false)) || value.equals(new JsonArray());
  }

  @Override
  @SuppressWarnings("unchecked") // Each branch returns an adapter for the class that it tests.
  public <T> TypeAdapter<T> create(Gson gson, TypeToken<T> type) {
    Class<?> raw = type.getRawType();
    TypeAdapter<?> adapter;
    if (raw == Optional.class) {
      adapter = optional(gson.getAdapter(typeArgument(type)));
    } else if (raw == OptionalLong.class) {
      adapter =
          new Converter<OptionalLong, Long>(
              gson.getAdapter(Long.class),
              it -> it.isPresent() ? it.getAsLong() : null,
              it -> it == null ? OptionalLong.empty() : OptionalLong.of(it));
    } else if (raw == OptionalInt.class) {
      adapter =
          new Converter<OptionalInt, Integer>(
              gson.getAdapter(Integer.class),
              it -> it.isPresent() ? it.getAsInt() : null,
              it -> it == null ? OptionalInt.empty() : OptionalInt.of(it));
    } else if (raw == Duration.class) {
      adapter =
          new Converter<Duration, Long>(
                  gson.getAdapter(Long.class), Duration::toMillis, Duration::ofMillis)
              .nullSafe();
    } else if (raw == NodeName.class) {
      adapter = asText(gson, NodeName::text, NodeName::of);
    } else if (raw == OpenEnum.class) {
      adapter = openEnum(gson, typeArgument(type).getRawType());
    } else if (raw.isEnum()) {
      adapter = asText(gson, StatusBinding::idOf, it -> constantOf(raw, it));
    } else {
      adapter = raw.isRecord() ? record(gson, type) : null;
    }
    return (TypeAdapter<T>) adapter;
  }

  private static TypeToken<?> typeArgument(TypeToken<?> type) {
    return TypeToken.get(((ParameterizedType) type.getType()).getActualTypeArguments()[0]);
  }

  private static <T> TypeAdapter<Optional<T>> optional(TypeAdapter<T> value) {
    return new Converter<>(value, it -> it.orElse(null), Optional::ofNullable);
  }

  @SuppressWarnings("unchecked") // The type argument of an OpenEnum is an enum.
  private static <E extends Enum<E>> TypeAdapter<OpenEnum<E>> openEnum(Gson gson, Class<?> type) {
    E[] constants = (E[]) type.getEnumConstants();
    return asText(gson, OpenEnum::text, it -> OpenEnum.parse(constants, it));
  }

  private static String idOf(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  private static Enum<?> constantOf(Class<?> type, String id) {
    return Stream.of((Enum<?>[]) type.getEnumConstants())
        .filter(it -> it.name().equalsIgnoreCase(id))
        .findFirst()
        .orElse(FALLBACKS.get(type));
  }

  private static <T> TypeAdapter<T> asText(
      Gson gson, Function<T, String> format, Function<String, T> parse) {
    return new Converter<>(gson.getAdapter(String.class), format, parse).nullSafe();
  }

  /** Gson alone would pass null or zero for a missing key. */
  private <T> TypeAdapter<T> record(Gson gson, TypeToken<T> type) {
    TypeAdapter<T> binding = gson.getDelegateAdapter(this, type);
    Map<String, Class<?>> keys = new LinkedHashMap<>();
    for (RecordComponent it : type.getRawType().getRecordComponents()) {
      keys.put(keyOf(type.getRawType(), it.getName()), it.getType());
    }
    return new TypeAdapter<T>() {
      @Override
      public void write(JsonWriter out, T value) throws IOException {
        if (keys.containsKey(REMEDY)) {
          gson.toJson(withNextStep(binding.toJsonTree(value).getAsJsonObject()), out);
        } else {
          binding.write(out, value);
        }
      }

      @Override
      public T read(JsonReader in) throws IOException {
        JsonObject json = gson.getAdapter(JsonObject.class).read(in);
        keys.forEach((key, value) -> completeKey(json, key, value));
        return binding.fromJsonTree(json);
      }
    }.nullSafe();
  }

  /** Adds the released key, which has the remedy as one sentence. */
  private static JsonObject withNextStep(JsonObject json) {
    NextStep remedy = GSON.fromJson(json.get(REMEDY), NextStep.class);
    json.addProperty(NEXT_STEP, remedy.text());
    if (remedy.command().isEmpty()) {
      json.remove(REMEDY);
    }
    return json;
  }

  private static void completeKey(JsonObject json, String key, Class<?> type) {
    if (json.has(key) && !json.get(key).isJsonNull()) {
      return;
    }
    if (OPTIONALS.contains(type)) {
      json.add(key, JsonNull.INSTANCE);
    } else if (key.equals(REMEDY) && json.has(NEXT_STEP)) {
      json.add(key, GSON.toJsonTree(new NextStep(json.get(NEXT_STEP).getAsString())));
    } else if (SPARSE_KEYS.contains(key)) {
      json.add(key, type == boolean.class ? new JsonPrimitive(false) : new JsonArray());
    } else {
      throw new JsonParseException("the key " + key + " is missing");
    }
  }

  /** Binds a value as one of another type. */
  private static final class Converter<T, J> extends TypeAdapter<T> {
    private final TypeAdapter<J> adapter;
    private final Function<T, J> toJson;
    private final Function<J, T> fromJson;

    Converter(TypeAdapter<J> adapter, Function<T, J> toJson, Function<J, T> fromJson) {
      this.adapter = adapter;
      this.toJson = toJson;
      this.fromJson = fromJson;
    }

    @Override
    public void write(JsonWriter out, T value) throws IOException {
      adapter.write(out, toJson.apply(value));
    }

    @Override
    public T read(JsonReader in) throws IOException {
      return fromJson.apply(adapter.read(in));
    }
  }
}
