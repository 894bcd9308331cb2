package heartbeat4j.tools.cluster;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.KeyRotationMarker;
import heartbeat4j.config.model.AuthKeys;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.tools.agent.NodeFile;
import heartbeat4j.tools.agent.NodeFiles;
import heartbeat4j.tools.remote.NodeException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Replaces the key in three steps. Until the last one, a comment in authkeys names the new key, so
 * that any node can resume an interrupted rotation.
 */
record KeyRotation(Coordinator coordinator) {
  private enum Step {
    ACCEPT("Step 1 of 3: accept the new key"),
    SIGN("Step 2 of 3: sign with the new key"),
    RETIRE("Step 3 of 3: remove the other keys");

    final String title;

    Step(String title) {
      this.title = title;
    }

    /** Leaves the keys of a node that is beyond this step unchanged. */
    AuthKeys apply(AuthKeys keys, AuthKeys.Key key) {
      return switch (this) {
        case ACCEPT ->
            new AuthKeys(
                keys.signingKeyNumber(),
                Stream.concat(keys.keys().stream(), Stream.of(key)).distinct().toList());
        case SIGN -> new AuthKeys(key.number(), keys.keys());
        case RETIRE -> new AuthKeys(key.number(), List.of(key));
      };
    }
  }

  void run() {
    List<ClusterNode> nodes = coordinator.lockAll(coordinator.members());
    nodes.forEach(KeyRotation::requireLoadedFiles);
    Optional<AuthKeys.Key> begun = nodes.stream().flatMap(it -> markedKey(it).stream()).findFirst();
    if (begun.isEmpty()) {
      requireNoOutdatedNode(nodes);
    }
    AuthKeys.Key key = begun.orElseGet(() -> newKey(nodes));
    for (ClusterNode node : nodes) {
      requireSameKeys(node, keysOf(coordinator.local()), key);
      nodes.forEach(it -> KeyFile.requireCompatible(keysOf(node), it));
    }
    nodes.forEach(it -> requireLoadedKeys(it, begun));
    coordinator.print(
        (begun.isPresent()
                ? "Resuming the change to key "
                : "All keys will be replaced by a new key ")
            + key.number()
            + " ("
            + key.method().keyword()
            + ")");
    coordinator.confirm();
    for (Step step : Step.values()) {
      coordinator.print(step.title);
      for (ClusterNode node : nodes) {
        String marker = step == Step.RETIRE ? "" : KeyRotationMarker.PREFIX + key.number() + "\n";
        node.wanted.putAll(node.present);
        node.edit(
            ConfigFiles.AUTHKEYS,
            text -> comments(text) + marker + KeyFile.format(step.apply(keysOf(node), key)));
      }
      new Rollout(coordinator, nodes).run();
      confirmLoaded(nodes);
    }
    coordinator.print("All nodes use key " + key.number());
  }

  /** All nodes would record the rotation, and old files would then pass for current ones. */
  private static void requireNoOutdatedNode(List<ClusterNode> nodes) {
    for (ClusterNode node : nodes) {
      for (ClusterNode other : nodes) {
        if (node.hasMissedChangeOf(other) || node.wasChangedSeparatelyFrom(other)) {
          throw node.failure(
              "it has missed %s; run ha apply on %s first"
                  .formatted(other.lastChange().orElseThrow(), other.name));
        }
      }
    }
  }

  /** A reload reads all three files, so it would also activate an unfinished edit. */
  private static void requireLoadedFiles(ClusterNode node) {
    NodeFiles.Validation verdict = node.files.validate(Map.of());
    if (!verdict.errors().isEmpty()) {
      throw node.failure(verdict.errors().getFirst());
    }
    if (!verdict.loaded() || !directivesOf(node.present).equals(directivesOf(loadedOn(node)))) {
      throw node.failure(
          "ha.cf or haresources has changes that are not loaded; "
              + (node.runsWith(node.members())
                  ? "run ha apply there first"
                  : "complete the change with ha node first")
              + ", or undo them");
    }
    if (node.daemon.filter(it -> it.keys().isEmpty()).isPresent()) {
      throw node.failure("its daemon only observes Heartbeat 3; complete the migration first");
    }
  }

  /** The present files if the daemon is stopped, or has no copy of its files. */
  private static Map<String, NodeFile> loadedOn(ClusterNode node) {
    return node.loaded.isEmpty() ? node.present : node.loaded;
  }

