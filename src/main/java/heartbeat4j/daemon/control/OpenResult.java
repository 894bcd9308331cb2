package heartbeat4j.daemon.control;

/** The result of opening a socket or pipe. */
public sealed interface OpenResult<T> {
  /** Success; the caller must close the result. */
  record Ready<T>(T opened) implements OpenResult<T> {}

  /** Failure, with the cause and remedy in one sentence. */
  record Failed<T>(String reason) implements OpenResult<T> {}
}
