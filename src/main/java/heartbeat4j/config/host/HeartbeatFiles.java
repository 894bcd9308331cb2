package heartbeat4j.config.host;

import heartbeat4j.config.model.AgentAdapter;
import heartbeat4j.config.model.HostFacts;
import java.util.List;
import java.util.regex.Pattern;

/** Finds the files of Heartbeat's package that a script uses, and that are not provided. */
public final class HeartbeatFiles {
  private static final Pattern USE =
      Pattern.compile(
          "(?:resource\\.d|RESOURCEDIR|dirname[^/\n]*)[\"}]*/+(?<resource>[\\w.-]+)"
              + "|\\b(?<helper>ha_config|hb_api|hb_setsite|hb_setweight)(?![\\w=(])");

  private static final String WARNING =
      "%s uses Heartbeat's %s, which is not provided as a file; change the script to do without it";

  private HeartbeatFiles() {}

  public static List<String> findMissing(HostFacts host, String script) {
    String text = host.readText(script).filter(it -> !it.contains("\0")).orElse("");
    return USE.matcher(text.replaceAll("(?m)(^|\\h)#.*", ""))
        .results()
        .filter(use -> use.group("helper") != null || isMissingWrapper(host, use.group("resource")))
        .map(use -> use.group("helper") != null ? use.group("helper") : use.group("resource"))
        .distinct()
        .map(name -> WARNING.formatted(script, name))
        .toList();
  }

  private static boolean isMissingWrapper(HostFacts host, String name) {
    return AgentAdapter.named(name).isPresent() && host.resourceScriptPath(name).isEmpty();
  }
}
