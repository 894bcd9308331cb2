package heartbeat4j.config.model;

import java.util.List;

/** What the metadata of an OCF resource agent or a fence agent declares. */
public record AgentInterface(List<Parameter> parameters, List<String> actions) {
    /**
     * One parameter.
     *
     * @param required it must be set, because it has no default
     */
    public record Parameter(String name, boolean required) {}

    public AgentInterface {
        parameters = List.copyOf(parameters);
        actions = List.copyOf(actions);
    }

    public List<String> names() {
        return parameters.stream().map(Parameter::name).toList();
    }
}
