package heartbeat4j.protocol.wire;

import java.util.function.Function;

/** The result of decoding received bytes or fields. */
public sealed interface Decoded<T> {
  /** The input is well formed. */
  record Accepted<T>(T value) implements Decoded<T> {}

  /**
   * The input must be dropped.
   *
   * @param reason what is wrong, naming field and value where there is one
   */
  record Rejected<T>(String reason) implements Decoded<T> {}

  /** Applies the next decoding step to an accepted value. */
  default <R> Decoded<R> flatMap(Function<T, Decoded<R>> next) {
    return switch (this) {
      case Accepted<T>(T value) -> next.apply(value);
      case Rejected<T>(String reason) -> new Rejected<>(reason);
    };
  }
}
