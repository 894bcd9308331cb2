package heartbeat4j.linux.database.settings;

import heartbeat4j.linux.database.cluster.ClusterProcesses;
import heartbeat4j.linux.database.cluster.PathStamp;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.PostgresqlConfig;
import heartbeat4j.linux.database.cluster.Postmaster;
import heartbeat4j.protocol.model.ShellWords;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Wraps the operator's commands that a replica runs, so that none holds up its start or promotion.
 * The server waits for them without a limit, and exits if one is killed.
 */
public record RecoveryCommands(PostgresqlCluster cluster) {
  public static final String FILE = "zz-heartbeat-commands.conf";

  private static final List<String> NAMES =
      List.of(
          "restore_command",
          "recovery_end_command",
          "archive_cleanup_command",
          "ssl_passphrase_command");

  /**
   * The restore of a backup would take a file that is late for the end of the archive. It therefore
   * runs the command unchanged, and does not need the script.
   */
  private static final String WRAPPER =
      "set -- %s %s%s; [ -e recovery.signal -a ! -e standby.signal ]"
          + " && exec /bin/sh -c \"$2\"; . ./"
          + PostgresqlConfig.WRAPPER_SCRIPT;

  /**
   * The arguments are the setting and its command, and for restore_command the file's name and
   * destination. Each kind of call has a lock, so that commands which hang do not pile up.
   *
   * <p>The server asks for a segment again until it has it, so that call waits for nothing. A
   * command that is late must not write to the destination, which the server uses for all files.
   */
  private static final String SCRIPT =
      ManagedSettings.HEADER
          + """
          PATH=$PATH:/usr/bin:/bin
          own=pg_wal/heartbeat.$1 command=$2 seconds=2
          case $1:$3 in
            ssl*)
              grep -Eqs '^(standby|ready) *$' postmaster.pid || exec sh -c "$command"
              exec timeout -s KILL $seconds sh -c "$command" ;;
            *.history) [ ! -e "pg_wal/$3" ] || exit 1; own=$own-history ;;
            restore*) seconds=0 ;;
          esac
          if [ -z "$3" ] || [ ! -e "$own.$3.done" ]; then
            [ -z "$3" ] || command=$(printf %s "$command" | sed "s|$4|$own.$3|g")
            {
              flock -n 9 && rm -f "$own".* || exit 1
              {
                timeout -s KILL 600 sh -c "$command" 9>&- &
                trap "kill -KILL -$!" TERM QUIT
                wait $! && { [ -n "$3" ] || : >"$own."; } && mv "$own.$3" "$own.$3.done"
              } &
            } 9>"$own" && [ $seconds != 0 ] || exit 1
            flock -w $seconds "$own" true ||
              echo "heartbeat: continuing without $1${3:+ for $3}, which has not answered" >&2
          fi
          [ -e "$own.$3.done" ] && { [ -z "$3" ] || mv "$own.$3.done" "$4"; } || exit 1
          """;

  /** Returns whether the settings have changed. Only a replica has them. */
  boolean update() throws IOException {
    Map<String, String> settings = new LinkedHashMap<>();
    for (String name : NAMES) {
      String command = cluster.config().operators().value(name).orElse("");
      if (!command.isBlank() && cluster.data() == Data.REPLICA) {
        String file = name.equals("restore_command") ? " %f %p" : "";
        // ALTER SYSTEM would break its file with a newline, which is the third character of IFS.
        String word = ShellWords.quote(command).replace("\n", "'\"${IFS#??}\"'");
        settings.put(name, WRAPPER.formatted(name, word, file));
      }
    }
    if (!settings.isEmpty()) {
      Path script = cluster.dataDirectory().resolve(PostgresqlConfig.WRAPPER_SCRIPT);
      cluster.update(
          script, cluster.read(script).orElse(""), SCRIPT, PostgresqlCluster.PRIVATE_MODE);
    }
    return new ManagedSettings(cluster).update(FILE, settings, "");
  }

  /** The commands that a replica has begun between the operator's reload and {@link #update}. */
  public List<ClusterProcesses.Entry> findUnwrapped(Postmaster server) throws IOException {
    List<ClusterProcesses.Entry> found = new ArrayList<>();
    if (PathStamp.exists(cluster.standbySignal())) {
      for (ClusterProcesses.Entry caller : server.process().children()) {
        for (ClusterProcesses.Entry command : caller.children()) {
          String title = ClusterProcesses.Entry.read(caller.pid(), "cmdline").trim();
          if (Stream.of(ClusterProcesses.STARTUP, ClusterProcesses.CHECKPOINTER)
                  .anyMatch(it -> it.matcher(title).find())
              && !ClusterProcesses.Entry.read(command.pid(), "cmdline")
                  .contains(PostgresqlConfig.WRAPPER_SCRIPT)) {
            found.add(command);
          }
        }
      }
    }
    return found;
  }

  /** Once the data is gone, so that a restore gets the commands that the operator sets for it. */
  public void remove() {
    try {
      cluster.files().delete(new ManagedSettings(cluster).directory().resolve(FILE));
    } catch (IOException _) {
      // The checks report a directory that is not writable.
    }
  }
}
