package heartbeat4j.protocol.model.policy;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.Verb;
import java.time.Duration;

/** The time limit of one resource's start or stop, which overrides the general one. */
public record ResourceTimeout(Resource resource, Verb verb, Duration limit) {
  public ResourceTimeout {
    check(verb != Verb.STATUS, "%s: timeout for status", resource);
    check(limit.isPositive(), "%s: %s timeout %s", resource, verb, limit);
  }
}
