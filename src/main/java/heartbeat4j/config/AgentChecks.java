package heartbeat4j.config;

import heartbeat4j.config.Problems.Place;
import heartbeat4j.config.Surroundings.FileKind;
import heartbeat4j.core.Resource;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Warns of OCF agents that are not installed, and of parameters that do not fit them. */
final class AgentChecks {
    private static final String PROVIDERS = "/usr/lib/ocf/resource.d";
    private static final String DEFAULT_PROVIDER = PROVIDERS + "/heartbeat";

    /** As the script OCF finds the names in a parameter file. */
    private static final Pattern ASSIGNMENT =
            Pattern.compile(
                    "^[ \\t]*(?:export[ \\t]+)?(?:OCF_RESKEY_)?([A-Za-z_]\\w*)=",
                    Pattern.MULTILINE);

    /** Environment variables, and what the shell library of all agents reads. */
    private static final Pattern UNDECLARED =
            Pattern.compile("[A-Z0-9_]+|CRM_meta_.*|trace_(ra|file|dir)");

    private final Surroundings host;

    AgentChecks(Surroundings host) {
        this.host = host;
    }

    /** For a script name of Heartbeat. */
    void adapted(Place place, Resource resource, AgentAdapter adapter) {
        if (adapter.translate(resource.arguments()).isEmpty()) {
            place.warn(
                    "%s has a wrong number of arguments; write %s",
                    Texts.quoted(resource.text()), adapter.usage());
        }
        String agent = DEFAULT_PROVIDER + "/" + adapter.type();
        if (host.file(agent) != FileKind.EXECUTABLE) {
            place.warn(
                    "%s needs the OCF agent %s; install the package resource-agents",
                    adapter.type(), agent);
        }
    }

    /** For {@code OCF::[provider::]type::instance}. */
    void ocf(Place place, Resource resource) {
        List<String> arguments = resource.arguments();
        String shown = Texts.quoted(resource.text());
        if (arguments.size() < 2 || arguments.size() > 3) {
            place.warn("%s: write OCF::[PROVIDER::]TYPE::INSTANCE", shown);
            return;
        }
        String type = arguments.get(arguments.size() - 2);
        String file = "%s/conf/OCF/%s/%s".formatted(host.folder(), type, arguments.getLast());
        Optional<String> agent = find(arguments, type);
        if (agent.isEmpty()) {
            place.warn(
                    "%s: there is no such agent below %s; install the package resource-agents, or"
                            + " correct the name",
                    shown, PROVIDERS);
        } else if (host.file(file) == FileKind.MISSING) {
            place.warn("%s: create %s with lines NAME=value", shown, Texts.visible(file));
        } else {
            host.text(file).ifPresent(text -> parameters(place, agent.get(), file, text));
        }
    }

    private Optional<String> find(List<String> arguments, String type) {
        Stream<String> providers =
                arguments.size() == 3
                        ? Stream.of(PROVIDERS + "/" + arguments.getFirst())
                        : Stream.concat(
                                Stream.of(DEFAULT_PROVIDER), host.filesIn(PROVIDERS).stream());
        return providers
                .map(provider -> provider + "/" + type)
                .filter(agent -> host.file(agent) == FileKind.EXECUTABLE)
                .findFirst();
    }

    private void parameters(Place place, String agent, String file, String text) {
        Optional<AgentInterface> declared = host.agentInterface(agent, List.of("meta-data"));
        if (declared.isEmpty()) {
            return;
        }
        List<String> known = declared.get().names();
        List<String> given = ASSIGNMENT.matcher(text).results().map(it -> it.group(1)).toList();
        for (String name : given) {
            if (!known.contains(name) && !UNDECLARED.matcher(name).matches()) {
                place.warn(
                        "%s: the agent has no parameter %s%s",
                        Texts.visible(file), Texts.quoted(name), Texts.didYouMean(name, known));
            }
        }
        for (AgentInterface.Parameter parameter : declared.get().parameters()) {
            if (parameter.required() && !given.contains(parameter.name())) {
                place.warn(
                        "%s: the agent requires the parameter %s; add a line %s=value",
                        Texts.visible(file),
                        Texts.quoted(parameter.name()),
                        Texts.visible(parameter.name()));
            }
        }
    }
}
