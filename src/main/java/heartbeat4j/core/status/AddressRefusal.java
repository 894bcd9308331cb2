package heartbeat4j.core.status;

/** Phrases in the reason of a failed start by which the status recognises the cause. */
public final class AddressRefusal {
    /** Follows the name of a peer that may be using the address without running heartbeat. */
    public static final String UNSEEN_PEER = ", from which no heartbeat was ever received,";

    private AddressRefusal() {}
}