  /** ha.cf and haresources without comments and layout. */
  private static List<List<?>> directivesOf(Map<String, NodeFile> files) {
    return List.of(
        HaCfText.of(files.get(ConfigFiles.HA_CF).text()).lines().stream()
            .map(HaCfText.Line::words)
            .filter(it -> !it.isEmpty())
            .toList(),
        UnrelatedEdits.groupLines(files.get(ConfigFiles.HARESOURCES).text()));
  }

  /** An interrupted rotation may have added its key, selected it, or removed all others. */
  private static void requireLoadedKeys(ClusterNode node, Optional<AuthKeys.Key> begun) {
    AuthKeys stored = keysOf(node);
    AuthKeys loaded = KeyFile.parse(loadedOn(node).get(ConfigFiles.AUTHKEYS).text()).orElse(stored);
    if (!stored.equals(loaded)
        && begun.filter(it -> differInStepOnly(stored, loaded, it)).isEmpty()) {
      throw node.failure(
          "authkeys has changes that are not loaded; run ha apply there first, or undo them");
    }
  }

  private static boolean differInStepOnly(AuthKeys one, AuthKeys other, AuthKeys.Key key) {
    List<AuthKeys.Key> first = one.keys().stream().filter(it -> !it.equals(key)).toList();
    List<AuthKeys.Key> second = other.keys().stream().filter(it -> !it.equals(key)).toList();
    return first.isEmpty() || second.isEmpty() || first.equals(second);
  }

  private static void requireSameKeys(ClusterNode node, AuthKeys local, AuthKeys.Key key) {
    List<AuthKeys.Key> own = keysOf(node).keys();
    if (!own.contains(local.signingKey())
        || own.stream().anyMatch(it -> it.number() == key.number() && !it.equals(key))) {
      throw node.failure("authkeys has other keys than on this node; run ha apply first");
    }
  }

  private static AuthKeys keysOf(ClusterNode node) {
    return KeyFile.parse(node.presentText(ConfigFiles.AUTHKEYS))
        .orElseThrow(() -> node.failure("authkeys is invalid; run ha check there"));
  }

  private static Optional<AuthKeys.Key> markedKey(ClusterNode node) {
    // The last step removes the marker from the file before the daemon loads it.
    return Stream.of(node.present, loadedOn(node))
        .map(it -> it.get(ConfigFiles.AUTHKEYS).text())
        .flatMap(it -> KeyRotationMarker.findKey(it, keysOf(node)).stream())
        .findFirst();
  }

  private AuthKeys.Key newKey(List<ClusterNode> nodes) {
    AuthKeys.Key old = keysOf(coordinator.local()).signingKey();
    List<Integer> used =
        nodes.stream().flatMap(it -> keysOf(it).keys().stream()).map(AuthKeys.Key::number).toList();
    int number =
        IntStream.range(0, AuthKeys.NUMBER_MAX)
            .map(it -> (old.number() + it) % AuthKeys.NUMBER_MAX + 1)
            .filter(it -> !used.contains(it))
            .findFirst()
            .orElseThrow(() ->
                new NodeException(
                    "authkeys has no free key number; remove a key, and run ha apply"));
    return KeyFile.randomKey(
        number,
        switch (old.method()) {
          case CRC, MD5 -> AuthKeys.Method.SHA256;
          case SHA1, SHA256, SHA512 -> old.method();
        });
  }

  private static String comments(String text) {
    return text.lines()
        .filter(it -> it.strip().startsWith("#") && !it.startsWith(KeyRotationMarker.PREFIX))
        .map(it -> it + "\n")
        .collect(Collectors.joining());
  }

  /** Queries every node again, because a stopped daemon may have been started meanwhile. */
  private void confirmLoaded(List<ClusterNode> nodes) {
    for (ClusterNode node : nodes) {
      node.daemon = node.control.status();
      Optional<StatusDocument.Keys> expected = Optional.of(KeyFile.numbers(keysOf(node)));
      if (node.daemon.filter(it -> !it.keys().equals(expected)).isPresent()) {
        throw node.failure("its daemon has not loaded the new authkeys; run the command again");
      }
    }
    new Convergence(coordinator, nodes.stream().filter(it -> it.daemon.isPresent()).toList())
        .awaitHeartbeats();
  }
}
