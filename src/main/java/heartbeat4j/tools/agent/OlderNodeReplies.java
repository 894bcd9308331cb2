package heartbeat4j.tools.agent;

import heartbeat4j.daemon.control.ControlResult;
import java.util.List;

/**
 * Takes from the sentences of a node or daemon before 4.3.0 what later ones send as data. The
 * wording here is that of 4.2.0, and must not follow a change of today's messages.
 */
public final class OlderNodeReplies {
  private OlderNodeReplies() {}

  public static ControlResult.Refused reloadRefusal(String reason) {
    return new ControlResult.Refused(reason, reason.endsWith("repeat the reload afterwards"));
  }

  /** See {@link NodeFiles.Validation#warningsAboutMissing}. */
  public static List<String> warningsAboutMissing(NodeFiles.Validation verdict) {
    return verdict.warnings().stream()
        .filter(it -> verdict.missing().stream().anyMatch(it::endsWith))
        .toList();
  }
}
