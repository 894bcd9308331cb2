package heartbeat4j.core.ownership;

/** Makes this node release all groups. */
public interface LeaveCommands {
    void leave(String why);

    /** Releases everything and rejoins, because peers may have taken over from this node. */
    void assumeTakenOver(String why);
}
