package heartbeat4j.protocol.resources;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.Verb;

/** A call of a resource script that has not ended. */
public record RunningScript(Resource resource, Verb verb, Moment launchedAt) {}
