package heartbeat4j.daemon.control;

/** Where a command sends its requests: to the control socket, or to the daemon that it runs in. */
@FunctionalInterface
public interface DaemonEndpoint {
  ControlResult send(ControlRequest request);
}
