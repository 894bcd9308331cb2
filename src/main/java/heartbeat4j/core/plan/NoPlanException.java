package heartbeat4j.core.plan;

/** The model cannot predict the effect of the change; the message says why. */
public final class NoPlanException extends Exception {
    private static final long serialVersionUID = 1;

    NoPlanException(String reason) {
        super(reason);
    }
}
