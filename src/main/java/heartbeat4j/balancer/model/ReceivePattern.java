package heartbeat4j.balancer.model;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * A compiled {@code receive} directive. A response matches if it does as bytes, which is how
 * ldirectord's Perl reads it, or as UTF-8 text in which CR ends a line too.
 *
 * <p>Backtracking can take years, so matching ends with an exception when the thread is
 * interrupted.
 */
public final class ReceivePattern {
  /** The number of start positions that one call of {@link #findInBlock} covers. */
  public static final int BLOCK_BYTES = 16 << 10;

  /** Text is a copy of the response, so only this much of it is decoded. */
  private static final int TEXT_BYTES_MAX = 1 << 20;

  /** An incomplete character or line ending may lie this close to the end of a buffer. */
  private static final int EDGE = 4;

  /** A search of a block pauses after reading this many characters. */
  private static final int SLICE_READS = 1 << 20;

  /** The cache is emptied when it is full. */
  private static final int CACHED_MAX = 2000;

  private static final Map<String, ReceivePattern> CACHE = new ConcurrentHashMap<>();

  private static final Pattern LITERAL = Pattern.compile("[^\\\\.\\[()|*+?{^$]{1,1000}");

  /** ASCII characters without a special meaning or a quantifier. */
  private static final Pattern PLAIN =
      Pattern.compile("[ -~&&[^\\\\.\\[()*+?{^$]]{1,100}(?![*?{])");

  /** Whether a match begins in a block. */
  public enum Start {
    YES,
    NO,
    /** It depends on bytes that have not been read. */
    UNDECIDED
  }

  /**
   * One way to read the directive and the response.
   *
   * @param inBlock matches at the start of a block if the directive matches anywhere in it
   */
  private record Reading(Pattern anywhere, Pattern inBlock, boolean text) {
    static Reading of(String source, boolean text) {
      String java = ReceiveSyntax.translate(source, !text);
      int flags = text ? 0 : Pattern.UNIX_LINES;
      return new Reading(
          Pattern.compile(java, flags),
          Pattern.compile("(?s:.{0,%d}?)(?:%s)".formatted(BLOCK_BYTES, java), flags),
          text);
    }
  }

  private final List<Reading> readings = new ArrayList<>();
  private final boolean literal;

  /** Every match begins with this text, which is much cheaper to search for. */
  private final Optional<Pattern> prefix;

  /** Both readings parse the expression alike, so they agree on ASCII without CR. */
  private final boolean uniform;

  private ReceivePattern(String receive) {
    literal = LITERAL.matcher(receive).matches();
    Matcher plain = PLAIN.matcher(receive);
    prefix =
        plain.lookingAt() && !receive.contains("|") && !receive.contains("\\Q")
            ? Optional.of(Pattern.compile(plain.group(), Pattern.LITERAL))
            : Optional.empty();
    List<PatternSyntaxException> errors = new ArrayList<>();
    addCompiledVariant(receive, false, errors);
    if (!literal || receive.chars().anyMatch(c -> c > '~')) {
      addCompiledVariant(receive, true, errors);
    }
    if (readings.isEmpty()) {
      throw errors.getFirst();
    }
    uniform = errors.isEmpty() && !receive.contains("&&") && !receive.matches(".*\\[[^\\]]*\\[.*");
  }

  private void addCompiledVariant(
      String source, boolean text, List<PatternSyntaxException> errors) {
    try {
      readings.add(Reading.of(source, text));
    } catch (PatternSyntaxException e) {
      errors.add(e);
    }
  }

  /**
   * Compiles a directive, whose characters stand for the bytes in the file.
   *
   * @throws PatternSyntaxException if it is invalid
   */
  public static ReceivePattern compile(String receive) {
    return new ReceivePattern(receive);
  }

  /** Compiles a directive once for all checks. */
  public static ReceivePattern compileCached(String receive) {
    if (CACHE.size() > CACHED_MAX) {
      CACHE.clear();
    }
    return CACHE.computeIfAbsent(receive, ReceivePattern::new);
  }

  /** Whether a short text contains a match. */
  public static boolean containsMatch(String receive, String text) {
    byte[] bytes = text.getBytes(UTF_8);
    return compileCached(receive).containsMatch(bytes, 0, bytes.length);
  }

