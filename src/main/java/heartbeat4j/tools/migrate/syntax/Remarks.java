package heartbeat4j.tools.migrate.syntax;

import static heartbeat4j.protocol.model.Invariants.check;

import com.google.errorprone.annotations.FormatMethod;
import com.google.errorprone.annotations.FormatString;
import heartbeat4j.config.diagnostics.SourcePosition;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.secrets.MessageMasker;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Collects the remarks of one import. */
public final class Remarks {
  /** A suggestion compares a name with all others, so none is made among more names. */
  private static final int CANDIDATES_MAX = 200;

  private final TreeSet<Remark> remarks = new TreeSet<>();
  private final Set<String> mainFiles;
  private final MessageMasker masker = new MessageMasker();

  /** Creates a collector for the import of one host. */
  public Remarks() {
    this(List.of());
  }

  /** Creates a collector for the hosts with these main files. */
  public Remarks(List<String> mainFiles) {
    this.mainFiles = Set.copyOf(mainFiles);
  }

  /** Masks the remarks; each input file must be added to it. */
  public MessageMasker masker() {
    return masker;
  }

  private void add(SourcePosition place, Remark.Kind kind, String text) {
    remarks.add(new Remark(place, kind, masker.apply(place.file(), place.line(), text)));
  }

  @FormatMethod
  public void reportDifferent(SourcePosition place, @FormatString String format, Object... values) {
    add(place, Remark.Kind.DIFFERENT, String.format(format, values));
  }

  @FormatMethod
  public void reportOmitted(SourcePosition place, @FormatString String format, Object... values) {
    add(place, Remark.Kind.LEFT_OUT, String.format(format, values));
  }

  /** Reports a statement, including its block, as not imported. */
  @FormatMethod
  public void reportOmitted(Statement statement, @FormatString String format, Object... values) {
    statement.markReported();
    reportOmitted(statement.place(), format, values);
  }

  /** Reports an error with which keepalived runs, and which has the same effect here. */
  @FormatMethod
  public void reportTolerated(SourcePosition place, @FormatString String format, Object... values) {
    add(place, Remark.Kind.TOLERATED, String.format(format, values));
  }

  /** Reports a tolerated error that invalidates a statement, including its block. */
  @FormatMethod
  public void reportTolerated(Statement statement, @FormatString String format, Object... values) {
    statement.markReported();
    reportTolerated(statement.place(), format, values);
  }

  /** Reports a statement, including its block, that keepalived ignores. */
  public void reportIgnored(Statement statement, String reason) {
    reportTolerated(
        statement, "%s: ignored, as in keepalived, because %s", statement.printable(), reason);
  }

  void reportUnknownKeyword(String block, Word keyword) {
    reportTolerated(
        keyword.place(),
        "unknown keyword %s is ignored, as in keepalived%s",
        ConfigText.quoted(keyword.text()),
        KnownKeywords.suggestCorrection(block, keyword.text()));
  }

  /** Suggests a similar name among those that the input defines. */
  public static String didYouMean(String name, Collection<String> defined) {
    return defined.size() > CANDIDATES_MAX ? "" : ConfigText.didYouMean(name, defined);
  }

  /** Records a fact that changes no behaviour; all other remarks become remaining steps. */
  @FormatMethod
  public void note(SourcePosition place, @FormatString String format, Object... values) {
    add(place, Remark.Kind.NOTE, String.format(format, values));
  }

  /** Notes that a statement, including its block, is not needed. */
  @FormatMethod
  public void note(Statement statement, @FormatString String format, Object... values) {
    statement.markReported();
    note(statement.place(), format, values);
  }

  /**
   * Reports settings that are repeated later in the block; keepalived uses the last valid one. Call
   * this after the lines have been read.
   */
  public void reportOverridden(List<Statement> lines, String exemptKeywords) {
    Map<String, Statement> last = new HashMap<>();
    for (Statement line : lines.reversed()) {
      if (line.isReported()
          || !line.children().isEmpty()
          || line.keyword().matches(exemptKeywords)) {
        continue;
      }
      Statement later = last.putIfAbsent(line.keyword(), line);
      if (later != null) {
        note(line, "%s: overridden by line %d", line.printable(), later.place().line());
      }
    }
  }

  /** FILE:LINE of all remarks. */
  Set<String> reportedFileLines() {
    return remarks.stream()
        .map(remark -> remark.place().file() + ":" + remark.place().line())
        .collect(Collectors.toSet());
  }

  /** Reports a statement that is not imported, with the reason from {@link KnownKeywords}. */
  public void reportUnhandled(Statement statement) {
    String keyword = statement.keyword();
    String reason = KnownKeywords.reasonNotImported(statement.scope(), keyword);
    check(!reason.isEmpty(), "%s in %s has no reader", keyword, statement.scope());
    if (reason.startsWith(KnownKeywords.HARMLESS)) {
      String text = reason.substring(KnownKeywords.HARMLESS.length()).strip();
      note(statement, "%s: %s", keyword, text);
    } else {
      reportOmitted(statement, "%s: %s", keyword, reason);
    }
  }

  /**
   * Returns the remarks by position. One that the main files of several hosts have on the same line
   * is listed once, unless it is an error, which must be corrected in each file. On another line,
   * the same text may be about another instance.
   */
  public List<Remark> sorted() {
    Set<String> seen = new HashSet<>();
    List<Remark> listed = new ArrayList<>();
    for (Remark remark : remarks) {
      SourcePosition place = remark.place();
      if (remark.kind() == Remark.Kind.TOLERATED
          || !mainFiles.contains(place.file())
          || seen.add(place.line() + ": " + remark.text())) {
        listed.add(remark);
      }
    }
    return List.copyOf(listed);
  }
}
