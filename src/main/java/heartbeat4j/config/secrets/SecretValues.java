package heartbeat4j.config.secrets;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import heartbeat4j.config.model.ConfigText;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Base64;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** The secrets found on this node, in each spelling in which a log or a command may show them. */
final class SecretValues {
  /** A shorter value is masked only where its position or name identifies it. */
  private static final int LENGTH_MIN = 3;

  /** A shorter value is masked only as a whole word. */
  private static final int INSIDE_WORD_LENGTH_MIN = 8;

  /** This much of the beginning of a value is masked whatever follows it. */
  private static final int PREFIX_LENGTH_MIN = 16;

  private static final Pattern FRAGMENT = Pattern.compile("[\\w-]{6,}");
  private static final Pattern ESCAPE_AT_END =
      Pattern.compile("(?:\\\\[nrt]|\\\\u\\p{XDigit}{4}|%\\p{XDigit}{2}|-[A-Za-z])$");
  private static final int ESCAPE_LENGTH_MAX = 6;
  private static final List<Gson> JSON_WRITERS =
      List.of(new Gson(), new GsonBuilder().disableHtmlEscaping().create());

  private final PublicWords publicWords;
  private final Map<Integer, Set<String>> byBeginning = new HashMap<>();

  SecretValues(PublicWords publicWords) {
    this.publicWords = publicWords;
  }

  void add(String value) {
    addSpellings(value);
    addSpellings(value.replaceAll("\\\\(.)|[\"']", "$1"));
    addSpellings(urlDecoded(value));
    // A parser may end the value at a comment or a separator, and quote the parts.
    addSpellings(ConfigText.beforeAnyOf("#", value));
    addSpellings(ConfigText.beforeAnyOf(",;&", value));
    addSpellings(ConfigText.beforeAnyOf("\"'", value));
    Span.of(value).findAll(FRAGMENT).stream()
        .map(Span::text)
        .filter(fragment -> !PublicWords.isProse(fragment))
        .forEach(this::addSpellings);
  }

  private static String urlDecoded(String value) {
    try {
      return URLDecoder.decode(value, ISO_8859_1);
    } catch (IllegalArgumentException _) {
      return value;
    }
  }

  private void addSpellings(String value) {
    boolean placeholder = value.matches("[.*\"']+");
    if (placeholder || value.length() < LENGTH_MIN || publicWords.isCommon(value)) {
      return;
    }
    String encoded = URLEncoder.encode(value, ISO_8859_1);
    List<String> spellings =
        List.of(
            value,
            Masker.toBytes(value),
            Masker.toBytes(ConfigText.printable(value)),
            value.replace("'", "'\\''"),
            value.length() < INSIDE_WORD_LENGTH_MIN ? value : ConfigText.lowerCase(value),
            encoded,
            encoded.replace("+", "%20"),
            Base64.getEncoder().encodeToString(value.getBytes(ISO_8859_1)));
    for (String spelling : spellings) {
      index(spelling);
      JSON_WRITERS.forEach(json -> index(Span.of(json.toJson(spelling)).unquoted().text()));
    }
  }

  private void index(String spelling) {
    byBeginning.computeIfAbsent(beginning(spelling, 0), _ -> new HashSet<>()).add(spelling);
  }

  private static int beginning(String text, int at) {
    return (text.charAt(at) << 16) | (text.charAt(at + 1) << 8) | text.charAt(at + 2);
  }

  /** Marks every occurrence, including overlapping ones and those that a message truncated. */
  void mark(String line, BitSet masked) {
    for (int at = 0; at + LENGTH_MIN <= line.length(); at++) {
      Set<String> candidates = byBeginning.get(beginning(line, at));
      if (candidates == null) {
        continue;
      }
      for (String value : candidates) {
        masked.set(at, at + matchLength(line, at, value));
      }
    }
  }

  private static int matchLength(String line, int at, String value) {
    int length = 0;
    int limit = Math.min(value.length(), line.length() - at);
    while (length < limit && line.charAt(at + length) == value.charAt(length)) {
      length++;
    }
    int end = at + length;
    boolean matches =
        length == value.length()
            ? length >= INSIDE_WORD_LENGTH_MIN || isWholeWord(line, at, end)
            : length >= PREFIX_LENGTH_MIN
                || line.startsWith("...", end)
                || line.startsWith(Masker.CUT_OFF, end);
    return matches ? length : 0;
  }

  private static boolean isWholeWord(String line, int start, int end) {
    Span before = new Span(line, Math.max(0, start - ESCAPE_LENGTH_MAX), start);
    return !isAlphanumeric(line, end)
        && (!isAlphanumeric(line, start - 1) || before.matcher(ESCAPE_AT_END).find());
  }

  private static boolean isAlphanumeric(String line, int at) {
    return at >= 0
        && at < line.length()
        && line.charAt(at) < 128
        && Character.isLetterOrDigit(line.charAt(at));
  }
}
