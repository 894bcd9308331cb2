package heartbeat4j.tools.cluster;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import heartbeat4j.tools.remote.NodeException;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Collects what a cluster-wide command changes, or would change in a dry run, for scripts. */
public final class CommandReport {
  /** The names are the codes in JSON. A pending restart is one that the command leaves undone. */
  public enum Kind {
    FILE,
    RELOAD,
    RESTART,
    SETUP,
    RESTART_PENDING
  }

  private record Entry(String code, String node, String text) {}

  private final Set<Entry> changes = new LinkedHashSet<>();
  private final Set<Entry> pendingRestarts = new LinkedHashSet<>();

  /** Set before the first change; a command that fails earlier has only planned its changes. */
  public boolean begun;

  /** The text must be free of secrets. An entry that is added twice counts once. */
  public void add(String node, Kind kind, String text) {
    Entry entry = new Entry(kind.name().toLowerCase(Locale.ROOT), node, text);
    (kind == Kind.RESTART_PENDING ? pendingRestarts : changes).add(entry);
  }

  String toJson(boolean dryRun, Optional<NodeException> failure) {
    CommandReport shown = failure.isEmpty() || begun ? this : new CommandReport();
    JsonObject json = new JsonObject();
    json.addProperty("changed", !shown.changes.isEmpty());
    json.addProperty("dryRun", dryRun);
    json.addProperty("restartPending", !shown.pendingRestarts.isEmpty());
    json.add("changes", new Gson().toJsonTree(shown.changes));
    json.add("pendingRestarts", new Gson().toJsonTree(shown.pendingRestarts));
    if (failure.isPresent()) {
      String code = failure.get().kind().name().toLowerCase(Locale.ROOT);
      json.add(
          "error", new Gson().toJsonTree(Map.of("code", code, "text", failure.get().getMessage())));
    }
    return json.toString();
  }
}