  /**
   * Whether the end of a response contains a match.
   *
   * @param from the bytes before it are context only
   */
  @SuppressWarnings("JdkObsolete") // A reply is matched while it still arrives.
  public boolean containsMatch(byte[] bytes, int from, int length) {
    for (Reading reading : readings) {
      if (!needsSeparateSearch(reading, bytes, length)) {
        continue;
      }
      Matcher matcher = newMatcher(reading, false, bytes, from, length, () -> {});
      boolean truncated = reading.text() && length > TEXT_BYTES_MAX;
      if (matcher.find() && !(truncated && matcher.hitEnd())) {
        return true;
      }
    }
    return false;
  }

  /** A cheap {@link #findInBlock}, which leaves the answer open unless plain text decides it. */
  public Start findLiteralInBlock(byte[] bytes, int from, int length) {
    if (literal) {
      return containsMatch(bytes, from, length) ? Start.YES : Start.NO;
    }
    Subject block = new Subject(bytes, "", length, false, () -> {});
    boolean possible = prefix.isEmpty() || prefix.get().matcher(block).find(from);
    return possible ? Start.UNDECIDED : Start.NO;
  }

  /**
   * Whether a match begins in the block at {@code from} of a response that goes on.
   *
   * @param yieldCpu is run at intervals during a long search
   */
  @SuppressWarnings("JdkObsolete") // A reply is matched while it still arrives.
  public Start findInBlock(byte[] bytes, int from, int length, Runnable yieldCpu) {
    Start start = Start.NO;
    for (Reading reading : readings) {
      if (!needsSeparateSearch(reading, bytes, length)) {
        continue;
      }
      Matcher matcher = newMatcher(reading, true, bytes, from, length, yieldCpu);
      try {
        boolean found = matcher.lookingAt();
        if (matcher.hitEnd()) {
          start = Start.UNDECIDED;
        } else if (found) {
          return Start.YES;
        }
      } catch (EdgeReached | StackOverflowError _) {
        start = Start.UNDECIDED;
      }
    }
    return start;
  }

  private boolean needsSeparateSearch(Reading reading, byte[] bytes, int length) {
    if (!reading.text() || !uniform) {
      return true;
    }
    for (int i = 0; i < length; i++) {
      if (bytes[i] < 0 || bytes[i] == '\r') {
        return true;
      }
    }
    return false;
  }

  private static Matcher newMatcher(
      Reading reading, boolean partial, byte[] bytes, int from, int length, Runnable yieldCpu) {
    Subject subject = new Subject(bytes, "", length, partial, yieldCpu);
    int start = from;
    if (reading.text()) {
      String text = new String(bytes, 0, Math.min(length, TEXT_BYTES_MAX), UTF_8);
      subject = new Subject(new byte[0], text, text.length(), partial, yieldCpu);
      start = new String(bytes, 0, from, UTF_8).length();
    }
    return (partial ? reading.inBlock() : reading.anywhere())
        .matcher(subject)
        .region(start, subject.length())
        .useAnchoringBounds(false)
        .useTransparentBounds(true);
  }

  /** Ends a partial match before it backtracks over a response that is not complete. */
  private static final class EdgeReached extends RuntimeException {
    private static final long serialVersionUID = 1L;

    EdgeReached() {
      super(null, null, false, false);
    }
  }

  /** Bytes or text whose reader cannot ignore an interrupt. */
  private static final class Subject implements CharSequence {
    private final byte[] bytes;
    private final String text;
    private final int length;
    private final int edge;
    private final Runnable yieldCpu;
    private int reads;

    Subject(byte[] bytes, String text, int length, boolean partial, Runnable yieldCpu) {
      this.yieldCpu = yieldCpu;
      this.bytes = bytes;
      this.text = text;
      this.length = length;
      this.edge = partial ? length - EDGE : length;
    }

    @Override
    public char charAt(int index) {
      if (index >= edge) {
        throw new EdgeReached();
      }
      if (++reads % SLICE_READS == 0) {
        yieldCpu.run();
      }
      if (Thread.currentThread().isInterrupted()) {
        throw new CancellationException("the health check has timed out");
      }
      return bytes.length > 0 ? (char) (bytes[index] & 0xff) : text.charAt(index);
    }

    @Override
    public int length() {
      return length;
    }

    @Override
    public CharSequence subSequence(int start, int end) {
      return toString().substring(start, end);
    }

    @Override
    public String toString() {
      return bytes.length > 0 ? new String(bytes, 0, length, ISO_8859_1) : text;
    }
  }
}
