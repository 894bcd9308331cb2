package heartbeat4j.tools.remote;

import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import heartbeat4j.daemon.control.Version;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A connection to the {@link Services} of one node, for one thread at a time. */
public final class Session implements AutoCloseable {
  private final String node;
  private final String version;
  private final UnaryOperator<String> exchange;
  private final Runnable disconnect;
  private Interceptor interceptor = (_, _, call) -> call.get();

  /** Surrounds each call of a service. */
  public interface Interceptor {
    Object intercept(Method method, Object[] arguments, Supplier<Object> call);
  }

  /**
   * Creates a session on an open connection.
   *
   * @param version as in the node's greeting
   * @param exchange sends an encoded call and returns the encoded reply
   */
  public Session(String node, String version, UnaryOperator<String> exchange, Runnable disconnect) {
    this.node = node;
    this.version = version;
    this.exchange = exchange;
    this.disconnect = disconnect;
  }

  /** A session with services of this process. */
  public static Session inProcess(String node, Services services) {
    return new Session(node, Version.text(), services::answer, services::close);
  }

  public String node() {
    return node;
  }

  /** As in the node's greeting. A failed call says nothing about the version. */
  public String version() {
    return version;
  }

  public void setInterceptor(Interceptor replacement) {
    interceptor = replacement;
  }

  /** The node's service. A failed call throws a {@link NodeException} that names the node. */
  public <T> T service(Class<T> service) {
    return service.cast(
        Proxy.newProxyInstance(
            service.getClassLoader(),
            new Class<?>[] {service},
            (_, method, arguments) ->
                interceptor.intercept(method, arguments, () -> call(service, method, arguments))));
  }

  private Object call(Class<?> service, Method method, Object[] arguments) {
    List<JsonElement> values =
        Stream.ofNullable(arguments)
            .flatMap(Arrays::stream)
            .map(Services.JSON::toJsonTree)
            .toList();
    String call =
        Services.JSON.toJson(new Services.Call(service.getSimpleName(), method.getName(), values));
    try {
      Services.Reply reply = Services.JSON.fromJson(exchange.apply(call), Services.Reply.class);
      if (reply.error().isPresent()) {
        throw new NodeException(reply.kind(), node + ": " + reply.error().get());
      }
      return method.getReturnType() == void.class
          ? null
          : Services.JSON.fromJson(reply.result(), method.getGenericReturnType());
    } catch (JsonParseException _) {
      // Later replies could not be matched with their calls.
      close();
      throw new NodeException(
          NodeException.Kind.UNREACHABLE, node + ": connection lost: the reply is incomplete");
    }
  }

  @Override
  public void close() {
    disconnect.run();
  }
}
