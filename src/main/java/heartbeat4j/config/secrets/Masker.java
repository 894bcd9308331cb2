package heartbeat4j.config.secrets;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import heartbeat4j.config.model.ConfigText;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** Replaces the secrets of one node's configuration, and whatever looks like a secret, in texts. */
public final class Masker {
  /** Ends a line that was truncated, perhaps within a secret. */
  public static final String CUT_OFF = " [cut off]";

  private static final String MASK = "***";

  /** A "#" inside a word or a quotation may be part of a password, whatever the parser thinks. */
  private static final Pattern CODE =
      Pattern.compile("(?s)(?:\"[^\"]*+\"|'[^']*+'|(?<=\\S)#|[^#])*+");

  private static final Pattern KEY_PREFIX = Pattern.compile("\\s*\\d+\\s+(?!crc)\\w+\\s+#");
  private static final Pattern COMMENT_TEXT = Pattern.compile("(?s)#[#\\s]*+(.+)");

  private final PublicWords publicWords;
  private final SecretValues values;

  /** Numbers keep resources apart that differ only in a masked argument. */
  private final Map<String, String> numberedMasks = new HashMap<>();

  public Masker(PublicWords publicWords) {
    this.publicWords = publicWords;
    this.values = new SecretValues(publicWords);
  }

  /** Encodes a text as UTF-8, with one character for each byte. */
  public static String toBytes(String text) {
    return new String(text.getBytes(UTF_8), ISO_8859_1);
  }

  /** Records the secrets of a file. Call this for all files before masking anything. */
  public void learn(ConfigFormat format, String text) {
    text.lines().forEach(line -> scan(format, line));
    if (format == ConfigFormat.HARESOURCES) {
      // A continuation can split an argument.
      text.replaceAll("\\\\\r?\n", "").lines().forEach(this::learnResources);
    }
  }

  private void learnResources(String line) {
    scan(ConfigFormat.HARESOURCES, line);
    Span code = Span.of(ConfigText.beforeAnyOf("#", line));
    for (Span argument : SecretPatterns.CONFIGURATION.findResourceArguments(code)) {
      if (!publicWords.isHarmless(argument.text())) {
        numberedMasks.putIfAbsent(argument.text(), MASK + (numberedMasks.size() + 1));
      }
    }
  }

  /** Masks a configuration file and all its comments; the line numbers stay the same. */
  public String maskFile(ConfigFormat format, String text) {
    return mapLines(text, line -> maskLine(line, scan(format, line)));
  }

  /** Masks a log or the output of a command. */
  public String mask(String text) {
    return mapLines(text, line -> maskLine(line, new BitSet()));
  }

  private static String mapLines(String text, UnaryOperator<String> mapper) {
    StringBuilder result = new StringBuilder(text.length());
    int start = 0;
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) == '\n' || text.charAt(i) == '\r') {
        result.append(mapper.apply(text.substring(start, i))).append(text.charAt(i));
        start = i + 1;
      }
    }
    return result.append(mapper.apply(text.substring(start))).toString();
  }

  private BitSet scan(ConfigFormat format, String text) {
    BitSet masked = new BitSet();
    ArgumentScanner scanner =
        new ArgumentScanner(publicWords, (value, _) -> values.add(value.text()), masked);
    Span line = Span.of(text);
    Span code = withoutComment(format, line);
    format.scan(code, scanner, false);
    for (Span comment : line.from(code.end()).findAll(COMMENT_TEXT)) {
      format.scan(withoutComment(format, comment), scanner.forProse(), true);
    }
    line.findAll(COMMENT_TEXT).forEach(scanner::hide);
    return masked;
  }

  static Span withoutComment(ConfigFormat format, Span line) {
    // A key may begin with "#".
    boolean key = format == ConfigFormat.AUTHKEYS && line.matcher(KEY_PREFIX).lookingAt();
    return key ? line : line.findAll(CODE).getFirst();
  }

  private String maskLine(String text, BitSet masked) {
    Span line = Span.of(text);
    values.mark(text, masked);
    SecretPatterns.OUTPUT.findSecrets(line).forEach(it -> masked.set(it.start(), it.end()));
    for (Span argument : SecretPatterns.OUTPUT.findResourceArguments(line)) {
      if (!publicWords.isHarmless(argument.text())) {
        masked.set(argument.start(), argument.end());
      }
    }
    return replace(text, masked, numberedMasks);
  }

  /** Replaces each marked part with its numbered mask, or else with the plain one. */
  static String replace(String text, BitSet masked, Map<String, String> numberedMasks) {
    StringBuilder result = new StringBuilder();
    int end = 0;
    for (int start = masked.nextSetBit(0); start >= 0; start = masked.nextSetBit(end)) {
      result.append(text, end, start);
      end = masked.nextClearBit(start);
      result.append(numberedMasks.getOrDefault(text.substring(start, end), MASK));
    }
    return result.append(text, end, text.length()).toString();
  }
}
