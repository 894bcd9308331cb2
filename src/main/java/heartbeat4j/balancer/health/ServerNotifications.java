package heartbeat4j.balancer.health;

import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.RealServer;
import heartbeat4j.balancer.model.ServiceAddress;
import heartbeat4j.balancer.model.VirtualService;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Decides when {@code notify_up} and {@code notify_down} run: once for each change of health. */
public final class ServerNotifications {
  /** A command that is due. */
  public record Notification(String command, List<String> arguments) {}

  /** Whether each server was last reported as up; only for services with a notify command. */
  private final Map<ServiceAddress, Map<Endpoint, Boolean>> reported = new HashMap<>();

  /** The director takes these after every event. */
  private final List<Notification> due = new ArrayList<>();

  /**
   * Compares the servers of a service with what was last reported.
   *
   * @param confirmedState UNKNOWN until a server has enough equal results
   */
  void update(VirtualService service, Function<RealServer, ServerState> confirmedState) {
    if (service.notifyCommands().isEmpty()) {
      reported.remove(service.virtual());
      return;
    }
    Map<Endpoint, Boolean> before = reported.getOrDefault(service.virtual(), Map.of());
    Map<Endpoint, Boolean> after = new HashMap<>();
    for (RealServer server : service.servers()) {
      boolean wasUp = before.getOrDefault(server.endpoint(), !server.initiallyDown());
      ServerState state = confirmedState.apply(server);
      boolean up = state == ServerState.UNKNOWN ? wasUp : state == ServerState.IN;
      // A server that is listed twice is reported once.
      if (after.putIfAbsent(server.endpoint(), up) == null && up != wasUp) {
        enqueue(service, server.endpoint(), up);
      }
    }
    reported.put(service.virtual(), after);
  }

  private void enqueue(VirtualService service, Endpoint server, boolean up) {
    Optional<String> command = up ? service.notifyCommands().up() : service.notifyCommands().down();
    command.ifPresent(
        it -> due.add(new Notification(it, service.virtual().commandArguments(server))));
  }

  void forget(Set<ServiceAddress> removed) {
    reported.keySet().removeAll(removed);
  }

  /** Reports all servers as down in the services that have {@code omega}. */
  public void onShutdown(List<VirtualService> services) {
    services.stream()
        .filter(service -> service.notifyCommands().downOnShutdown())
        .forEach(service -> update(service, _ -> ServerState.OUT));
  }

  public List<Notification> takeDue() {
    List<Notification> taken = List.copyOf(due);
    due.clear();
    return taken;
  }
}
