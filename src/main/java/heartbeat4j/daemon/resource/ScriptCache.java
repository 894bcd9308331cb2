package heartbeat4j.daemon.resource;

import heartbeat4j.host.address.AddressResource;
import heartbeat4j.host.address.AddressScripts;
import heartbeat4j.host.address.ScriptLocator;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Caches script lookups for one event loop iteration, which may start hundreds of virtual IPs. Used
 * on the event loop's thread.
 */
final class ScriptCache {
    /** What there is to know of the file beyond its place is asked when it is needed. */
    static final class Script {
        private final ScriptLocator.Located located;
        private Optional<Boolean> heeds = Optional.empty();
        private final Map<Boolean, Boolean> shipped = new TreeMap<>();

        private Script(ScriptLocator.Located located) {
            this.located = located;
        }

        ScriptLocator.Located located() {
            return located;
        }

        /** It is one of ours for addresses, changed by the operator or not. */
        boolean heeds() {
            if (heeds.isEmpty()) {
                heeds = Optional.of(file().filter(AddressResource::heeds).isPresent());
            }
            return heeds.get();
        }

        /** The daemon can do the same by itself. */
        boolean asShipped(boolean v6) {
            return shipped.computeIfAbsent(
                    v6, _ -> file().filter(f -> AddressScripts.asShipped(f, v6)).isPresent());
        }

        private Optional<Path> file() {
            return located instanceof ScriptLocator.Located.Found(Path script)
                    ? Optional.of(script)
                    : Optional.empty();
        }
    }

    private final Function<String, ScriptLocator.Located> locator;
    private final Consumer<Runnable> later;
    private final Map<String, Script> found = new TreeMap<>();

    /**
     * Nothing is known yet.
     *
     * @param later runs something when the turn is over
     */
    ScriptCache(Function<String, ScriptLocator.Located> locator, Consumer<Runnable> later) {
        this.locator = locator;
        this.later = later;
    }

    Script named(String name) {
        if (found.isEmpty()) {
            later.accept(found::clear);
        }
        return found.computeIfAbsent(name, it -> new Script(locator.apply(it)));
    }
}
