package heartbeat4j.daemon.config;

import static heartbeat4j.protocol.safety.resourcechange.ConfigChecksums.checksum;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.ParameterFiles;
import heartbeat4j.linux.ByteText;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.Passwords;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.step.LoadedChange;
import heartbeat4j.protocol.safety.resourcechange.ChangeComparison;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Reads the checksums of everything that {@code ha apply} makes the same on all nodes, and the
 * record that the command has left on this one. It blocks on the disk.
 */
public final class LoadedChangeReader {
  /** The part of the command's record that the daemon needs; a missing key is null. */
  private record StoredRecord(StoredChange change, Map<String, JsonElement> files) {}

  private record StoredChange(String id, List<String> earlier, List<String> recipients) {}

  private final Path directory;
  private final Policy policy;

  /** The words of each line of ha.cf that has any. */
  private final List<List<String>> haCf;

  private LoadedChangeReader(Path directory, Policy policy) {
    this.directory = directory.toAbsolutePath().normalize();
    this.policy = policy;
    this.haCf =
        ConfigReader.readText(directory.resolve(ConfigFiles.HA_CF))
            .orElse("")
            .lines()
            .map(it -> ConfigText.splitValues(ConfigText.beforeAnyOf("#", it)))
            .filter(it -> !it.isEmpty())
            .toList();
  }

  /** Takes the directory of ha.cf, the state directory, and the policy that was read from there. */
  public static LoadedChange read(Path directory, Path state, Policy policy) {
    LoadedChangeReader reader = new LoadedChangeReader(directory, policy);
    return new LoadedChange(
        readRecord(state.resolve("config/applied")).map(reader::toApplied),
        policy.groups(),
        reader.settingsChecksum(),
        reader.readFiles(),
        reader.findDefinitions(),
        reader.hasPasswords());
  }

  /** Empty also if the file is damaged, as it is for the command. */
  private static Optional<StoredRecord> readRecord(Path file) {
    try {
      String text = Files.readString(file);
      return Optional.ofNullable(new Gson().fromJson(text, StoredRecord.class))
          .filter(it -> it.change() != null && it.files() != null && it.change().id() != null)
          .filter(it -> it.change().earlier() != null && it.change().recipients() != null);
    } catch (IOException | JsonParseException _) {
      return Optional.empty();
    }
  }

  private LoadedChange.Applied toApplied(StoredRecord stored) {
    SortedSet<String> earlier = new TreeSet<>();
    stored.change().earlier().forEach(id -> earlier.add(checksum(id)));
    stored.change().recipients().stream()
        .filter(NodeName::isValid)
        .forEach(name -> earlier.add(ChangeComparison.noChangeId(NodeName.of(name))));
    SortedSet<String> copied = new TreeSet<>();
    stored.files().keySet().stream()
        .filter(name -> !isSpecificToNode(name))
        .forEach(name -> copied.addAll(List.of(checksum(name), parametersKey(name))));
    return new LoadedChange.Applied(checksum(stored.change().id()), earlier, copied);
  }

  /** Each node keeps its own fence scripts, and the scripts of lines that omit some nodes. */
  private boolean isSpecificToNode(String name) {
    String path = ByteText.of(ByteText.resolve(directory, name));
    return haCf.stream()
        .filter(words -> is(words, Directive::isFenceDevice) || omitsMember(words))
        .anyMatch(words -> String.join(" ", words).contains(path));
  }

  /** The words are split at commas, so the nodes after the first are words of their own. */
  private boolean omitsMember(List<String> words) {
    List<String> values =
        words.stream().map(it -> ConfigText.lowerCase(it).replaceFirst("^nodes=", "")).toList();
    return words.stream().anyMatch(it -> it.startsWith("nodes="))
        && !policy.nodes().stream().map(NodeName::text).allMatch(values::contains);
  }

  /**
   * Leaves out the links and the fence devices. They may differ between the nodes, and no node can
   * miss a change of them, because {@code ha apply} makes one only if it reaches every member.
   */
  private String settingsChecksum() {
    return checksum(
        haCf.stream()
            .filter(words -> !is(words, it -> it.isLink() || it.isFenceDevice()))
            .map(words -> String.join(" ", withoutLocalNames(words)))
            .sorted()
            .toList()
            .toString());
  }

