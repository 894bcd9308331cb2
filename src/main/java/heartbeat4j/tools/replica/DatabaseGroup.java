package heartbeat4j.tools.replica;

import static heartbeat4j.tools.remote.NodeException.refusal;

import heartbeat4j.config.host.SystemdUnits;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.DatabaseResource;
import heartbeat4j.config.secrets.MessageMasker;
import heartbeat4j.config.syntax.PlainText;
import heartbeat4j.protocol.model.resource.PostgresqlName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.protocol.model.status.OpenEnum;
import heartbeat4j.tools.agent.DaemonView;
import heartbeat4j.tools.agent.NodeReplication.Layout;
import heartbeat4j.tools.agent.NodeReplication.Line;
import heartbeat4j.tools.cluster.ClusterNode;
import heartbeat4j.tools.status.DatabaseView;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The line of haresources that has a database, or is to get it. */
record DatabaseGroup(Layout layout, Line line, PostgresqlName database) {
  /** A comment, the end of a line that continues, the end of any other line, or a word. */
  private static final Pattern TOKEN =
      Pattern.compile("#[^\n]*|\\\\\r?\n|(\n)|((?:[^\\s#\\\\]|\\\\(?!\r?\n))+)");

  static DatabaseGroup choose(Layout layout, PostgresqlName database, Optional<String> typed) {
    List<Line> present =
        layout.lines().stream().filter(it -> it.resources().contains(database.resource())).toList();
    List<Line> candidates = present.isEmpty() ? layout.lines() : present;
    List<Line> chosen =
        candidates.stream().filter(it -> typed.isEmpty() || isNamed(it, typed.get())).toList();
    if (chosen.size() == 1) {
      return new DatabaseGroup(layout, chosen.getFirst(), database);
    }
    if (candidates.isEmpty()) {
      throw refusal("haresources has no group; add one with a virtual IP, and run ha apply");
    }
    String names = candidates.stream().map(DatabaseGroup::nameOf).collect(Collectors.joining(", "));
    throw refusal(
        present.isEmpty()
            ? "choose the group of the database with --group; the groups are " + names
            : "%s is in group %s; omit --group".formatted(database.resource(), names));
  }

  /** The replicated database that has this name or is in this group; any for an empty name. */
  static DatabaseGroup find(Layout layout, String typed) {
    List<DatabaseGroup> all = new ArrayList<>();
    for (Line line : layout.lines()) {
      line.resources().stream()
          .flatMap(it -> PostgresqlName.ofResource(it).stream())
          .forEach(it -> all.add(new DatabaseGroup(layout, line, it)));
    }
    if (all.isEmpty()) {
      throw refusal(DatabaseView.NO_DATABASE);
    }
    Optional<PostgresqlName> name = PostgresqlName.parse(typed);
    List<DatabaseGroup> found =
        all.stream()
            .filter(it ->
                name.map(it.database::equals).orElse(typed.isEmpty() || isNamed(it.line, typed)))
            .toList();
    if (found.size() != 1) {
      throw refusal(
          all.stream()
              .map(it -> "postgresql::" + it.database.instance())
              .collect(Collectors.joining(", ", "name one of the replicated databases: ", "")));
    }
    return found.getFirst();
  }

  private static boolean isNamed(Line line, String typed) {
    return line.resources().contains(typed)
        || line.label().equals(Optional.of(typed))
        || line.resources().stream()
            .map(Resource::parse)
            .anyMatch(it -> it.publicName().equals(typed) || it.isDatabaseCalled(typed));
  }

  private static String nameOf(Line line) {
    return ConfigText.printable(line.label().orElse(line.group()));
  }

  String name() {
    return nameOf(line);
  }

  /** The node that runs the group now, according to this node's daemon. */
  String requireOwner(ClusterNode node) {
    Optional<DaemonView.Placed> placed =
        node.control.status().stream()
            .flatMap(it -> it.groups().stream())
            .filter(it -> it.name().equals(line.group()))
            .findFirst();
    GroupStatus state = placed.map(DaemonView.Placed::state).orElse(GroupStatus.UNKNOWN);
    if (state != GroupStatus.RUNNING || placed.orElseThrow().nodes().size() != 1) {
      throw node.failure(
          "group %s is %s; run the command again when ha status shows it running"
              .formatted(name(), OpenEnum.textOf(state)));
    }
    return placed.get().nodes().getFirst();
  }

  /**
   * Refuses if another resource starts the server, or moves its data between the nodes.
   *
   * @param units start the server too, besides Debian's
   * @param startCommand for the server that the given resource has run
   */
  void requireNoOtherManager(
      String dataDirectory, List<String> units, UnaryOperator<String> startCommand) {
    for (Line other : layout.lines()) {
      for (Resource resource : other.resources().stream().map(Resource::parse).toList()) {
        String subject = "group %s has %s".formatted(nameOf(other), resource.publicName());
        if (resource.script().equals("Filesystem")
            && resource.arguments().size() > 1
            && Path.of(dataDirectory).startsWith(resource.arguments().get(1))) {
          throw refusal(
              "%s, which mounts %s; move the data to a disk that only this node uses"
                  .formatted(subject, dataDirectory));
        }
        if (database.isStartedBy(resource)
            || units.contains(SystemdUnits.withUnitSuffix(resource.script()))) {
          throw refusal(
              ("%s, which would start and stop the same server\nremove that resource and its"
                      + " monitor, and run ha apply, which stops the server; then run %s,"
                      + " and this command again")
                  .formatted(subject, startCommand.apply(resource.script())));
        }
      }
    }
  }

  /** The resources that stay to the left of the new database. */
  List<Resource> predecessors() {
    List<Resource> resources = line.resources().stream().map(Resource::parse).toList();
    return resources.subList(0, DatabaseResource.positionIn(resources));
  }

  /** The new line, without the arguments that could be passwords. */
  String describeNewLine() {
    List<String> words = new ArrayList<>(line.resources());
    words.add(predecessors().size(), database.resource());
    return MessageMasker.maskByContext(ConfigText.printable(String.join(" ", words)));
  }

  /** Inserts the database into its line, unless the line has it. */
  String addTo(String haresources) {
    if (line.resources().contains(database.resource())) {
      return haresources;
    }
    String text = PlainText.normalize(haresources);
    int remaining = layout.lines().indexOf(line);
    List<Integer> wordEnds = new ArrayList<>();
    for (MatchResult token : TOKEN.matcher(text).results().toList()) {
      if (token.group(2) != null) {
        wordEnds.add(token.end());
      } else if (token.group(1) != null && !wordEnds.isEmpty()) {
        if (remaining-- == 0) {
          break;
        }
        wordEnds.clear();
      }
    }
    int end = wordEnds.reversed().get(line.resources().size() - predecessors().size());
    return text.substring(0, end) + " " + database.resource() + text.substring(end);
  }
}
