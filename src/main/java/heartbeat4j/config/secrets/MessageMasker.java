package heartbeat4j.config.secrets;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import heartbeat4j.config.diagnostics.Problems;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.DatabaseResource;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Removes from each message about a line the secrets of that line, so that no parser has to know
 * whether the text that it quotes is a misplaced password. The secrets of other lines are not
 * searched for, because masking them in an unrelated message would only reveal them.
 */
public final class MessageMasker implements Problems.Mask {
  /**
   * A short word, a path, or an option without its value. Where the meaning of a value is unknown,
   * these are far more often what a message must name than a password.
   */
  private static final Pattern NAME =
      Pattern.compile(
          "\\p{L}\\p{Ll}{0,4}[\\p{Ll}\\d]?|/[a-z][a-z0-9_.-]*+(?:/[\\w.-]++)++"
              + "|[a-z_]+=|interval|timeout|command|required");

  /** The start of a quoted command or URL, which messages name or have as an example. */
  private static final Pattern PUBLIC_START =
      Pattern.compile("^(?:/[a-z][\\w./-]*+\\s++|https?://[\\w.-]++(?=/))");

  /** What a misspelled directive begins with; the message must show it. */
  private static final Pattern KEYWORD = Pattern.compile("\\s*[A-Za-z_-]+\\d?(?=[\\s=:,;]|$)");

  private static final Pattern SHELL_PUNCTUATION =
      Pattern.compile("^[\\s'\"\\p{Pi}&<>|;:]++|[\\s'\"\\p{Pf}&<>|;:]{1,4}$");
  private static final Pattern PLACEHOLDER = Pattern.compile("(?:\\.\\.\\.|\\*\\*\\*)\\p{Punct}*");
  private static final PublicWords COMMON_WORDS = new PublicWords(List.of(), List.of(), List.of());

  private record File(ConfigFormat format, List<String> lines) {}

  private record Position(String file, int line) {}

  private final Supplier<PublicWords> publicWordsSource;
  private final Map<String, File> files = new HashMap<>();
  private final Map<Position, String> expansions = new HashMap<>();
  private final Map<Position, Optional<SecretValues>> secretsByLine = new HashMap<>();

  /** Null until the first message, because most files have none. */
  private PublicWords publicWords;

  public MessageMasker(Supplier<PublicWords> publicWords) {
    this.publicWordsSource = publicWords;
  }

  /** Creates a masker for files that name no nodes or resources. */
  public MessageMasker() {
    this(() -> COMMON_WORDS);
  }

  /** Call this before the file is parsed; the text must have the parser's line numbers. */
  public MessageMasker addFile(String file, ConfigFormat format, String text) {
    files.put(file, new File(format, List.of(text.split("\n", -1))));
    return this;
  }

  /** Records what a line of an added file became when its variables were replaced. */
  public void addExpansion(String file, int line, String text) {
    expansions.put(new Position(file, line), text);
    secretsByLine.remove(new Position(file, line));
  }

  @Override
  public String apply(String file, int line, String message) {
    if (publicWords == null) {
      publicWords = publicWordsSource.get();
    }
    String bytes = Masker.toBytes(message);
    BitSet masked = markByContext(bytes, publicWords);
    secretsByLine
        .computeIfAbsent(new Position(file, line), this::indexSecrets)
        .ifPresent(values -> values.mark(bytes, masked));
    // The manual's example looks like script arguments, but is no secret.
    if (bytes.endsWith(DatabaseResource.EXAMPLE)) {
      masked.clear(bytes.length() - DatabaseResource.EXAMPLE.length(), bytes.length());
    }
    return masked.isEmpty() ? message : replace(bytes, masked);
  }

  /** For a text about no line: masks what has a label such as "password=", and script arguments. */
  public static String maskByContext(String text) {
    String bytes = Masker.toBytes(text);
    BitSet masked = markByContext(bytes, COMMON_WORDS);
    return masked.isEmpty() ? text : replace(bytes, masked);
  }

  /** Masks the arguments of a command that may be secret. */
  public static String maskCommand(String command) {
    BitSet masked = new BitSet();
    ArgumentScanner.Findings findings =
        (value, certain) -> {
          if (certain || !isName(value.text())) {
            masked.set(value.start(), value.end());
          }
        };
    ArgumentScanner scanner = new ArgumentScanner(COMMON_WORDS, findings, new BitSet());
    SecretPatterns.CONFIGURATION.findSecrets(Span.of(command)).forEach(scanner::markSecret);
    scanner.scanCommand(Span.of(command));
    return Masker.replace(command, masked, Map.of());
  }

