package heartbeat4j.linux.process;

import heartbeat4j.linux.ByteText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Builds the environment of scripts as Heartbeat 3.0.6 gives it: nothing is inherited from the
 * daemon, so that a script behaves the same however the daemon was started.
 *
 * @param parameters the ha.cf directives and their values as written, defaults included; names from
 *     {@code env} lines too (both become {@code HA_name})
 * @param currentHost name of this node
 * @param configDirectory usually /etc/ha.d
 * @param programDirectory the directory of the helper programs
 * @param stateDirectory usually /var/lib/heartbeat
 * @param logFile ha.cf's logfile
 * @param debugLog ha.cf's debugfile
 * @param logFacility ha.cf's logfacility, unless "none"
 * @param logDaemon ha.cf's use_logd
 * @param debug the current debug level
 */
public record ScriptEnvironment(
    Map<String, String> parameters,
    String currentHost,
    Path configDirectory,
    Path programDirectory,
    Path stateDirectory,
    Optional<Path> logFile,
    Optional<Path> debugLog,
    Optional<String> logFacility,
    boolean logDaemon,
    int debug) {
  private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");
  private static final String SYSTEM_PATH =
      "/usr/sbin:/usr/share/heartbeat" + ":/usr/local/sbin:/usr/local/bin:/usr/bin:/sbin:/bin";

  public ScriptEnvironment {
    parameters = Map.copyOf(parameters);
  }

  /** The environment for a script that a command runs, without the daemon's directives and logs. */
  public static ScriptEnvironment outsideDaemon(String host, Path configuration, Path state) {
    return new ScriptEnvironment(
        Map.of(),
        host,
        configuration,
        Path.of("/usr/libexec/heartbeat"),
        state,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        false,
        0);
  }

  /** Returns the environment of resource scripts. */
  public Map<String, String> forResources() {
    Map<String, String> all = withHaPrefix(parameters);
    all.putAll(fixedVariables());
    return all;
  }

  /** Adds the timeout of one call, which OCF agents read as under Pacemaker. */
  public Map<String, String> forResourceWithTimeout(Duration timeout) {
    Map<String, String> all = forResources();
    all.put("OCF_RESKEY_CRM_meta_timeout", Long.toString(timeout.toMillis()));
    return all;
  }

  /**
   * Returns the environment of rc.d hooks, with every text field of the message as {@code
   * HA_field}. A field can override a parameter, as in Heartbeat, but not the paths from which
   * scripts run programs.
   *
   * @param extraVariables variables such as HA_OSTATUS and HA_NICEFAILBACK, by their full names;
   *     they override all others
   */
  public Map<String, String> forMessageHook(
      Map<String, String> fields, Map<String, String> extraVariables) {
    Map<String, String> all = withHaPrefix(parameters);
    all.putAll(withHaPrefix(fields));
    all.putAll(fixedVariables());
    // Heartbeat adds a trailing slash to its directory for hooks only.
    all.put("HA_DIR", configDirectory + "/");
    all.put("HA_FUNCS", configDirectory + "//shellfuncs");
    all.put("HA_RCDIR", configDirectory + "//rc.d");
    all.put("HA_RESOURCEDIR", configDirectory + "//resource.d");
    all.putAll(extraVariables);
    return all;
  }

  /**
   * Returns the environment of ha.cf commands other than resource scripts. It is minimal, so that
   * they behave the same when run from a terminal.
   *
   * @param env the names and values of {@code env} directives
   */
  public Map<String, String> forOperatorCommands(Map<String, String> env) {
    Map<String, String> all = withHaPrefix(env);
    Map<String, String> fixed = fixedVariables();
    for (String name : List.of("HA_CURHOST", "HA_DIR", "HA_FUNCS", "PATH", "LC_ALL")) {
      all.put(name, fixed.get(name));
    }
    return all;
  }

  // Skips names that are invalid in a shell, and values that contain a NUL.
  private static Map<String, String> withHaPrefix(Map<String, String> values) {
    Map<String, String> result = new TreeMap<>();
    values.forEach((name, value) -> {
      String full = "HA_" + name;
      if (NAME.matcher(full).matches() && value.indexOf('\0') < 0) {
        result.put(full, value);
      }
    });
    return result;
  }

  private Map<String, String> fixedVariables() {
    Map<String, String> fixed = new LinkedHashMap<>();
    fixed.put("HA_CURHOST", currentHost);
    fixed.put("HA_DIR", configDirectory.toString());
    fixed.put("HA_FUNCS", configDirectory.resolve("shellfuncs").toString());
    fixed.put("HA_RCDIR", configDirectory.resolve("rc.d").toString());
    fixed.put("HA_RESOURCEDIR", configDirectory.resolve("resource.d").toString());
    fixed.put("HA_BIN", programDirectory.toString());
    fixed.put("HA_FIFO", stateDirectory.resolve("fifo").toString());
    fixed.put("HA_DOCDIR", "/usr/share/doc/heartbeat");
    fixed.put("HA_DATEFMT", "%Y/%m/%d_%T\t");
    fixed.put("HA_LOGFILE", logFile.map(ByteText::of).orElse(""));
    fixed.put("HA_DEBUGLOG", debugLog.map(ByteText::of).orElse(""));
    logFacility.ifPresent(name -> fixed.put("HA_LOGFACILITY", name));
    fixed.put("HA_LOGD", logDaemon ? "yes" : "no");
    fixed.put("HA_debug", Integer.toString(debug));
    fixed.put("HA_COMPRESSION", parameters.getOrDefault("compression", "zlib"));
    fixed.put("OCF_ROOT", "/usr/lib/ocf");
    fixed.put("OCF_AGENTS", "/usr/lib/ocf/resource.d/heartbeat/");
    fixed.put("PATH", programDirectory + ":" + SYSTEM_PATH);
    fixed.put("LC_ALL", "C");
    fixed.put("LANGUAGE", "");
    return fixed;
  }
}
