package heartbeat4j.config.model;

import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.config.diagnostics.Problems;
import heartbeat4j.config.diagnostics.Severity;
import heartbeat4j.protocol.model.resource.Resource;

/**
 * A virtual IP of haresources that cannot start. The daemon only warns about it at startup, because
 * its other groups can run.
 *
 * @param malformed whether it is wrong on every host; otherwise this host lacks something now
 */
public record AddressFault(Resource resource, Problem warning, boolean malformed) {
  /** The fault with the warning as {@link Problems} has it. */
  public AddressFault masked(Problems.Mask mask) {
    String text = mask.apply(warning.file(), warning.line(), warning.text());
    return new AddressFault(resource, warning.withText(text), malformed);
  }

  public Problem asError() {
    return new Problem(warning.file(), warning.line(), Severity.ERROR, warning.text());
  }
}
