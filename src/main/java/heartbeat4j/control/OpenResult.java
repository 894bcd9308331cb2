package heartbeat4j.control;

/** The result of opening a socket or pipe. */
public sealed interface OpenResult<T> {
    /** It is open; the caller closes it. */
    record Ready<T>(T opened) implements OpenResult<T> {}

    /** It is not, with cause and fix in one sentence. */
    record Failed<T>(String reason) implements OpenResult<T> {}
}
