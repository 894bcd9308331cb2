package heartbeat4j.config.diagnostics;

import com.google.errorprone.annotations.FormatMethod;
import com.google.errorprone.annotations.FormatString;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Collects the errors, warnings and notes of one validation run. */
public final class Problems {
  private static final int PROBLEMS_MAX = 400;

  /** Further repetitions of messages that are already kept are only counted. */
  private static final int REPETITIONS_MAX = 5000;

  /** Removes the secrets from a message about a line; messages reach the log. */
  public interface Mask {
    /** For a caller that discards the messages. */
    Mask NONE = (_, _, message) -> message;

    String apply(String file, int line, String message);
  }

  private final Mask mask;
  private final String mainFile;
  private final int errorsMax;
  private final int remarksMax;
  private final Set<Problem> errors = new LinkedHashSet<>();
  private final Set<Problem> remarks = new LinkedHashSet<>();
  private final Set<String> filesWithErrors = new HashSet<>();
  private final Set<String> errorMessages = new HashSet<>();
  private final Set<String> remarkMessages = new HashSet<>();
  private final Set<Place> explainedCommentSigns = new HashSet<>();
  private int droppedCount;

  /** Creates a collector for ha.cf and the files that are validated with it. */
  public Problems(Mask mask) {
    this("ha.cf", PROBLEMS_MAX, PROBLEMS_MAX, mask);
  }

  /**
   * Creates a collector that only counts the problems beyond its limits. Errors have their own
   * limit, so that warnings cannot displace the reason for a refusal, and a message counts once,
   * however many lines have it.
   *
   * @param mainFile the file of problems that name none
   * @param remarksMax the limit for warnings and notes together
   */
  public Problems(String mainFile, int errorsMax, int remarksMax, Mask mask) {
    this.mask = mask;
    this.mainFile = mainFile;
    this.errorsMax = errorsMax;
    this.remarksMax = remarksMax;
  }

  /** A position to which problems are attached; column 0 means the whole line. */
  public record Place(Problems problems, String file, int line, int column) {
    public Place(Problems problems, String file, int line) {
      this(problems, file, line, 0);
    }

    @FormatMethod
    public void error(@FormatString String format, Object... values) {
      problems.add(this, Severity.ERROR, String.format(format, values), Optional.empty());
    }

    @FormatMethod
    public void warn(@FormatString String format, Object... values) {
      problems.add(this, Severity.WARNING, String.format(format, values), Optional.empty());
    }

    @FormatMethod
    public void note(@FormatString String format, Object... values) {
      problems.add(this, Severity.NOTE, String.format(format, values), Optional.empty());
    }

    /** Records that a message of the parser explains the line's "#", so that no other does. */
    public void markCommentSignReported() {
      problems.explainedCommentSigns.add(this);
    }

    public boolean isCommentSignReported() {
      return problems.explainedCommentSigns.contains(this);
    }

    /** Adds a note with a {@link Problem#newSetting}. */
    public void noteNewSetting(String setting, String text) {
      problems.add(this, Severity.NOTE, text, Optional.of(setting));
    }
  }

  public Place at(String file, int line) {
    return new Place(this, file, line);
  }

  /** A line of the main file. */
  public Place at(int line) {
    return at(mainFile, line);
  }

  public Place at(SourcePosition position) {
    return new Place(this, position.file(), position.line(), position.column());
  }

  private void add(Place place, Severity severity, String text, Optional<String> newSetting) {
    boolean error = severity == Severity.ERROR;
    if (error) {
      filesWithErrors.add(place.file());
    }
    Problem.Code code = Problem.Code.of(severity);
    Problem problem =
        new Problem(code, place.file(), place.line(), place.column(), severity, text, newSetting);
    Set<Problem> kept = error ? errors : remarks;
    if (kept.contains(problem)) {
      return;
    }
    Set<String> messages = error ? errorMessages : remarkMessages;
    boolean fits =
        messages.contains(text)
            ? kept.size() - messages.size() < REPETITIONS_MAX
            : messages.size() < (error ? errorsMax : remarksMax);
    if (fits) {
      messages.add(text);
      kept.add(problem);
    } else {
      droppedCount++;
    }
  }

  /** The mask of this collector, for problems that are collected elsewhere. */
  public Mask mask() {
    return mask;
  }

  /** Whether there are so many errors that costly suggestions can be skipped. */
  public boolean hasReachedErrorLimit() {
    return errors.size() >= errorsMax;
  }

  public boolean hasErrors() {
    return !filesWithErrors.isEmpty();
  }

  public boolean hasErrors(String file) {
    return filesWithErrors.contains(file);
  }

  /** The number of problems that were kept. */
  public int count() {
    return errors.size() + remarks.size();
  }

  /** Returns the problems within the limits, by position and without secrets. */
  public List<Problem> sortedWithinLimits() {
    return Stream.concat(errors.stream(), remarks.stream()).sorted().map(this::masked).toList();
  }

  /** A note on a new setting quotes nothing, and most valid files have no other problem. */
  private Problem masked(Problem problem) {
    return problem.newSetting().isPresent()
        ? problem
        : problem.withText(mask.apply(problem.file(), problem.line(), problem.text()));
  }

  /** Returns {@link #sortedWithinLimits}, followed by a note that counts any dropped problems. */
  public List<Problem> toSortedList() {
    List<Problem> sorted = new ArrayList<>(sortedWithinLimits());
    if (droppedCount > 0) {
      String text = droppedCount + " more problems are not shown; fix these first";
      sorted.add(new Problem(mainFile, 0, Severity.NOTE, text));
    }
    return List.copyOf(sorted);
  }
}
