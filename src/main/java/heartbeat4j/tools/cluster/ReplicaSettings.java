package heartbeat4j.tools.cluster;

import heartbeat4j.linux.database.PostgresqlSetup;
import heartbeat4j.tools.agent.NodeFile;
import heartbeat4j.tools.agent.NodePostgresql.Server;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Derives a replica's PostgreSQL configuration from the primary's, because Debian keeps it outside
 * the data that is copied. A file that the operator has edited on the replica is kept.
 */
record ReplicaSettings(Server primary, Server replica) {
  private static final String MAIN = "postgresql.conf";
  private static final String ACCESS = "pg_hba.conf";

  private static final Pattern SETTING =
      Pattern.compile("\\s*([\\w.]+)\\s*=?\\s*('(?:[^']|'')*+'|[^\\s#]+).*", Pattern.DOTALL);

  /** Each host keeps its own value of these. */
  private static final Set<String> LOCATIONS =
      Set.of("data_directory", "hba_file", "ident_file", "external_pid_file");

  /** The settings that pg_createcluster writes, some with a value that depends on the host. */
  private static final Pattern PACKAGED_SETTING =
      Pattern.compile(
          "(port|unix_socket_directories|ssl|dynamic_shared_memory_type|log_line_prefix"
              + "|(log_)?timezone|cluster_name|datestyle|lc_\\w+|default_text_search_config) = .*"
              + "|ssl_(cert|key)_file = .*snakeoil.*|max_connections = 100|shared_buffers = 128MB"
              + "|max_wal_size = 1GB|min_wal_size = 80MB|autovacuum_worker_slots = 16"
              + "|include_dir = conf\\.d");

  private static final Pattern PACKAGED_RULE =
      Pattern.compile(
          "local (all|replication) (all|postgres) peer"
              + "|host (all|replication) all (127\\.0\\.0\\.1/32|::1/128) (scram-sha-256|md5)");

  /** The files that replace those of the replica. */
  Map<String, NodeFile> copies() {
    Map<String, NodeFile> copies = new TreeMap<>();
    for (String name : differingFiles()) {
      if (fileOf(primary, name).exists() && hasPackagedContents(name)) {
        copies.put(name, derive(name));
      }
    }
    return copies;
  }

  /** Describes each file that the replica keeps although it differs from the primary's. */
  List<String> describeDifferences() {
    Set<String> copied = copies().keySet();
    return differingFiles().stream()
        .filter(name -> !copied.contains(name))
        .map(
            name ->
                name
                    + FileDiff.describeLines(
                        activeLines(name, fileOf(replica, name)), activeLines(name, derive(name))))
        .toList();
  }

  private List<String> differingFiles() {
    Set<String> names = new TreeSet<>(primary.settings().keySet());
    names.addAll(replica.settings().keySet());
    return names.stream()
        .filter(it -> !activeLines(it, derive(it)).equals(activeLines(it, fileOf(replica, it))))
        .toList();
  }

  private static NodeFile fileOf(Server server, String name) {
    return server.settings().getOrDefault(name, NodeFile.MISSING);
  }

  private boolean hasPackagedContents(String name) {
    List<String> lines = activeLines(name, fileOf(replica, name));
    return switch (name) {
      case MAIN -> lines.stream().allMatch(PACKAGED_SETTING.asMatchPredicate());
      case ACCESS -> lines.stream().allMatch(PACKAGED_RULE.asMatchPredicate());
      default -> lines.isEmpty();
    };
  }

  /** The primary's file, with the replica's own locations and address. */
  private NodeFile derive(String name) {
    NodeFile file = fileOf(primary, name);
    if (!hasSettings(name)) {
      return file;
    }
    return file.withText(
        file.text().lines().map(it -> adapt(it) + "\n").collect(Collectors.joining()));
  }

  private String adapt(String line) {
    String key = keyOf(line);
    if (LOCATIONS.contains(key)) {
      return fileOf(replica, MAIN)
          .text()
          .lines()
          .filter(it -> keyOf(it).equals(key))
          .reduce("#" + line, (_, last) -> last);
    }
    if (key.equals("listen_addresses")) {
      return line.replaceAll(
          "(?<=[', ])" + Pattern.quote(primary.host().orElseThrow()) + "(?=[', ])",
          replica.host().orElseThrow());
    }
    return line;
  }

  private static String keyOf(String line) {
    Matcher setting = SETTING.matcher(line);
    return setting.matches() ? setting.group(1).toLowerCase(Locale.ROOT) : "";
  }

  private static boolean hasSettings(String name) {
    return name.equals(MAIN) || name.contains("/");
  }

  /** Without comments, layout, locations and the driver's own access rules. */
  private static List<String> activeLines(String name, NodeFile file) {
    Stream<String> lines = file.text().lines();
    if (hasSettings(name)) {
      return lines
          .filter(it -> !keyOf(it).isEmpty() && !LOCATIONS.contains(keyOf(it)))
          .map(it -> keyOf(it) + " = " + SETTING.matcher(it).replaceFirst("$2").replace("'", ""))
          .toList();
    }
    return lines
        .map(ReplicaSettings::wordsOf)
        .filter(it -> !it.isEmpty() && !it.contains(PostgresqlSetup.ROLE))
        .map(it -> String.join(" ", it))
        .toList();
  }

  private static List<String> wordsOf(String rule) {
    return Stream.of(rule.replaceFirst("#.*", "").split("\\s+"))
        .filter(it -> !it.isEmpty())
        .toList();
  }

  /** Whether the server has the driver's access rule for this address. */
  static boolean admits(Server server, String address) {
    return fileOf(server, ACCESS)
        .text()
        .lines()
        .map(ReplicaSettings::wordsOf)
        .filter(it -> it.contains(PostgresqlSetup.ROLE))
        .flatMap(List::stream)
        .anyMatch(it -> it.startsWith(address + "/"));
  }

  /** The absolute paths without which the replica's server would not start. */
  List<String> requiredPaths() {
    Map<String, String> values = futureValues();
    boolean encrypts = values.getOrDefault("ssl", "off").matches("(?i)on|true|yes|1");
    return values.entrySet().stream()
        .filter(
            it ->
                it.getKey().matches("include(_dir)?")
                    || (encrypts && it.getKey().matches("ssl_\\w+_file")))
        .map(Map.Entry::getValue)
        .filter(it -> it.startsWith("/"))
        .toList();
  }

  /** The entries of listen_addresses; empty if the server is to listen on all addresses. */
  static List<String> limitedAddresses(Server server) {
    List<String> entries =
        Stream.of(valuesOf(server.settings()).getOrDefault("listen_addresses", "").split(","))
            .map(String::strip)
            .filter(it -> !it.matches("|localhost|127\\.0\\.0\\.1|::1"))
            .toList();
    return entries.stream().anyMatch(it -> it.matches("\\*|0\\.0\\.0\\.0|::"))
        ? List.of()
        : entries;
  }

  private Map<String, String> futureValues() {
    Map<String, NodeFile> files = new TreeMap<>(replica.settings());
    files.putAll(copies());
    return valuesOf(files);
  }

  /** The last line of postgresql.conf includes the other files, so their values prevail. */
  private static Map<String, String> valuesOf(Map<String, NodeFile> files) {
    Map<String, String> values = new TreeMap<>();
    Stream.concat(Stream.of(MAIN), files.keySet().stream().filter(it -> it.contains("/")).sorted())
        .flatMap(it -> activeLines(it, files.getOrDefault(it, NodeFile.MISSING)).stream())
        .map(it -> it.split(" = ", 2))
        .forEach(it -> values.put(it[0], it[1]));
    return values;
  }
}
