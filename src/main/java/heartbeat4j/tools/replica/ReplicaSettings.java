package heartbeat4j.tools.replica;

import heartbeat4j.linux.database.settings.ListenAddresses;
import heartbeat4j.linux.database.settings.SharedFiles;
import heartbeat4j.tools.agent.NodeFile;
import heartbeat4j.tools.agent.NodePostgresql.Server;
import heartbeat4j.tools.agent.NodeSettings.Shared;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Chooses the primary's files that a new replica gets, because they are outside the data that is
 * copied. A file that the operator has edited on the replica is kept, except for access rules that
 * the primary has too.
 */
record ReplicaSettings(Server primary, Server replica) {
  static final String LIMITED_ADDRESSES =
      "warning: with this listen_addresses, CLIENTS OF THE VIRTUAL IP CAN BE REFUSED after a"
          + " restart or a failover; set listen_addresses = '*' on all nodes";

  private static final String MAIN = "postgresql.conf";

  /** The settings that pg_createcluster writes, some with a value that depends on the host. */
  private static final Pattern PACKAGED_SETTING =
      Pattern.compile(
          "(port|unix_socket_directories|ssl|dynamic_shared_memory_type|log_line_prefix"
              + "|(log_)?timezone|cluster_name|datestyle|lc_\\w+|default_text_search_config) = .*"
              + "|ssl_(cert|key)_file = .*snakeoil.*|max_connections = 100|shared_buffers = 128MB"
              + "|max_wal_size = 1GB|min_wal_size = 80MB|autovacuum_worker_slots = 16"
              + "|include_dir = 'conf\\.d'");

  private static final Pattern PACKAGED_RULE =
      Pattern.compile(
          "local (all|replication) (all|postgres) peer"
              + "|host (all|replication) all (127\\.0\\.0\\.1/32|::1/128) (scram-sha-256|md5)");

  /** What initdb and the setup of the RPM packages write besides that. */
  private static final Pattern OTHER_LAYOUTS =
      Pattern.compile(
          "log_destination = 'stderr'|logging_collector = on|log_directory = 'log'"
              + "|log_filename = 'postgresql-%a\\.log'|log_truncate_on_rotation = on"
              + "|log_rotation_age = 1d|log_rotation_size = 0|password_encryption = scram-sha-256"
              + "|(local \\w+ all|host \\w+ all (127\\.0\\.0\\.1/32|::1/128)) (trust|ident)");

  /** The files that replace those of the replica. */
  Map<String, NodeFile> copies() {
    Map<String, NodeFile> copies = copy().changes();
    copies.entrySet().removeIf(it -> !it.getValue().exists() || !isReplaceable(it.getKey()));
    return copies;
  }

  /** Describes each file that the replica keeps although it differs from the primary's. */
  List<String> describeDifferences() {
    return copy().changes().keySet().stream()
        .filter(it -> !copies().containsKey(it))
        .map(it -> it + copy().describeLines(it))
        .toList();
  }

  private SettingsCopy copy() {
    return new SettingsCopy(
        new Shared(primary.settings(), primary.host(), false),
        new Shared(replica.settings(), replica.host(), false));
  }

  private boolean isReplaceable(String name) {
    List<String> lines = SettingsCopy.activeLines(SettingsCopy.fileOf(copy().target(), name));
    List<String> theirs = SettingsCopy.activeLines(SettingsCopy.fileOf(copy().source(), name));
    // Debian's postgresql.conf always has this setting.
    boolean named =
        !SettingsCopy.fileOf(copy().target(), MAIN).text().matches("(?sm).*^hba_file.*");
    Stream<String> rest =
        lines.stream().filter(it -> !named || !OTHER_LAYOUTS.matcher(it).matches());
    return switch (name) {
      case MAIN -> rest.allMatch(PACKAGED_SETTING.asMatchPredicate());
      case SharedFiles.RULES ->
          rest.allMatch(PACKAGED_RULE.asMatchPredicate().or(theirs::contains));
      default -> lines.isEmpty();
    };
  }

  /** The absolute paths without which the replica's server would not start. */
  List<String> requiredPaths() {
    Map<String, String> values = futureValues();
    boolean encrypts = values.getOrDefault("ssl", "off").matches("(?i)on|true|yes|1");
    return values.entrySet().stream()
        .filter(it ->
            it.getKey().matches("include(_dir)?")
                || (encrypts && it.getKey().matches("ssl_\\w+_file")))
        .map(Map.Entry::getValue)
        .filter(it -> it.startsWith("/"))
        .toList();
  }

  /** The entries of listen_addresses; empty if the server is to listen on all addresses. */
  static List<String> limitedAddresses(Map<String, NodeFile> files) {
    return ListenAddresses.parse(valuesOf(files).getOrDefault("listen_addresses", ""))
        .limitingEntries();
  }

  private Map<String, String> futureValues() {
    Map<String, NodeFile> files = new TreeMap<>(replica.settings());
    files.putAll(copies());
    return valuesOf(files);
  }

  /** The last line of postgresql.conf includes the other files, so their values prevail. */
  private static Map<String, String> valuesOf(Map<String, NodeFile> files) {
    Map<String, String> values = new TreeMap<>();
    Stream.concat(Stream.of(MAIN), files.keySet().stream().filter(it -> !it.equals(MAIN)).sorted())
        .flatMap(it -> SettingsCopy.activeLines(files.getOrDefault(it, NodeFile.MISSING)).stream())
        .forEach(it -> values.put(SettingsCopy.keyOf(it), it.replaceAll("^[\\w.]+ ?=? ?|'", "")));
    return values;
  }
}
