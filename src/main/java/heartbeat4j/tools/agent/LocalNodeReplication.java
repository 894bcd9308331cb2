package heartbeat4j.tools.agent;

import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.daemon.config.ConfigReader;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.linux.state.ReplicationFile;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.StoredCopy;
import heartbeat4j.protocol.replication.model.Voters;
import heartbeat4j.tools.remote.NodeException;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** This host's groups and replication records. */
public record LocalNodeReplication(RuntimePaths paths) implements NodeReplication {
  @Override
  public Layout layout() {
    Configuration files = readConfiguration(paths);
    return new Layout(
        files.groups().stream().map(it -> toLine(files, it)).toList(),
        files.policy().requiresMajority(),
        files.policy().timing().deadtime().toMillis());
  }

  static Configuration readConfiguration(RuntimePaths paths) {
    if (ConfigReader.read(paths.configuration(), Optional.empty())
        instanceof ConfigResult.Accepted accepted) {
      return accepted.configuration();
    }
    throw new NodeException("its files have errors; run ha check there");
  }

  private static Line toLine(Configuration files, Group group) {
    return new Line(
        group.name().text(),
        files.labels().labelOf(group.name().text()),
        group.resources().stream().map(Resource::text).toList(),
        textsOf(files.policy().allowedOwners(group)));
  }

  private static List<String> textsOf(Collection<NodeName> nodes) {
    return nodes.stream().map(NodeName::text).toList();
  }

  @Override
  public Optional<Stored> readRecord(String database) {
    ReplicationFile file = new ReplicationFile(paths.state(), database);
    try {
      return file.read(_ -> {}).flatMap(copy -> copy.record().map(it -> toStored(copy, it)));
    } catch (IOException e) {
      throw FileStore.failure("read", file.path(), e);
    }
  }

  private static Stored toStored(StoredCopy copy, ReplicationRecord record) {
    return new Stored(
        record.version(),
        copy.equals(StoredCopy.initial(copy.id(), record, copy.accepted().round())),
        record.primary().text(),
        record.replica().map(NodeName::text),
        textsOf(record.voters().current().keySet()),
        !record.voters().isChanging() && record.voters().current().containsValue(copy.id()));
  }

  @Override
  public void createRecord(String database, Initial initial) {
    Configuration files = readConfiguration(paths);
    if (files.groups().stream()
        .flatMap(it -> it.resources().stream())
        .anyMatch(Resource.parse(database)::isSameAs)) {
      throw new NodeException("its haresources has " + database + ", so its record must stay");
    }
    Map<NodeName, Long> voters = new TreeMap<>();
    initial.voters().forEach((node, id) -> voters.put(new NodeName(node), id));
    List<NodeName> dataNodes = initial.dataNodes().stream().map(NodeName::new).toList();
    ReplicationRecord record =
        new ReplicationRecord(
            1,
            new NodeName(initial.primary()),
            initial.address(),
            Optional.empty(),
            ReplicationRecord.Lineage.of(1, initial.systemId(), dataNodes),
            initial.position(),
            Voters.of(voters),
            initial.wallMillis() / 1000);
    ReplicationFile file = new ReplicationFile(paths.state(), database);
    try {
      file.write(StoredCopy.initial(voters.get(files.self()), record, initial.wallMillis()));
    } catch (IOException e) {
      throw FileStore.failure("write", file.path(), e);
    }
  }

  @Override
  public void retireRecord(String database) {
    ReplicationFile file = new ReplicationFile(paths.state(), database);
    try {
      boolean _ = file.retire();
    } catch (IOException e) {
      throw FileStore.failure("rename", file.path(), e);
    }
  }
}
