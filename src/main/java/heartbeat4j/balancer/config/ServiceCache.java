package heartbeat4j.balancer.config;

import heartbeat4j.balancer.model.VirtualService;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Caches the parsed services of one file, which may have thousands, so that a reload parses only
 * those whose lines changed.
 */
public final class ServiceCache {
  /** The global directives; a change to them invalidates the cache. */
  private String globalsText = "";

  /** By the text of their sections. */
  private Map<String, VirtualService> services = Map.of();

  private final Optional<ServerNames> serverNames;

  /** For the validation of a file, in which a server's unknown name is an error. */
  public ServiceCache() {
    serverNames = Optional.empty();
  }

  /** For a daemon, which must balance over the other servers. */
  public ServiceCache(ServerNames serverNames) {
    this.serverNames = Optional.of(serverNames);
  }

  public Optional<ServerNames> serverNames() {
    return serverNames;
  }

  /** A file split into cached services and the text that must be parsed. */
  static final class SplitFile {
    private final String globalsText;

    /** The text of each service, by its first line number. */
    private final Map<Integer, String> blocks = new LinkedHashMap<>();

    /** The cached services, by their first line number. */
    final Map<Integer, VirtualService> cachedServices = new LinkedHashMap<>();

    /** The text to parse, with empty lines in place of cached services. */
    final String textToParse;

    private SplitFile(String text, ServiceCache cache) {
      String[] lines = text.split("\n", -1);
      StringBuilder others = new StringBuilder();
      for (int i = 0; i < lines.length; i++) {
        if (lines[i].startsWith("virtual")) {
          int end = findServiceEndLine(lines, i);
          blocks.put(i + 1, String.join("\n", Arrays.asList(lines).subList(i, end)));
          i = end - 1;
        } else if (!lines[i].isBlank() && !lines[i].startsWith("#")) {
          others.append(lines[i]).append('\n');
        }
      }
      globalsText = others.toString();
      if (globalsText.equals(cache.globalsText)) {
        blocks.forEach((first, block) -> {
          VirtualService service = cache.services.get(block);
          if (service != null) {
            cachedServices.put(first, service);
            Arrays.fill(lines, first - 1, findServiceEndLine(lines, first - 1), "");
          }
        });
      }
      textToParse = cachedServices.isEmpty() ? text : String.join("\n", lines);
    }

    /** A service ends at an empty line, or at an unindented line that is not a comment. */
    private static int findServiceEndLine(String[] lines, int first) {
      int end = first + 1;
      while (end < lines.length
          && !lines[end].isEmpty()
          && " \t#".indexOf(lines[end].charAt(0)) >= 0) {
        end++;
      }
      return end;
    }
  }

  SplitFile splitOffCachedServices(String text) {
    return new SplitFile(text, this);
  }

  /**
   * Updates the cache after the file was accepted.
   *
   * @param cacheable the newly parsed services that can be cached, by their first line number
   */
  void update(SplitFile split, Map<Integer, VirtualService> cacheable) {
    Map<String, VirtualService> all = new HashMap<>();
    split.cachedServices.forEach((line, service) -> all.put(split.blocks.get(line), service));
    cacheable.forEach((line, service) -> all.put(split.blocks.get(line), service));
    globalsText = split.globalsText;
    services = all;
  }
}
