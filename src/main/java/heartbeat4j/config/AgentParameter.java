package heartbeat4j.config;

/**
 * A parameter in the metadata of an OCF resource agent or a fence agent.
 *
 * @param required it must be set, because it has no default
 */
public record AgentParameter(String name, boolean required) {}
