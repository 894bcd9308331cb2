package heartbeat4j.config;

import heartbeat4j.core.policy.Policy;

/** The product's defaults, as the parser derives them from a minimal ha.cf. */
public final class DefaultPolicy {
    public static final Policy POLICY =
            Judged.accepted(
                            Judged.all(
                                    "bcast eth0\nnode primary secondary\n",
                                    Judged.AUTHKEYS,
                                    Judged.HARESOURCES))
                    .policy();

    private DefaultPolicy() {}
}
