package heartbeat4j.config.model;

import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.resource.Resource;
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

  /** The resource as haresources writes it, which identifies the database in the cluster. */
  public String name() {
    return SCRIPT + "::" + driver + "::" + instance;
  }

  /** The required check that passes on a node that could be the primary. */
  public CheckName checkName() {
    return new CheckName(CheckName.ofReplica(instance));
  }
}
