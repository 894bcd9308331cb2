package heartbeat4j.protocol.model.status;

/**
 * The most severe of the problems that only a node itself can detect, as its peers learn it.
 *
 * @param code the problem's code in the status of that node, such as watchdog_failed
 */
public record HostProblem(String code, boolean critical) {
  public static HostProblem warning(StatusProblem.Code code) {
    return new HostProblem(code.id(), /* critical= */ false);
  }
}
