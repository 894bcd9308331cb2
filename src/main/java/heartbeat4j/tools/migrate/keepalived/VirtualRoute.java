package heartbeat4j.tools.migrate.keepalived;

import heartbeat4j.config.diagnostics.SourcePosition;
import java.util.List;

/**
 * A line of virtual_routes or virtual_rules.
 *
 * @param arguments those of the resource IProute
 * @param restored whether keepalived adds it again when another program deletes it
 * @param trackedDevices the interfaces with which its instance fails
 */
public record VirtualRoute(
    SourcePosition place, List<String> arguments, boolean restored, List<String> trackedDevices) {
  public VirtualRoute {
    arguments = List.copyOf(arguments);
    trackedDevices = List.copyOf(trackedDevices);
  }
}
