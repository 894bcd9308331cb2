package heartbeat4j.linux.netlink;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.function.Function;

/** The result of a netlink query. */
public sealed interface NetlinkAnswer<T> {
  int EINTR = 4;

  /** The query succeeded. */
  record Success<T>(T value) implements NetlinkAnswer<T> {}

  /**
   * The kernel rejected the query, or it could not be sent.
   *
   * @param errno the error number; 0 if there is none
   * @param reason the cause, for the log
   */
  record Refused<T>(int errno, String reason) implements NetlinkAnswer<T> {}

  /** Transforms the value; a failure passes through unchanged. */
  default <U> NetlinkAnswer<U> map(Function<T, U> change) {
    return switch (this) {
      case Success<T>(T value) -> new Success<>(change.apply(value));
      case Refused<T>(int errno, String reason) -> new Refused<>(errno, reason);
    };
  }

  /** Returns the value, or throws the failure. */
  default T orThrow() throws IOException {
    return switch (this) {
      case Success<T>(T value) -> value;
      case Refused<T>(int errno, String reason) ->
          throw errno == EINTR ? new InterruptedIOException(reason) : new IOException(reason);
    };
  }
}
