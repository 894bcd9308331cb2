package heartbeat4j.protocol.model.step;

/** Identifies an operator's request, so that the answer reaches the right client. */
public record RequestId(long number) {}
