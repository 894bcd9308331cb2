package heartbeat4j.tools.migrate.keepalived;

import heartbeat4j.tools.migrate.syntax.Statement;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The content of one host's keepalived.conf; filled during parsing. */
public final class KeepalivedConfig {
  public final String node;
  public final String file;
  public final GlobalDefs globals;
  private final Map<TrackedItem.Kind, Map<String, TrackedItem>> definitions =
      new EnumMap<>(TrackedItem.Kind.class);

  /** The titles of the items that some reference tracks without a weight of its own. */
  public final Set<String> withDefaultWeight = new HashSet<>();

  /** The titles of the scripts that keepalived disables, because it finds no program. */
  final Set<String> disabled = new HashSet<>();

  private final Map<Integer, VrrpInstance> byIdentity = new HashMap<>();
  public final List<VrrpInstance> instances = new ArrayList<>();
  public final List<VrrpInstance> syncGroups = new ArrayList<>();
  public final List<Statement> virtualServers = new ArrayList<>();
  public final Map<String, Statement> serverGroups = new LinkedHashMap<>();

  /** All top-level statements of the file. */
  public final List<Statement> statements;

  KeepalivedConfig(String node, String file, List<Statement> statements, GlobalDefs globals) {
    this.node = node;
    this.file = file;
    this.statements = List.copyOf(statements);
    this.globals = globals;
  }

  /** The file name without its directory, so that the output does not depend on the path. */
  public String fileName() {
    return file.substring(file.lastIndexOf('/') + 1);
  }

  /** The scripts, processes or files, by name. */
  Map<String, TrackedItem> definitionsOf(TrackedItem.Kind kind) {
    return definitions.computeIfAbsent(kind, _ -> new LinkedHashMap<>());
  }

  public List<TrackedItem> trackedItems() {
    return definitions.values().stream().flatMap(it -> it.values().stream()).toList();
  }

  public void assignIdentity(VrrpInstance instance, int identity) {
    instance.identity = identity;
    byIdentity.put(identity, instance);
  }

  /** Returns this host's definition of an instance of any host. */
  public Optional<VrrpInstance> sameInstanceAs(VrrpInstance instance) {
    return Optional.ofNullable(byIdentity.get(instance.identity));
  }
}
