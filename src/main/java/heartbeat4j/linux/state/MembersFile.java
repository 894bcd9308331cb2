package heartbeat4j.linux.state;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.OwnershipReport.Echo;
import heartbeat4j.protocol.model.policy.MemberList;
import heartbeat4j.protocol.model.policy.Protection;
import heartbeat4j.protocol.model.policy.ProtectionLevel;
import heartbeat4j.protocol.model.step.MemberState;
import heartbeat4j.protocol.model.step.MemberState.Activity;
import heartbeat4j.protocol.model.step.MemberState.PeerProfile;
import heartbeat4j.protocol.model.step.MemberState.PeerRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Keeps the {@link MemberState} across reboots.
 *
 * <pre>
 * list LIST                                 any number; see {@link MemberList#encode}
 * protection fence_device|self_fence        any number
 * peer NODE ACTIVITY GENERATION GUARDED     any number; GUARDED is 0 or 1
 * omitted_by NODE                           any number
 * </pre>
 *
 * The profiles of the peers are in the file peer_profiles, because version 4.2.0 would report them
 * as damage after a downgrade. Each line there is {@code NODE PROTECTION ADDRESS ...}. Likewise,
 * the file peer_requests has lines {@code NODE GENERATION BEAT}.
 */
public final class MembersFile {
  private static final String REMEDY = "check that all nodes have the same ha.cf";

  private final LineFile file;
  private final LineFile profilesFile;
  private final LineFile requestsFile;
  private final StateWriter writer;
  private volatile SortedMap<NodeName, Echo> writtenRequests;
  private volatile SortedMap<NodeName, PeerProfile> writtenProfiles;
  private volatile MemberState state;

  /**
   * Reads the file. Damaged lines are reported and skipped.
   *
   * @param writer runs the writes for which no heartbeat has to wait
   */
  public MembersFile(Path stateDirectory, Executor writer, Consumer<String> errors) {
    this.file = new LineFile(stateDirectory.resolve("members"), errors);
    this.profilesFile = new LineFile(stateDirectory.resolve("peer_profiles"), errors);
    this.requestsFile = new LineFile(stateDirectory.resolve("peer_requests"), errors);
    this.writtenProfiles = readProfiles();
    this.writtenRequests = readRequests();
    this.writer = new StateWriter(writer, this::write, file::reportFailedWrite);
    this.state = parse(file.read(REMEDY));
  }

  private MemberState parse(List<String> lines) {
    List<MemberList> lists = new ArrayList<>();
    SortedSet<Protection> protections = new TreeSet<>();
    SortedMap<NodeName, PeerRecord> peers = new TreeMap<>();
    SortedSet<NodeName> omittingPeers = new TreeSet<>();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      String value = line.substring(line.indexOf(' ') + 1);
      Optional<MemberList> list = MemberList.parse(value);
      Optional<Protection> protection = parseEnum(Protection.values(), value);
      Optional<PeerRecord> peer = parsePeer(value.split(" ", -1));
      if (line.startsWith("list ") && list.isPresent()) {
        lists.add(list.get());
      } else if (line.startsWith("protection ") && protection.isPresent()) {
        protections.add(protection.get());
      } else if (line.startsWith("peer ") && peer.isPresent()) {
        peers.put(NodeName.of(value.substring(0, value.indexOf(' '))), peer.get());
      } else if (line.startsWith("omitted_by ") && NodeName.isValid(value)) {
        omittingPeers.add(NodeName.of(value));
      } else {
        file.reportDamaged(i, REMEDY);
      }
    }
    return new MemberState(
        lists.stream().distinct().toList(),
        protections,
        peers,
        omittingPeers,
        writtenProfiles,
        writtenRequests);
  }

  private SortedMap<NodeName, PeerProfile> readProfiles() {
    SortedMap<NodeName, PeerProfile> profiles = new TreeMap<>();
    List<String> lines = profilesFile.read(REMEDY);
    for (int i = 0; i < lines.size(); i++) {
      List<String> fields = List.of(lines.get(i).split(" ", -1));
      Optional<PeerProfile> profile = parseProfile(fields);
      if (profile.isPresent()) {
        profiles.put(NodeName.of(fields.getFirst()), profile.get());
      } else {
        profilesFile.reportDamaged(i, REMEDY);
      }
    }
    return profiles;
  }

  private SortedMap<NodeName, Echo> readRequests() {
    SortedMap<NodeName, Echo> requests = new TreeMap<>();
    List<String> lines = requestsFile.read(REMEDY);
    for (int i = 0; i < lines.size(); i++) {
      String[] fields = lines.get(i).split(" ", -1);
      if (lines.get(i).matches("\\S+ \\d{1,18} \\d{1,18}") && NodeName.isValid(fields[0])) {
        NodeName node = NodeName.of(fields[0]);
        Generation generation = new Generation(Long.parseLong(fields[1]));
        requests.put(node, new Echo(node, generation, Long.parseLong(fields[2])));
      } else {
        requestsFile.reportDamaged(i, REMEDY);
      }
    }
    return requests;
  }

  private static Optional<PeerRecord> parsePeer(String[] fields) {
    if (fields.length != 4
        || !NodeName.isValid(fields[0])
        || !fields[2].matches("\\d{1,18}")
        || !fields[3].matches("[01]")) {
      return Optional.empty();
    }
    Generation generation = new Generation(Long.parseLong(fields[2]));
    return parseEnum(Activity.values(), fields[1])
        .map(it -> new PeerRecord(it, generation, fields[3].equals("1")));
  }

  private static Optional<PeerProfile> parseProfile(List<String> fields) {
    if (fields.size() < 2 || !NodeName.isValid(fields.getFirst())) {
      return Optional.empty();
    }
    return parseEnum(ProtectionLevel.values(), fields.get(1))
        .map(it -> new PeerProfile(it, fields.subList(2, fields.size())));
  }

  private static String formatProfile(NodeName node, PeerProfile profile) {
    List<String> fields =
        new ArrayList<>(List.of(node.text(), lowerCaseName(profile.protection())));
    fields.addAll(profile.addresses());
    return String.join(" ", fields) + "\n";
  }

  private static <E extends Enum<E>> Optional<E> parseEnum(E[] constants, String word) {
    return Stream.of(constants).filter(it -> lowerCaseName(it).equals(word)).findFirst();
  }

  private static String lowerCaseName(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  /** The last stored state, even if it has not reached the disk yet. */
  public MemberState lastStoredState() {
    return state;
  }

  /** Writes in the background, so that a slow disk delays no heartbeat. */
  public void storeAsync(MemberState changed) {
    state = changed;
    writer.writeAsync();
  }

  /** The state is on the disk when this returns, unless an error was reported. */
  public void store(MemberState changed) {
    state = changed;
    writer.writeNow();
  }

  /** Repeats a failed write now and then. */
  public void retryFailedWrite(Moment now) {
    writer.retryIfFailed(now);
  }

  private void write() throws IOException {
    MemberState last = state;
    if (!last.requests().equals(writtenRequests)) {
      StringBuilder lines = new StringBuilder();
      last.requests()
          .forEach(
              (node, it) -> lines.append(node + " " + it.generation() + " " + it.beat() + "\n"));
      requestsFile.replace(lines.toString());
      writtenRequests = last.requests();
    }
    StringBuilder text = new StringBuilder();
    last.lists().forEach(list -> text.append("list " + list.encode() + "\n"));
    last.protections().forEach(it -> text.append("protection " + lowerCaseName(it) + "\n"));
    last.peers()
        .forEach((node, peer) ->
            text.append(
                "peer %s %s %s %s\n"
                    .formatted(
                        node,
                        lowerCaseName(peer.activity()),
                        peer.generation(),
                        peer.guarded() ? "1" : "0")));
    last.omittingPeers().forEach(node -> text.append("omitted_by " + node + "\n"));
    file.replace(text.toString());
    if (!last.profiles().equals(writtenProfiles)) {
      StringBuilder lines = new StringBuilder();
      last.profiles().forEach((node, profile) -> lines.append(formatProfile(node, profile)));
      profilesFile.replace(lines.toString());
      writtenProfiles = last.profiles();
    }
  }
}