  private static BitSet markByContext(String bytes, PublicWords publicWords) {
    BitSet masked = new BitSet();
    List<Span> found = SecretPatterns.OUTPUT.findSecrets(Span.of(bytes));
    for (Span argument : SecretPatterns.OUTPUT.findResourceArguments(Span.of(bytes))) {
      if (!publicWords.isHarmless(argument.text()) && !isName(argument.text())) {
        found.add(argument);
      }
    }
    found.removeIf(it -> it.matcher(PLACEHOLDER).matches());
    found.forEach(it -> masked.set(it.start(), it.end()));
    return masked;
  }

  private Optional<SecretValues> indexSecrets(Position position) {
    List<String> secrets = findSecrets(position);
    if (secrets.isEmpty()) {
      return Optional.empty();
    }
    SecretValues values = new SecretValues(publicWords);
    secrets.forEach(values::add);
    return Optional.of(values);
  }

  private List<String> findSecrets(Position position) {
    File file = files.get(position.file());
    int index = position.line() - 1;
    if (file == null || index < 0 || index >= file.lines().size()) {
      return List.of();
    }
    ConfigFormat format = file.format();
    String previous = index == 0 ? "" : file.lines().get(index - 1).stripTrailing();
    String line =
        format == ConfigFormat.HARESOURCES && !previous.endsWith("\\")
            ? withContinuations(file, index)
            : file.lines().get(index);
    // A pasted space around the keyword must not hide what kind of line this is.
    line = line.replaceFirst("^[\\s\\P{ASCII}]+", "").replaceFirst("^(\\w+)\\P{ASCII}+", "$1 ");
    List<String> secrets = new ArrayList<>();
    boolean known = format.beginsStatement(Span.of(line), publicWords);
    int keywordEnd = known || format != ConfigFormat.HA_CF ? 0 : keywordEnd(line);
    scan(format, line, keywordEnd, secrets);
    scan(format, expansions.getOrDefault(position, ""), 0, secrets);
    if (!known && format.beginsStatement(Span.of(previous), publicWords)) {
      // The line may be the rest of one that an editor has wrapped.
      String start = ConfigText.withoutTrailing("\\", previous);
      scan(format, start + " " + line, start.length(), secrets);
      if (format == ConfigFormat.HARESOURCES) {
        scan(format, start + line, start.length(), secrets);
      }
    }
    return List.copyOf(secrets);
  }

  private static int keywordEnd(String line) {
    var keyword = KEYWORD.matcher(line);
    return keyword.lookingAt() ? keyword.end() : 0;
  }

  /** The problems of a group are reported at its first line. */
  private static String withContinuations(File file, int first) {
    StringBuilder joined = new StringBuilder();
    for (String line : file.lines().subList(first, file.lines().size())) {
      String text = line.stripTrailing();
      if (!text.endsWith("\\")) {
        return joined + text;
      }
      joined.append(text, 0, text.length() - 1);
    }
    return joined.toString();
  }

  /** Collects the secrets of a line, as far as they are behind {@code from}. */
  private void scan(ConfigFormat format, String line, int from, List<String> secrets) {
    ArgumentScanner.Findings findings =
        (value, certain) -> {
          if (value.end() > from) {
            String text = value.from(Math.max(from, value.start())).text();
            if (certain) {
              secrets.add(text);
            } else if (!isName(text) && !publicWords.beginsCommonWord(text)) {
              secrets.add(PUBLIC_START.matcher(text).replaceFirst(""));
            }
          }
        };
    ArgumentScanner scanner = new ArgumentScanner(publicWords, findings, new BitSet());
    format.scan(Masker.withoutComment(format, Span.of(line)), scanner, false);
  }

  private static boolean isName(String text) {
    String word = SHELL_PUNCTUATION.matcher(ConfigText.printable(text)).replaceAll("");
    return NAME.matcher(word).matches() || COMMON_WORDS.isHarmless(word);
  }

  private static String replace(String bytes, BitSet masked) {
    return decode(Masker.replace(bytes, masked, Map.of()));
  }

  private static String decode(String bytes) {
    return new String(bytes.getBytes(ISO_8859_1), UTF_8);
  }
}
