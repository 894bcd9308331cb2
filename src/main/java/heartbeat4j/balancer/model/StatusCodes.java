package heartbeat4j.balancer.model;

import static heartbeat4j.protocol.model.Invariants.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The HTTP status codes and ranges that count as healthy. */
public record StatusCodes(List<Range> ranges) {
  /** The codes that ldirectord accepts. */
  public static final StatusCodes SUCCESS = new StatusCodes(List.of(new Range(200, 299)));

  private static final Pattern RANGE = Pattern.compile("([1-5]\\d\\d)(?:-([1-5]\\d\\d))?");

  public StatusCodes {
    ranges = List.copyOf(ranges);
    check(!ranges.isEmpty(), "no status code");
  }

  /** An inclusive range of status codes. */
  public record Range(int first, int last) {
    public Range {
      check(first <= last, "range %d-%d", first, last);
    }

    @Override
    public String toString() {
      return first == last ? "" + first : first + "-" + last;
    }
  }

  /** Parses a list like {@code 200-299,301}; empty if it is invalid. */
  public static Optional<StatusCodes> parse(String text) {
    List<Range> ranges = new ArrayList<>();
    for (String part : text.strip().split("\\s*,\\s*", -1)) {
      Matcher range = RANGE.matcher(part);
      if (!range.matches()) {
        return Optional.empty();
      }
      int first = Integer.parseInt(range.group(1));
      int last = range.group(2) == null ? first : Integer.parseInt(range.group(2));
      if (last < first) {
        return Optional.empty();
      }
      ranges.add(new Range(first, last));
    }
    return Optional.of(new StatusCodes(ranges));
  }

  public boolean contains(int code) {
    return ranges.stream().anyMatch(range -> range.first() <= code && code <= range.last());
  }

  @Override
  public String toString() {
    return ranges.stream().map(Range::toString).collect(Collectors.joining(","));
  }
}
