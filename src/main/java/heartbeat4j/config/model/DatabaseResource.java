package heartbeat4j.config.model;

import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import heartbeat4j.protocol.model.resource.ResourceIdentity.Kind;
import java.util.List;
import java.util.Optional;

/**
 * The built-in resource {@code primary::DRIVER::INSTANCE}, which is the primary of a replicated
 * database.
 *
 * @param instance for PostgreSQL, the version and the name of a cluster, such as {@code 15/main}
 */
public record DatabaseResource(String driver, String instance) {
  public static final String SCRIPT = "primary";
  public static final String POSTGRESQL = "postgresql";
  public static final String EXAMPLE = "primary::postgresql::15/main";
  private static final String MISPLACED =
      " is to the left of the database, so its restart also restarts the database; unless the"
          + " database needs it, move it to the right in haresources, and run ha apply";

  /** Empty for any other resource, including an operator's own script named "primary". */
  public static Optional<DatabaseResource> of(Resource resource) {
    List<String> arguments = resource.arguments();
    if (!resource.script().equals(SCRIPT)
        || arguments.isEmpty()
        || !arguments.getFirst().equals(POSTGRESQL)) {
      return Optional.empty();
    }
    String instance = String.join("::", arguments.subList(1, arguments.size()));
    return Optional.of(new DatabaseResource(POSTGRESQL, instance));
  }

  /** The index for a new database; never 0, because the first resource names the group. */
  public static int positionIn(List<Resource> line) {
    int position = line.size();
    for (int i = line.size() - 1; i > 0 && !isAddressOrDisk(line.get(i)); i--) {
      position = mayBeClient(line.get(i)) ? i : position;
    }
    return position;
  }

  /** A remark on each service among these resources, which are to the left of a database. */
  public static List<String> describeMisplaced(List<Resource> resources) {
    return resources.stream()
        .filter(DatabaseResource::mayBeClient)
        .map(it -> ConfigText.printable(it.script()) + MISPLACED)
        .toList();
  }

  private static boolean mayBeClient(Resource it) {
    return ResourceIdentity.isService(it) && !isAddressOrDisk(it) && of(it).isEmpty();
  }

  private static boolean isAddressOrDisk(Resource it) {
    return List.of(Kind.ADDRESS, Kind.STORAGE).contains(ResourceIdentity.of(it).kind())
        || ResourceIdentity.isCloudAddress(it)
        || List.of("IProute", "Route", "IPsrcaddr").contains(ResourceIdentity.agentOf(it));
  }

  /** The resource as haresources writes it, which identifies the database in the cluster. */
  public String name() {
    return SCRIPT + "::" + driver + "::" + instance;
  }

  /** The required check that passes on a node that could be the primary. */
  public CheckName checkName() {
    return new CheckName(CheckName.ofReplica(instance));
  }
}
