package heartbeat4j.linux.state;

import heartbeat4j.linux.DurableFile;
import heartbeat4j.linux.Outcome;
import heartbeat4j.protocol.membership.RestartState;
import heartbeat4j.protocol.membership.RestartState.AbsentPeer;
import heartbeat4j.protocol.membership.RestartState.Failure;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.Role;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Passes a {@link RestartState} to the next daemon. The first line is "BOOT GENERATION UNTIL
 * MAJORITY", and each further line describes one peer, a manual move ("move UNTIL GROUP") or a
 * notified role ("role ROLE GROUP"); times are nanoseconds since the boot.
 *
 * <p>The empty file restart_waiting accompanies it if the cluster had not formed, because version
 * 4.2.0 would discard a state with a further line or field. So would 4.5.0, and the failures are
 * therefore in restart_failures, as "GROUP INDEX TIME" or "GROUP start TIME". That file repeats the
 * first line, because a daemon of 4.5.0 leaves it behind.
 */
public final class RestartStateFile {
  private static final Pattern HEADER = Pattern.compile("\\d+ \\d{1,18} \\d{1,18} (true|false)");
  private static final Pattern PEER =
      Pattern.compile("\\S+ (SHUT_DOWN|OFF|IDLE|TIMED_OUT)( \\d{1,18}){5}");

  private static final Pattern MOVE = Pattern.compile("move (never|\\d{1,18}) (\\S+)");

  private static final Pattern ROLE = Pattern.compile("role (MASTER|BACKUP|FAULT|STOP) \\S+");

  private static final Pattern FAILURE = Pattern.compile("\\S+ (start|\\d{1,9}) \\d{1,18}");

  private final Path file;
  private final Path failuresFile;
  private final Path waitingMarker;
  private final String boot;

  /**
   * Uses a file in the run directory.
   *
   * @param boot identifies this boot of the host, in case that directory survives a reboot
   */
  public RestartStateFile(Path runDirectory, long boot) {
    this.file = runDirectory.resolve("restart_state");
    this.failuresFile = runDirectory.resolve("restart_failures");
    this.waitingMarker = runDirectory.resolve("restart_waiting");
    this.boot = Long.toUnsignedString(boot);
  }

  /** Stores the state of the generation that is about to end. */
  public Outcome write(Generation writer, RestartState state) {
    StringBuilder text = new StringBuilder();
    text.append(
        "%s %s %s %s\n".formatted(boot, writer, state.until().nanos(), state.majorityDecided()));
    StringBuilder failures = new StringBuilder(text);
    for (Failure it : state.failures()) {
      String source = it.resource().isEmpty() ? "start" : String.valueOf(it.resource().getAsInt());
      failures.append("%s %s %s\n".formatted(it.group(), source, it.at().nanos()));
    }
    for (AbsentPeer peer : state.peers()) {
      text.append(
          "%s %s %s %s %s %s %s\n"
              .formatted(
                  peer.name(),
                  peer.reason(),
                  peer.generation(),
                  peer.beat(),
                  peer.silentSince().nanos(),
                  peer.voteTimeout().toNanos(),
                  peer.upTo()));
    }
    state
        .manualMoves()
        .forEach((group, end) ->
            text.append(
                "move %s %s\n".formatted(end.equals(Moment.NEVER) ? "never" : end.nanos(), group)));
    state
        .roles()
        .forEach((group, role) -> text.append("role %s %s\n".formatted(role.name(), group)));
    try {
      if (state.clusterFormed()) {
        Files.deleteIfExists(waitingMarker);
      } else {
        DurableFile.replace(waitingMarker, new byte[0]);
      }
      DurableFile.replace(failuresFile, failures.toString().getBytes(StandardCharsets.UTF_8));
      DurableFile.replace(file, text.toString().getBytes(StandardCharsets.UTF_8));
      return new Outcome.Done();
    } catch (IOException e) {
      return new Outcome.Failed(DurableFile.describeFailure(file, e));
    }
  }

  /**
   * Removes the file and returns its content. A file that is damaged, is from another boot or
   * cannot be removed yields nothing, so that no second daemon can rely on the same state.
   *
   * @param precedes whether that generation directly precedes the caller's. An earlier release may
   *     have run in between, and would have left the file in place.
   */
  public Optional<RestartState> readAndDelete(Predicate<Generation> precedes) {
    List<String> lines;
    boolean clusterFormed;
    try {
      lines = Files.readAllLines(file);
      Files.delete(file);
      clusterFormed = !Files.deleteIfExists(waitingMarker);
    } catch (IOException _) {
      return Optional.empty();
    }
    if (lines.isEmpty() || !HEADER.matcher(lines.getFirst()).matches()) {
      return Optional.empty();
    }
    String[] header = lines.getFirst().split(" ", -1);
    if (!header[0].equals(boot) || !precedes.test(parseGeneration(header[1]))) {
      return Optional.empty();
    }
    List<AbsentPeer> peers = new ArrayList<>();
    Map<GroupName, Moment> moves = new TreeMap<>();
    Map<GroupName, Role> roles = new TreeMap<>();
    for (String line : lines.subList(1, lines.size())) {
      String[] fields = line.split(" ", -1);
      if (MOVE.matcher(line).matches()) {
        moves.put(
            new GroupName(fields[2]),
            fields[1].equals("never") ? Moment.NEVER : new Moment(Long.parseLong(fields[1])));
      } else if (ROLE.matcher(line).matches()) {
        roles.put(new GroupName(fields[2]), Role.valueOf(fields[1]));
      } else if (PEER.matcher(line).matches() && NodeName.isValid(fields[0])) {
        peers.add(parsePeer(fields));
      } else {
        return Optional.empty();
      }
    }
    List<Failure> failures = takeFailures(lines.getFirst());
    Moment until = new Moment(Long.parseLong(header[2]));
    return Optional.of(
        new RestartState(
            until, Boolean.parseBoolean(header[3]), clusterFormed, peers, moves, failures, roles));
  }

  private List<Failure> takeFailures(String header) {
    try {
      List<String> lines = Files.readAllLines(failuresFile);
      Files.delete(failuresFile);
      return lines.stream()
          .dropWhile(it -> !it.equals(header))
          .filter(FAILURE.asMatchPredicate())
          .map(it -> parseFailure(it.split(" ", -1)))
          .toList();
    } catch (IOException _) {
      return List.of();
    }
  }

  private static Failure parseFailure(String[] fields) {
    return new Failure(
        new GroupName(fields[0]),
        fields[1].equals("start")
            ? OptionalInt.empty()
            : OptionalInt.of(Integer.parseInt(fields[1])),
        new Moment(Long.parseLong(fields[2])));
  }

  private static AbsentPeer parsePeer(String[] fields) {
    return new AbsentPeer(
        NodeName.of(fields[0]),
        RestartState.Reason.valueOf(fields[1]),
        parseGeneration(fields[2]),
        Long.parseLong(fields[3]),
        new Moment(Long.parseLong(fields[4])),
        Duration.ofNanos(Long.parseLong(fields[5])),
        parseGeneration(fields[6]));
  }

  private static Generation parseGeneration(String digits) {
    return new Generation(Long.parseLong(digits));
  }
}
