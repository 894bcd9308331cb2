package heartbeat4j.daemon.resource;

import heartbeat4j.linux.address.AddressResource;
import heartbeat4j.linux.address.AddressScripts;
import heartbeat4j.linux.address.ScriptLocator;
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
  /** A located script; its contents are examined on first use. */
  static final class Script {
    private final ScriptLocator.Located located;
    private Optional<Boolean> supportsLease = Optional.empty();
    private final Map<Boolean, Boolean> unmodifiedByFamily = new TreeMap<>();

    private Script(ScriptLocator.Located located) {
      this.located = located;
    }

    ScriptLocator.Located located() {
      return located;
    }

    /** Whether it is a bundled address script, possibly edited, and so supports leases. */
    boolean supportsLease() {
      if (supportsLease.isEmpty()) {
        supportsLease =
            Optional.of(file().filter(AddressResource::scriptSupportsAddressVariables).isPresent());
      }
      return supportsLease.get();
    }

    /** Whether it is unmodified, so that the built-in implementation can replace it. */
    boolean isUnmodified(boolean v6) {
      return unmodifiedByFamily.computeIfAbsent(
          v6, _ -> file().filter(f -> AddressScripts.isAsShipped(f, v6)).isPresent());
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
   * Creates an empty cache.
   *
   * @param later runs a task after the current event loop iteration
   */
  ScriptCache(Function<String, ScriptLocator.Located> locator, Consumer<Runnable> later) {
    this.locator = locator;
    this.later = later;
  }

  Script lookUp(String name) {
    if (found.isEmpty()) {
      later.accept(found::clear);
    }
    return found.computeIfAbsent(name, it -> new Script(locator.apply(it)));
  }
}
