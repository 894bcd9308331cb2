package heartbeat4j.config.hacf;

import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.hacf.HealthTargets.Target;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.policy.ResourceTimeout;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceKey;
import heartbeat4j.protocol.model.resource.Verb;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Collects the {@code resource_timeout} lines, and resolves their names to resources. */
public final class ResourceTimeoutParser {
  private static final String DIRECTIVE = "resource_timeout";
  private static final List<Verb> VERBS = List.of(Verb.START, Verb.STOP);
  private static final Duration TIMEOUT_MIN = Duration.ofMillis(100);
  private static final Duration TIMEOUT_MAX = Duration.ofHours(24);

  private record Line(Place place, String name, Map<Verb, Duration> limits) {}

  private final List<Line> lines = new ArrayList<>();

  void parseLine(Place place, String rest) {
    DirectiveOptions options =
        DirectiveOptions.parse(place, DIRECTIVE, rest, List.of("start", "stop"));
    Map<Verb, Duration> limits = new EnumMap<>(Verb.class);
    for (Verb verb : VERBS) {
      options
          .parseDuration(verb.word(), TIMEOUT_MIN, TIMEOUT_MAX)
          .ifPresent(limit -> limits.put(verb, limit));
    }
    if (!options.isValid()) {
      return;
    }
    if (options.operands().size() == 1 && !limits.isEmpty()) {
      lines.add(new Line(place, options.operands().getFirst(), limits));
    } else {
      options.error(
          "expected one group or resource with start=, stop= or both; write for example"
              + " \"resource_timeout mysql start=10m stop=2m\"");
    }
  }

  /** A line for one resource overrides that of its group, for start and stop separately. */
  public List<ResourceTimeout> resolve(HealthTargets targets) {
    Map<Target, Line> found = resolveTargets(targets);
    List<ResourceTimeout> timeouts = new ArrayList<>();
    for (Verb verb : VERBS) {
      Map<ResourceKey, ResourceTimeout> all = timeoutsByResource(found, verb, true);
      all.putAll(timeoutsByResource(found, verb, false));
      timeouts.addAll(all.values());
    }
    return timeouts;
  }

  private Map<Target, Line> resolveTargets(HealthTargets targets) {
    Map<Target, Line> found = new LinkedHashMap<>();
    for (Line line : lines) {
      Optional<Line> earlier =
          targets
              .resolveOrReport(line.place(), line.name())
              .map(target -> found.putIfAbsent(target, line));
      if (earlier.isPresent()) {
        line.place()
            .error(
                "%s %s: line %d sets its timeouts too; write start= and stop= in one line",
                DIRECTIVE, ConfigText.printable(line.name()), earlier.get().place().line());
      }
    }
    return found;
  }

  /** A resource that several groups share gets the longest of their limits. */
  private static Map<ResourceKey, ResourceTimeout> timeoutsByResource(
      Map<Target, Line> found, Verb verb, boolean ofGroups) {
    Map<ResourceKey, ResourceTimeout> timeouts = new LinkedHashMap<>();
    for (Map.Entry<Target, Line> entry : found.entrySet()) {
      Target target = entry.getKey();
      Duration limit = entry.getValue().limits().get(verb);
      if (limit == null || target.resource().isEmpty() != ofGroups) {
        continue;
      }
      for (Resource resource :
          target.resource().map(List::of).orElseGet(target.group()::resources)) {
        ResourceTimeout other = timeouts.get(resource.key());
        Duration longest = other == null ? limit : Durations.longer(limit, other.limit());
        timeouts.put(resource.key(), new ResourceTimeout(resource, verb, longest));
      }
    }
    return timeouts;
  }
}
