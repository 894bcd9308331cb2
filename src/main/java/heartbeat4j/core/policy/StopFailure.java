package heartbeat4j.core.policy;

/** The {@code on_stop_failure} directive: what follows when a resource fails to stop. */
public enum StopFailure {
    /** This machine reboots at once, and with it whatever does not stop. */
    REBOOT,
    /** This node asks the others to reset it, and keeps the group until one of them does. */
    FENCE_ME,
    /** The group stays here, blocked, and somebody has to look at it. */
    BLOCK
}
