package heartbeat4j.config.model;

import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.diagnostics.Severity;
import heartbeat4j.protocol.membership.PeerVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The notes about settings that Heartbeat 3 refuses, which matter only during a migration. */
public final class Heartbeat3Notes {
  private Heartbeat3Notes() {}

  public static void add(Place place, String setting) {
    place.noteNewSetting(
        setting, "Heartbeat 3 does not support " + setting + " and would not start");
  }

  /** The problems without these notes; if they are relevant, one last note names all settings. */
  public static List<Problem> mergeOrRemove(List<Problem> problems, boolean relevant) {
    List<Problem> notes = problems.stream().filter(it -> it.newSetting().isPresent()).toList();
    List<Problem> folded = new ArrayList<>(problems);
    folded.removeAll(notes);
    if (relevant && !notes.isEmpty()) {
      String settings =
          notes.stream()
              .map(
                  it -> "%s (%s:%d)".formatted(it.newSetting().orElseThrow(), it.file(), it.line()))
              .collect(Collectors.joining(", "));
      String text = "Heartbeat 3 would not start, because it does not support " + settings;
      folded.add(new Problem(notes.getLast().file(), 0, Severity.NOTE, text));
    }
    return folded;
  }

  /** Whether a peer with this software version makes the notes relevant. */
  public static boolean areRelevantTo(String peerVersion) {
    return peerVersion.equals(PeerVersion.HEARTBEAT_3);
  }
}
