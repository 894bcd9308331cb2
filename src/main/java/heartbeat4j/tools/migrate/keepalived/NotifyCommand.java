package heartbeat4j.tools.migrate.keepalived;

import heartbeat4j.config.diagnostics.SourcePosition;
import java.util.Optional;

/**
 * A command that keepalived runs when an instance or group changes state.
 *
 * @param keyword the keyword, from {@code notify} to {@code notify_stop}
 */
public record NotifyCommand(
    SourcePosition place, String keyword, String command, Optional<String> user) {
  /** Whether this is the generic {@code notify}, which runs on every state change. */
  public boolean isGeneric() {
    return keyword.equals("notify");
  }
}