  private static boolean is(List<String> words, Predicate<Directive> kind) {
    return Directive.named(words.getFirst()).filter(kind).isPresent();
  }

  /** The command translates the names of interfaces, and the address of the HTTP listener. */
  private static List<String> withoutLocalNames(List<String> words) {
    return switch (words.getFirst()) {
      case "track_interface" ->
          words.stream().map(it -> it.contains("=") ? it : "interface").toList();
      case "metrics" -> words.stream().map(it -> it.substring(it.lastIndexOf(':') + 1)).toList();
      default -> words;
    };
  }

  /** A file that cannot be read is left out, so it differs from that of a peer. */
  private SortedMap<String, String> readFiles() {
    SortedMap<String, String> files = new TreeMap<>();
    Set<Path> parameterFiles = new TreeSet<>();
    policy.groups().stream()
        .flatMap(it -> it.resources().stream())
        .forEach(it -> NamedFiles.parameterFile(directory, it).ifPresent(parameterFiles::add));
    for (String name : findNames()) {
      Path path = ByteText.resolve(directory, name);
      Optional<String> text = readContent(name, path);
      text.ifPresent(it -> files.put(checksum(name), checksum(Files.isExecutable(path) + it)));
      text.filter(_ -> parameterFiles.contains(path))
          .map(it -> checksum(ParameterFiles.instanceLines(it).toString()))
          .ifPresent(it -> files.put(parametersKey(name), it));
    }
    return files;
  }

  /** Includes the scripts of packages; the record of a change shows which files were copied. */
  private List<String> findNames() {
    try {
      return NamedFiles.find(directory, policy.groups(), _ -> false);
    } catch (NamedFiles.UnreadableFile _) {
      return List.of();
    }
  }

  /** A link in resource.d is copied as a link. */
  private Optional<String> readContent(String name, Path path) {
    try {
      if (name.startsWith("resource.d/") && Files.isSymbolicLink(path)) {
        return Optional.of(ByteText.of(NamedFiles.linkTarget(directory, path)));
      }
      return Files.size(path) > NamedFiles.BYTES_MAX
          ? Optional.empty()
          : Optional.of(Files.readString(path, ISO_8859_1));
    } catch (IOException | NamedFiles.UnreadableFile _) {
      return Optional.empty();
    }
  }

  private SortedMap<GroupName, List<String>> findDefinitions() {
    SortedMap<GroupName, List<String>> definitions = new TreeMap<>();
    for (Group line : policy.groups()) {
      List<String> keys = new ArrayList<>();
      for (Resource resource : line.resources()) {
        NamedFiles.definingFiles(directory, resource).forEach(name -> keys.add(checksum(name)));
        NamedFiles.parameterFile(directory, resource)
            .ifPresent(it -> keys.add(parametersKey(NamedFiles.nameOf(directory, it))));
      }
      definitions.put(line.name(), keys);
    }
    return definitions;
  }

  /** The fence devices are in no checksum. */
  private boolean hasPasswords() {
    return haCf.stream()
            .filter(words -> !is(words, Directive::isFenceDevice))
            .anyMatch(words -> Passwords.occurIn(String.join(" ", words)))
        || policy.groups().stream().map(Group::toHaresourcesLine).anyMatch(Passwords::occurIn)
        || isPrivate(directory.resolve(ConfigFiles.HARESOURCES))
        || findNames().stream().anyMatch(this::mayHavePassword);
  }

  private boolean mayHavePassword(String name) {
    Path path = ByteText.resolve(directory, name);
    return (isPrivate(path) && !Files.isExecutable(path))
        || readContent(name, path).filter(Passwords::occurInFile).isPresent();
  }

  /** A file that other users may not read can have a password without a label. */
  private static boolean isPrivate(Path path) {
    try {
      return !Files.getPosixFilePermissions(path).contains(PosixFilePermission.OTHERS_READ);
    } catch (IOException _) {
      return false;
    }
  }

  /** A parameter file has a second entry, because another timeout does not redefine a resource. */
  private static String parametersKey(String name) {
    return checksum("parameters in " + name);
  }
}
