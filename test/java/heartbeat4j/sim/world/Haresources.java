package heartbeat4j.sim.world;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.sim.database.ReplicatedGroup;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Generates haresources files, and an operator's edits to them. */
public final class Haresources {
  private static final String DISK = "Filesystem::/dev/sdb::/data";

  private final Random random;
  private final List<NodeName> owners;
  private int added;

  public Haresources(Random random, ClusterSetup clusterSetup) {
    this.random = random;
    this.owners = clusterSetup.names().subList(0, clusterSetup.size() - clusterSetup.witnesses());
  }

  /**
   * Generates the initial file.
   *
   * @param addressOnTwoNodes lines of different nodes name one address
   */
  public List<Group> draw(boolean addressOnTwoNodes) {
    int first = random.nextInt(owners.size());
    String one = owners.get(first).text();
    String other = owners.get((first + 1) % owners.size()).text();
    if (addressOnTwoNodes) {
      return List.of(
          World.group(one, "192.0.2.10", DISK), World.group(other, "IPaddr::192.0.2.10", "web"));
    }
    return switch (random.nextInt(8)) {
      case 0 -> List.of(World.group(one, DISK, "db"));
      case 1 -> List.of(World.group(one, "192.0.2.10", "192.0.2.11", "192.0.2.12", DISK));
      case 2 ->
          List.of(World.group(one, "192.0.2.10", "192.0.2.11"), World.group(one, "192.0.2.12"));
      case 3 ->
          List.of(
              World.group(one, "192.0.2.10", DISK, "db"),
              World.group(one, "192.0.2.11", DISK, "web"));
      case 4 ->
          List.of(
              World.group(one, "192.0.2.10", "db"), World.group(one, "IPaddr::192.0.2.10", "web"));
      case 5 ->
          List.of(
              World.group(one, "192.0.2.10", DISK, "nginx"),
              World.group(other, "192.0.2.11", "nginx"));
      default -> List.of(World.group(one, "192.0.2.10", DISK, "db"), World.group(other, "mail"));
    };
  }

  /**
   * The file after one edit. A line is named after its first resource, so most edits rename one.
   */
  public List<Group> edit(List<Group> file) {
    return keepingDatabase(file, this::editAnyLine);
  }

  /** The line of a database is not edited, because its address and its checks are fixed. */
  private static List<Group> keepingDatabase(List<Group> file, UnaryOperator<List<Group>> edit) {
    List<Group> others = file.stream().filter(it -> !ReplicatedGroup.isIn(it)).toList();
    return Stream.concat(edit.apply(others).stream(), file.stream().filter(ReplicatedGroup::isIn))
        .toList();
  }

  private List<Group> editAnyLine(List<Group> file) {
    return switch (random.nextInt(8)) {
      case 0 -> editInside(file);
      case 1 -> editInside(editAtEnds(file));
      case 2 -> renameDisk(file);
      case 3 -> renameDisk(editAtEnds(file));
      default -> editAtEnds(file);
    };
  }

  /** Gives the shared disk one of its names in all lines; no file has two of them. */
  private List<Group> renameDisk(List<Group> file) {
    Resource renamed =
        PhysicalDisk.SHARED_MOUNTS.get(random.nextInt(PhysicalDisk.SHARED_MOUNTS.size()));
    return file.stream()
        .flatMap(it -> it.resources().stream())
        .filter(it -> PhysicalDisk.mountedBy(it).equals(Optional.of(PhysicalDisk.SHARED)))
        .findFirst()
        .map(old -> file.stream().map(it -> replace(it, old, renamed)).toList())
        .orElse(file);
  }

  /** Changes, inserts, removes, reorders or reassigns a resource after the leading addresses. */
  private List<Group> editInside(List<Group> file) {
    List<Group> lines = new ArrayList<>(file);
    int at = random.nextInt(lines.size());
    Group line = lines.get(at);
    List<Resource> resources = new ArrayList<>(line.resources());
    int addresses = (int) resources.stream().takeWhile(Haresources::isAddress).count();
    if (addresses == resources.size()) {
      return editAtEnds(file);
    }
    int index = random.nextInt(addresses, resources.size());
    Resource resource = resources.get(index);
    switch (random.nextInt(shares(line, file) ? 4 : 7)) {
      case 0, 1 -> {
        Resource changed = withOtherArguments(resource);
        return file.stream().map(it -> replace(it, resource, changed)).toList();
      }
      case 2 -> resources.add(index + 1, Resource.parse("service" + ++added));
      case 3 -> resources.add(index, Resource.parse("LVM::volume" + ++added));
      case 4 -> resources.remove(index);
      case 5 -> Collections.swap(resources, index, random.nextInt(addresses, resources.size()));
      default -> {
        NodeName node = owners.get(random.nextInt(owners.size()));
        lines.add(line(node, List.of(resources.remove(index))));
      }
    }
    lines.remove(at);
    if (!resources.isEmpty()) {
      lines.add(at, line(line.preferredNode(), resources));
    }
    return lines.isEmpty() ? file : lines;
  }

