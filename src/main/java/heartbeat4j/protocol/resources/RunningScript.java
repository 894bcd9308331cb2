package heartbeat4j.core.groups;

import heartbeat4j.core.Moment;
import heartbeat4j.core.resource.Resource;
import heartbeat4j.core.resource.Verb;

/** A call of a resource script that has not ended. */
public record RunningScript(Resource resource, Verb verb, Moment launchedAt) {}
