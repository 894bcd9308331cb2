package heartbeat4j.director.config;

import java.net.InetAddress;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** Resolves each name once, and counts the names that a file depends on. */
final class CachingHostResolver implements HostResolver {
    private final HostResolver host;
    private final Map<String, Optional<InetAddress>> addresses = new HashMap<>();
    private final Map<String, Boolean> files = new HashMap<>();
    private final Map<String, Boolean> modules = new HashMap<>();
    private Optional<String> name = Optional.empty();
    private int lookups;

    CachingHostResolver(HostResolver host) {
        this.host = host;
    }

    /** The number of host and port lookups so far; their results may differ at the next reload. */
    int lookups() {
        return lookups;
    }

    @Override
    public String name() {
        if (name.isEmpty()) {
            name = Optional.of(host.name());
        }
        return name.get();
    }

    @Override
    public Optional<InetAddress> resolve(String other, boolean v6) {
        lookups++;
        return addresses.computeIfAbsent(other + " " + v6, _ -> host.resolve(other, v6));
    }

    @Override
    public OptionalInt port(String service, String protocol) {
        lookups++;
        return host.port(service, protocol);
    }

    @Override
    public boolean has(String file) {
        return files.computeIfAbsent(file, host::has);
    }

    @Override
    public boolean hasIpvsModule(String module) {
        return modules.computeIfAbsent(module, host::hasIpvsModule);
    }

    @Override
    public String didYouMean(String word, Collection<String> known) {
        return host.didYouMean(word, known);
    }
}