  private static boolean isAddress(Resource resource) {
    return resource.script().equals("IPaddr");
  }

  private Resource withOtherArguments(Resource resource) {
    return isAddress(resource) ? resource : Resource.parse(resource.text() + "::option" + ++added);
  }

  private static Group replace(Group line, Resource old, Resource changed) {
    List<Resource> resources = new ArrayList<>(line.resources());
    return Collections.replaceAll(resources, old, changed)
        ? line(line.preferredNode(), resources)
        : line;
  }

  private List<Group> editAtEnds(List<Group> file) {
    List<Group> lines = new ArrayList<>(file);
    int at = random.nextInt(lines.size());
    Group line = lines.remove(at);
    List<Resource> resources = new ArrayList<>(line.resources());
    NodeName node = line.preferredNode();
    NodeName anyNode = owners.get(random.nextInt(owners.size()));
    // Giving a shared disk to two nodes would declare it a service that runs on each.
    boolean shares =
        lines.stream()
            .flatMap(it -> it.resources().stream())
            .anyMatch(it -> resources.stream().anyMatch(it::isSameAs));
    switch (random.nextInt(shares ? 2 : 7)) {
      case 0 -> resources.addFirst(Resource.parse("198.51.100." + ++added));
      case 1 -> resources.add(Resource.parse("service" + ++added));
      case 2 -> resources.removeFirst();
      case 3 -> resources.removeLast();
      case 4 -> node = anyNode;
      case 5 -> lines.add(line(anyNode, List.of(resources.removeLast())));
      default -> {
        if (at < lines.size()) {
          resources.addAll(lines.remove(at).resources());
        }
      }
    }
    if (!resources.isEmpty()) {
      lines.add(at, line(node, resources));
    }
    return lines.isEmpty() ? file : lines;
  }

  /**
   * The file after a merge, a split, a rename, or a move of a resource to another line. No resource
   * is removed, and a line that shares a resource is only renamed.
   *
   * @param resource the edit applies to this resource, or to its line
   */
  public List<Group> regroup(List<Group> file, Resource resource) {
    return keepingDatabase(file, it -> regroupAnyLine(it, resource));
  }

  private List<Group> regroupAnyLine(List<Group> file, Resource resource) {
    Group from =
        file.stream()
            .filter(it -> it.resources().contains(resource))
            .findFirst()
            .orElse(file.getFirst());
    List<Group> lines = new ArrayList<>(file);
    lines.remove(from);
    List<Group> targets = lines.stream().filter(it -> !shares(it, file)).toList();
    List<Resource> rest = new ArrayList<>(from.resources());
    int choice = random.nextInt(6);
    if (choice == 0 || shares(from, file) || !rest.remove(resource)) {
      rest.addFirst(Resource.parse("203.0.113." + ++added));
    } else if (choice < 3 || targets.isEmpty()) {
      lines.add(line(owners.get(random.nextInt(owners.size())), List.of(resource)));
    } else {
      Group to = targets.get(random.nextInt(targets.size()));
      List<Resource> joined = new ArrayList<>(to.resources());
      joined.add(resource);
      if (choice == 3) {
        joined.addAll(rest);
        rest.clear();
      }
      lines.set(lines.indexOf(to), line(to.preferredNode(), joined));
    }
    if (!rest.isEmpty()) {
      lines.add(line(from.preferredNode(), rest));
    }
    return lines;
  }

  private static boolean shares(Group line, List<Group> file) {
    return file.stream()
        .filter(it -> !it.equals(line))
        .flatMap(it -> it.resources().stream())
        .anyMatch(it -> line.resources().stream().anyMatch(it::isSameAs));
  }

  private static Group line(NodeName node, List<Resource> resources) {
    return new Group(new GroupName(resources.getFirst().text()), node, resources);
  }
}
