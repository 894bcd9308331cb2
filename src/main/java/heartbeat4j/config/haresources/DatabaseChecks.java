package heartbeat4j.config.haresources;

import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.hacf.ConfigDraft;
import heartbeat4j.config.host.BootServices;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.DatabaseResource;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.HostFacts;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.PostgresqlName;
import heartbeat4j.protocol.model.resource.Resource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Validates the replicated databases of haresources, and passes the valid ones to the draft. */
final class DatabaseChecks {
  private static final int MEMBERS_MIN = 3;

  private final ConfigDraft draft;
  private final HostFacts host;
  private final BootServices bootServices;
  private final Map<DatabaseResource, Place> databases = new LinkedHashMap<>();

  /** The resources that may start a PostgreSQL server, by their script. */
  private final Map<String, Place> services = new LinkedHashMap<>();

  DatabaseChecks(ConfigDraft draft, BootServices bootServices) {
    this.draft = draft;
    this.host = draft.hostFacts;
    this.bootServices = bootServices;
  }

  void checkGroup(Place place, Group group) {
    for (Resource resource : group.resources()) {
      Optional<DatabaseResource> database = DatabaseResource.of(resource);
      if (database.isPresent()) {
        checkDatabase(place, group, resource, database.get());
      } else if (resource.script().startsWith(DatabaseResource.POSTGRESQL)) {
        services.putIfAbsent(resource.script(), place);
      } else if (draft.mayRunHere(group) && namesUnknownDriver(resource)) {
        place.error(
            "%s: unknown database driver %s, and there is no script \"primary\"; write for example"
                + " %s",
            ConfigText.quoted(resource.text()),
            ConfigText.quoted(resource.arguments().getFirst()),
            DatabaseResource.EXAMPLE);
      }
    }
  }

  /** An operator's script may be a link to a disk that only the group's owner has mounted. */
  boolean namesUnknownDriver(Resource resource) {
    return resource.script().equals(DatabaseResource.SCRIPT)
        && !resource.arguments().isEmpty()
        && DatabaseResource.of(resource).isEmpty()
        && host.resourceScriptPath(DatabaseResource.SCRIPT).isEmpty()
        && Stream.of(host.configDirectory() + "/resource.d/", "/etc/init.d/")
            .flatMap(directory -> host.directoryEntry(directory + DatabaseResource.SCRIPT).stream())
            .noneMatch(HostFacts.Entry::isLink);
  }

  private void checkDatabase(
      Place place, Group group, Resource resource, DatabaseResource database) {
    String quoted = ConfigText.quoted(resource.text());
    Optional<PostgresqlName> name = PostgresqlName.ofInstance(database.instance());
    if (name.isEmpty()) {
      place.error(
          "%s: expected the major version and the cluster's name; write for example %s",
          quoted, DatabaseResource.EXAMPLE);
    } else if (name.get().version() < PostgresqlName.VERSION_MIN) {
      place.error(
          "%s: replication needs PostgreSQL %d or newer; upgrade the database first",
          quoted, PostgresqlName.VERSION_MIN);
    } else if (databases.containsKey(database)) {
      place.error(
          "%s also occurs in line %d, but a database has one primary; list it once",
          quoted, databases.get(database).line());
    } else {
      databases.put(database, place);
      checkMembers(place, group, quoted);
      if (draft.mayRunHere(group)) {
        checkLocalCluster(place, database);
      }
      List<Resource> left = group.resources().subList(0, group.resources().indexOf(resource));
      DatabaseResource.describeMisplaced(
              left.subList(DatabaseResource.positionIn(left), left.size()))
          .forEach(it -> place.note("%s", it));
      draft.replication.addDatabase(place, group, resource);
    }
  }

  private void checkMembers(Place place, Group group, String quoted) {
    if (draft.nodes.size() < MEMBERS_MIN) {
      place.error(
          "%s needs at least three members, so that a majority knows which node has all commits;"
              + " add a witness to ha.cf",
          quoted);
    } else if (draft.replication.dataNodesOf(group).size() < 2) {
      place.error(
          "%s needs a second node for its replica; let a node that is not a witness run this group",
          quoted);
    } else if (draft.scalars.isSetTo(Directive.QUORUM, "off")) {
      place.warn(
          "%s starts without a majority only after ha replica accept-loss; remove \"quorum off\""
              + " from ha.cf when the other members are back",
          quoted);
    }
  }

  /** Debian's postgresql.service starts each cluster whose start.conf says "auto". */
  private void checkLocalCluster(Place place, DatabaseResource database) {
    String directory = "/etc/postgresql/" + database.instance();
    String startConf = directory + "/start.conf";
    boolean automatic =
        host.readText(startConf).stream()
            .flatMap(String::lines)
            .anyMatch(line -> ConfigText.beforeAnyOf("#", line).strip().equals("auto"));
    if (host.areFilesKnown() && host.directoryEntry(directory).isEmpty()) {
      // A warning would change the exit code of ha check --strict.
      place.note(
          "this host has no cluster %s; correct the name as pg_lsclusters shows it, or create the"
              + " cluster; in other layouts than Debian's, run ha replica init",
          database.instance());
    }
    bootServices.bootStartWarning(namedUnitOf(database)).ifPresent(it -> place.warn("%s", it));
    if (automatic) {
      place.warn(
          "%s is also started at boot; on every node, write \"manual\" in %s",
          ConfigText.quoted(unitOf(database)), startConf);
    } else {
      bootServices.bootStartWarning(unitOf(database)).ifPresent(it -> place.warn("%s", it));
    }
  }

  private static String unitOf(DatabaseResource database) {
    return DatabaseResource.POSTGRESQL + "@" + database.instance().replace('/', '-');
  }

  /** The unit in other layouts than Debian's. */
  private static String namedUnitOf(DatabaseResource database) {
    return "heartbeat-" + unitOf(database).replace('@', '-');
  }

  /** Stopping the service "postgresql" stops all clusters of the host, including the replicas. */
  void checkOtherServices() {
    for (DatabaseResource database : databases.keySet()) {
      services.forEach((script, place) -> {
        if (List.of(DatabaseResource.POSTGRESQL, unitOf(database), namedUnitOf(database))
            .contains(script.replaceFirst("\\.service$", ""))) {
          place.error(
              "%s would start and stop the server of %s; remove it from haresources",
              ConfigText.quoted(script), database.name());
        }
      });
    }
  }
}
