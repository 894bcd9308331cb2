package heartbeat4j.config;

import heartbeat4j.protocol.model.policy.Policy;

/** The product's defaults, as the parser derives them from a minimal ha.cf. */
public final class DefaultPolicy {
  public static final Policy POLICY =
      TestConfig.assertAccepted(
              TestConfig.validate(
                  "bcast eth0\nnode primary secondary\n",
                  TestConfig.AUTHKEYS,
                  TestConfig.HARESOURCES))
          .policy();

  private DefaultPolicy() {}
}
