package heartbeat4j.tools.remote;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonDeserializer;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonParseException;
import com.google.gson.JsonSerializer;
import heartbeat4j.daemon.control.Version;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The services that a node offers during one session. A service is a public interface without
 * overloaded methods, whose parameters and results Gson can convert; {@code Optional} is allowed.
 */
public final class Services implements AutoCloseable {
  static final Gson JSON =
      new GsonBuilder()
          .disableHtmlEscaping()
          .serializeNulls()
          .registerTypeAdapter(
              Optional.class,
              (JsonSerializer<Optional<?>>)
                  (value, _, json) -> json.serialize(value.stream().toList()))
          .registerTypeAdapter(
              Optional.class,
              (JsonDeserializer<Optional<?>>)
                  (value, type, json) ->
                      value.getAsJsonArray().asList().stream()
                          .findFirst()
                          .map(it -> json.deserialize(it, elementType(type))))
          .create();

  private final Map<Class<?>, Object> implementations = new LinkedHashMap<>();

  /** Implemented by the top-level command, which knows all services. */
  public interface Provider {
    Services newServices();
  }

  record Call(String service, String method, List<JsonElement> arguments) {}

  record Reply(JsonElement result, Optional<String> error, NodeException.Kind kind) {}

  private static Type elementType(Type optional) {
    return ((ParameterizedType) optional).getActualTypeArguments()[0];
  }

  /** Adds a service. If it is {@link Closeable}, it is closed when the session ends. */
  public <T> Services with(Class<T> service, T implementation) {
    implementations.put(service, implementation);
    return this;
  }

  /** Answers calls until the caller closes the connection or falls silent. */
  public void serve(InputStream in, OutputStream out) {
    try (LineChannel channel = new LineChannel(in, out)) {
      // Starts a new line, because a login script may have printed an incomplete one.
      channel.send("\n" + ProcessTransport.GREETING + Version.text());
      channel.startKeepalive();
      for (var call = channel.receive(); call.isPresent(); call = channel.receive()) {
        channel.send(answer(call.get()));
      }
    }
  }

  /** Executes one encoded call and returns the encoded reply. */
  public String answer(String call) {
    String error;
    NodeException.Kind kind = NodeException.Kind.REFUSED;
    try {
      Object result = invoke(JSON.fromJson(call, Call.class));
      return JSON.toJson(new Reply(JSON.toJsonTree(result), Optional.empty(), kind));
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof NodeException failure) {
        error = failure.getMessage();
        kind = failure.kind();
      } else {
        error = String.valueOf(e.getCause());
      }
    } catch (ReflectiveOperationException | JsonParseException _) {
      error = "unknown request; install the same version of heartbeat4j on all nodes";
    }
    return JSON.toJson(new Reply(JsonNull.INSTANCE, Optional.of(error), kind));
  }

  private Object invoke(Call call) throws ReflectiveOperationException {
    Class<?> service =
        implementations.keySet().stream()
            .filter(it -> it.getSimpleName().equals(call.service()))
            .findFirst()
            .orElseThrow(ClassNotFoundException::new);
    Method method =
        Stream.of(service.getMethods())
            .filter(it -> it.getName().equals(call.method()))
            .filter(it -> it.getParameterCount() == call.arguments().size())
            .findFirst()
            .orElseThrow(NoSuchMethodException::new);
    Type[] types = method.getGenericParameterTypes();
    Object[] arguments = new Object[types.length];
    Arrays.setAll(arguments, i -> JSON.fromJson(call.arguments().get(i), types[i]));
    return method.invoke(implementations.get(service), arguments);
  }

  @Override
  public void close() {
    for (Object implementation : implementations.values()) {
      if (implementation instanceof Closeable closeable) {
        try {
          closeable.close();
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
    }
  }
}
