package heartbeat4j.director.probe;

/** Starts the health check process. */
public final class HealthCheckMain {
  private HealthCheckMain() {}

  public static void main(String[] arguments) {
    heartbeat4j.balancer.probe.HealthCheckMain.main(arguments);
  }
}
