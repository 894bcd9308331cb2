package heartbeat4j.core.step;

/** What a probe found out about the host of a silent peer, strongest evidence first. */
public enum HostEvidence {
    /** Its heartbeats arrive and the replay filter rejects them. */
    OLD_GENERATION(
            "its heartbeats are rejected as replays: if it was restored from a backup and does not"
                    + " rejoin, write %s to /var/lib/heartbeat/hb_generation there (with"
                    + " hbgenmethod time, correct its clock) and restart it"),
    /** Packets come from there that none of our keys has signed. */
    OTHER_KEY("its packets are signed with another key: compare authkeys on both nodes"),
    /** Somebody there speaks with our key, under a name that ha.cf does not have. */
    OTHER_NAME("its host calls itself %s: ha.cf has to name what uname -n prints there"),
    /** It says that nobody receives anything at the port of the heartbeats. */
    PORT_CLOSED(
            "its host refuses UDP port %s: heartbeat does not run there, or with another udpport,"
                    + " or a firewall is in the way"),
    /** It answers a ping. */
    ANSWERS(
            "its host answers, its heartbeats do not arrive: does heartbeat run there, and is UDP"
                    + " port %s open in the firewalls of both hosts?");

    private final String sentence;

    HostEvidence(String sentence) {
        this.sentence = sentence;
    }

    /** A sentence for operators. */
    public String words(String detail) {
        return sentence.formatted(detail);
    }
}
