package heartbeat4j.protocol.model;

import java.util.Optional;
import java.util.function.Supplier;

/** The outcome of a command that may be refused. */
public sealed interface CommandResult {
  /** Begins the line by which a script recognises that a command has changed nothing. */
  String NOTHING_TO_DO = "Nothing to do: ";

  /** The command was carried out or has begun. */
  record Accepted() implements CommandResult {}

  /** The goal of the command, which the text states for the operator, was already reached. */
  record Unchanged(String state) implements CommandResult {}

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
    return !(this instanceof Refused);
  }
}
