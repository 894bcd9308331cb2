package heartbeat4j.protocol.model;

import java.util.Optional;
import java.util.function.Supplier;

/** The outcome of a command that may be refused. */
public sealed interface CommandResult {
  /** The command was carried out or has begun, or its goal was already met. */
  record Accepted() implements CommandResult {}

  /**
   * The command was refused, for a reason that is shown to the operator.
   *
   * @param temporary the obstacle ends by itself, so a tool may repeat the command
   */
  record Refused(String reason, boolean temporary) implements CommandResult {}

  static CommandResult accepted() {
    return new Accepted();
  }

  static CommandResult refused(String reason) {
    return new Refused(reason, /* temporary= */ false);
  }

  /** Refuses with the obstacle as the reason if there is one; otherwise runs the command. */
  static CommandResult runUnless(Optional<String> obstacle, Supplier<CommandResult> command) {
    return obstacle.map(CommandResult::refused).orElseGet(command);
  }

  default boolean isAccepted() {
    return this instanceof Accepted;
  }
}
