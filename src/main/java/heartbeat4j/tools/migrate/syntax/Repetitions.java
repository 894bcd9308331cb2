package heartbeat4j.tools.migrate.syntax;

import heartbeat4j.config.model.ConfigText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Decides where the {@code ~SEQ} and {@code ~LST} lines of one host take effect.
 *
 * <p>Each invalid {@code ~LST} makes keepalived's count of unfinished repetitions too low by one,
 * and it expands none while that count is zero. Its VRRP and checker processes inherit the count
 * from the main process, which has already read the whole file. With exactly one invalid line, they
 * therefore postpone the first repetition until they reach that line. In all other cases, only
 * nested repetitions are affected; that is reported, but not imitated.
 */
final class Repetitions {
  private final Remarks remarks;
  private final boolean secondPass;
  private final List<SourceLine> invalidLists = new ArrayList<>();

  /** The invalid line that the first pass has found, until the second pass reaches it. */
  private Optional<SourceLine> awaited;

  private Optional<Stream<SourceLine>> postponed = Optional.empty();

  Repetitions(Remarks remarks) {
    this(remarks, Optional.empty());
  }

  private Repetitions(Remarks remarks, Optional<SourceLine> awaited) {
    this.remarks = remarks;
    this.secondPass = awaited.isPresent();
    this.awaited = awaited;
  }

  static boolean isRepetition(String text) {
    return text.startsWith("~SEQ") || text.startsWith("~LST");
  }

  /**
   * Returns the lines that keepalived reads in place of this one.
   *
   * @param substitute replaces the references to definitions in the numbers of a sequence
   */
  Stream<SourceLine> expand(SourceLine line, UnaryOperator<String> substitute) {
    Optional<Stream<SourceLine>> lines =
        Repetition.expand(line.text(), substitute).map(it -> it.map(line::withText));
    if (lines.isEmpty()) {
      return line.text().startsWith("~LST") ? skipList(line) : skipSequence(line);
    }
    if (awaited.isEmpty() || postponed.isPresent()) {
      return lines.get();
    }
    postponed = lines;
    remarks.reportTolerated(
        line.place(),
        "%s: takes effect at the invalid ~LST in %s:%d instead of here, as in keepalived"
            + " until its first reload; correct that line and import again",
        ConfigText.quoted(line.text()),
        awaited.get().file(),
        awaited.get().number());
    return Stream.empty();
  }

  /** After the whole file: the state with which it must be read again, if it must. */
  Optional<Repetitions> forSecondPass() {
    return !secondPass && invalidLists.size() == 1
        ? Optional.of(new Repetitions(remarks, Optional.of(invalidLists.getFirst())))
        : Optional.empty();
  }

  private Stream<SourceLine> skipList(SourceLine line) {
    remarks.reportTolerated(
        line.place(),
        "%s: ignored, as in keepalived; write ~LST(NAME, VALUE, ...). With such a line,"
            + " keepalived may also skip rounds of a nested ~SEQ or ~LST, which the"
            + " import expands in full",
        ConfigText.quoted(line.text()));
    invalidLists.add(line);
    Stream<SourceLine> released = postponed.orElseGet(Stream::empty);
    postponed = Optional.empty();
    awaited = Optional.empty();
    return released;
  }

  private Stream<SourceLine> skipSequence(SourceLine line) {
    remarks.reportTolerated(
        line.place(),
        "%s: ignored, as in keepalived; write ~SEQ(NAME, FIRST, STEP, LAST)",
        ConfigText.quoted(line.text()));
    return Stream.empty();
  }
}
